import { describe, expect, it } from 'vitest';
import { checkQuintTrace } from '../../../../src/conformance/quint/check-quint-trace.js';
import { QuintSpecification } from '../../../../src/conformance/quint/specification.js';
import { folderWith } from '../../../support/plugin-folder.js';
import { COMMIT, check, checkFiles, specified, told } from './support.js';

const commit = new QuintSpecification(COMMIT, { main: 'two' });
const vote = (self: string, phase?: string) => ({
  node: self,
  action: 'vote',
  args: [self],
  ...(phase && { state: { [`phase[${self}]`]: phase } }),
});
const decide = { action: 'decide' };
const learn = (self: string, message: string) => ({ node: self, action: 'learn', args: { self, message } });
const COMMITTED = [vote('a'), vote('b'), decide, learn('a', 'Commit'), learn('b', 'Commit')];

describe('a trace of two-phase commit', () => {
  it('is valid if only its last events show which choices were made', () => {
    const result = check(commit, COMMITTED, { invariants: ['Agreement'] });
    expect(result).toMatchObject({ verdict: 'valid', facts: { steps: 5, taken: 5, mostStates: 5 } });
    expect(result.summary).toContain('Agreement holds in every state.');
    expect(check(commit, [vote('a'), decide, learn('b', 'Abort')]).summary).toContain('No invariant was checked');
  });

  it('is refused with the event, the node, the guard and the state before', () => {
    const result = check(commit, [vote('a', 'Prepared'), vote('b', 'Aborted'), decide, learn('a', 'Commit')]);
    expect(result).toMatchObject({ verdict: 'invalid', anomalies: [{ kind: 'not-enabled', nodes: ['a'] }] });
    const sent = 'Set(Abort, Vote({ from: "a", yes: true }), Vote({ from: "b", yes: false }))';
    expect(told(result)).toEqual([
      'log1, line 4: learn("a", Commit) of node a is not a step of the specification',
      `The guard \`sent.contains(message)\` (commit.qnt, line 45) is false: sent is ${sent}, and message is Commit.`,
      'State before:',
      '  decision = Aborted',
      '  phase = Map("a" -> Prepared, "b" -> Aborted)',
      `  sent = ${sent}`,
    ]);
  });

  it('names the guard of each branch, also within the actions that a branch calls', () => {
    expect(told(check(commit, [decide, decide])).slice(1, 3)).toEqual([
      expect.stringContaining('`PARTICIPANTS.forall(each => sent.contains(Vote({ from: each, yes: true })))`'),
      'The guard `decision == Working` (commit.qnt, line 30) is false: decision is Aborted.',
    ]);
  });

  it('names a variable that differs, with both values', () => {
    const result = check(commit, [vote('a'), { ...decide, state: { decision: 'Committed' } }]);
    expect(told(result).slice(1, 3)).toEqual([
      'After the step, decision is Committed in the trace, but Aborted in the specification.',
      'State before (one of 2 that fit the trace):',
    ]);
    expect(told(check(commit, [{ action: 'init', state: { 'phase.c': 'Working' } }, decide]))[1]).toContain('phase.c');
  });

  it('is refused at a step that has no value', () => {
    const result = check(commit, [vote('c')]);
    expect(result.verdict).toBe('invalid');
    expect(told(result)[1]).toContain('Quint cannot evaluate `phase.get(self)` (commit.qnt, line 22)');
  });

  it('follows the picks of an event', () => {
    const votesNo = { action: 'step', picks: { self: 'a', yes: false } };
    expect(check(commit, [{ ...votesNo, state: { 'phase[a]': 'Aborted' } }]).verdict).toBe('valid');
    expect(check(commit, [{ ...votesNo, state: { 'phase[a]': 'Prepared' } }]).verdict).toBe('invalid');
    expect(check(commit, [{ ...votesNo, state: { decision: 'Aborted' } }]).verdict).toBe('invalid');
  });

  it.each([[[]], [[{ action: 'init' }]]])('is not valid without a step: %j', (events) => {
    expect(check(commit, events)).toMatchObject({ verdict: 'unknown', reason: 'thin-evidence' });
  });

  it('is unknown, never invalid, if too many states fit', () => {
    const result = check(commit, [vote('a'), vote('b'), vote('b')], { maxStates: 3 });
    expect(result).toMatchObject({ verdict: 'unknown', anomalies: [] });
    expect(result.summary).toMatch(/line 2: vote\("b"\) of node b could not be decided.*--max-states/);
  });
});

describe('an invariant', () => {
  const invariants = ['Agreement', 'NobodyAborts'];

  it('is violated if it is for all choices that fit, and its false condition is named', () => {
    const result = check(commit, [vote('a', 'Aborted')], { invariants });
    expect(result).toMatchObject({ verdict: 'invalid', anomalies: [{ kind: 'NobodyAborts' }] });
    expect(told(result)[1]).toBe('The condition `not(someone(Aborted))` (commit.qnt, line 64) is false.');
  });

  it('holds if later events rule out the choices that violate it, and is in doubt until then', () => {
    expect(check(commit, COMMITTED, { invariants }).verdict).toBe('valid');
    const open = check(commit, [vote('a')], { invariants });
    expect(open.verdict).toBe('unknown');
    expect(open.summary).toContain('NobodyAborts may be violated after log1, line 1');
  });

  it('is checked in the first state, and in states that only a later event shows', () => {
    const specification = specified(`
      var x: int
      action init = x' = 0
      action move = any { x' = 1, x' = 2 }
      action leave(from: int): bool = all { x == from, x' = 0 }
      val Moved = x != 0
      val NotTwo = x != 2`);
    const through = (from: number) => [{ action: 'move' }, { action: 'leave', args: [from] }];
    expect(check(specification, through(1), { invariants: ['Moved'] }).facts.taken).toBe(0);
    expect(check(specification, through(1), { invariants: ['NotTwo'] }).verdict).toBe('valid');
    expect(told(check(specification, through(2), { invariants: ['NotTwo'] }))[0]).toMatch(/^log1, line 1: move leads/);
  });
});

describe('choices', () => {
  it('from an infinite set need the value, from a pick or from the variable that gets it', () => {
    const specification = specified(`
      var x: int
      action init = x' = 0
      action jump = { nondet to1 = Nat.oneOf() x' = to1 }
      action add = { nondet more = Nat.oneOf() x' = x + more }`);
    expect(check(specification, [{ action: 'jump', state: { x: 7 } }]).verdict).toBe('valid');
    expect(told(check(specification, [{ action: 'jump', state: { x: -7 } }]))[1]).toContain(
      '-7 is not in the set `Nat`',
    );
    expect(check(specification, [{ action: 'add', picks: { more: 7 }, state: { x: 7 } }]).verdict).toBe('valid');
    const open = check(specification, [{ action: 'add', state: { x: 7 } }]);
    expect(open.verdict).toBe('unknown');
    expect(open.summary).toContain('Give more in "picks"');
  });

  it('that lead to equal states count once, in whatever order they fill a set or a map', () => {
    const specification = specified(`
      var seen: Set[int]
      var marks: int -> List[int]
      action init = all { seen' = Set(), marks' = Map() }
      action fill = {
        nondet first = 1.to(50).oneOf()
        all {
          seen' = 1.to(50).fold(Set(first), (all1, n) => all1.union(Set(n))),
          marks' = 1.to(50).fold(Map(first -> [0]), (all1, n) => all1.put(n, [first % 2])),
        }
      }`);
    expect(check(specification, [{ action: 'fill' }]).facts.mostStates).toBe(2);
  });

  it('are all tried in a set that Quint would only sample, and none in a negated `any`', () => {
    const specification = specified(`
      var x: int
      action init = x' = 0
      action find = { nondet n = 1.to(500).oneOf() all { n * n == 90000, x' = n + 1 } }
      action neither = all { not(any { x == 0, x == 1 }), x' = x }
      action unsupported = x' = Set(1).chooseSome()`);
    expect(check(specification, [{ action: 'find', state: { x: 301 } }, { action: 'neither' }]).verdict).toBe('valid');
    expect(check(specification, [{ action: 'neither' }]).verdict).toBe('invalid');
    expect(check(specification, [{ action: 'unsupported' }]).verdict).toBe('unknown');
  });
});

describe('the action for all steps', () => {
  const BANK = `
    var balance: int
    var clock: int
    action init = all { balance' = 0, clock' = 0 }
    action deposit(amount: int): bool = balance' = balance + amount
    action reset(to1: int): bool = all { balance' = to1, clock' = 0 }`;
  const STEP = `
    action step = any {
      nondet amount = Nat.oneOf()
      all { deposit(amount), clock' = clock + 1 },
      nondet low = 0.to(9).oneOf()
      reset(low),
    }`;

  it('completes an action that assigns only some variables', () => {
    const specification = specified(BANK + STEP);
    expect(check(specification, [{ action: 'deposit', args: [5], state: { clock: 1 } }]).verdict).toBe('valid');
    expect(told(check(specification, [{ action: 'deposit', args: [-5] }]))[1]).toContain(
      'amount = -5 is not in the set',
    );
  });

  it('limits the arguments of other actions only if it is named', () => {
    const specification = specified(BANK + STEP);
    const verdicts = [undefined, 'step'].flatMap((step) =>
      [9, 10].map((low) => check(specification, [{ action: 'reset', args: [low] }], { step }).verdict),
    );
    expect(verdicts).toEqual(['valid', 'valid', 'valid', 'invalid']);
  });

  it('may be missing: the other variables then keep their values, with a note', () => {
    const notes: string[] = [];
    const events = [{ action: 'deposit', args: [5], state: { clock: 0, balance: 5 } }];
    expect(checkFiles(specified(BANK), [events], {}, notes).verdict).toBe('valid');
    expect(notes).toEqual(['deposit does not assign all variables: the unassigned variables kept their values']);
  });
});

describe('one file for each node', () => {
  const ofNode = (self: string, message: string) => [vote(self), learn(self, message)];

  it('is valid if some order fits, although the first that is tried does not', () => {
    const result = checkFiles(commit, [[decide], ofNode('a', 'Commit'), ofNode('b', 'Commit')]);
    expect(result.verdict).toBe('valid');
    expect(result.summary).toContain('in at least one order of the files');
  });

  it('is what the trace of a run on real clocks becomes', async () => {
    const lines = [...ofNode('a', 'Commit'), ...ofNode('b', 'Commit'), decide].map((event) => JSON.stringify(event));
    const folder = folderWith({ 'trace.ndjson': lines.join('\n') });
    const verdictOf = async (isUnordered: boolean) =>
      (await checkQuintTrace([folder], { spec: COMMIT, main: 'two', isUnordered })).verdict;
    expect([await verdictOf(false), await verdictOf(true)]).toEqual(['invalid', 'valid']);
  });

  it('is invalid if none fits, and says where the best order ends', () => {
    const result = checkFiles(commit, [[decide], ofNode('a', 'Commit'), ofNode('b', 'Abort')]);
    expect(result).toMatchObject({ verdict: 'invalid', facts: { steps: 5, taken: 4 } });
    expect(told(result)[0]).toMatch(/^log[23], line 2: learn/);
  });

  it('keeps the order that the events give', () => {
    const at = (order: number) => [
      [{ ...decide, order }],
      [
        { ...vote('a'), order: 2 },
        { ...learn('a', 'Commit'), order: 5 },
      ],
      [{ ...vote('b'), order: 3 }],
    ];
    expect([1, 3, 4].map((order) => checkFiles(commit, at(order)).verdict)).toEqual(['invalid', 'valid', 'valid']);
  });

  it('is unknown if there are too many orders to rule out', () => {
    const specification = specified(`
      var log: List[int]
      action init = log' = []
      action add(n: int): bool = all { n > 0, log' = log.append(n) }`);
    const adds = (...numbers: number[]) => numbers.map((number) => ({ action: 'add', args: [number] }));
    const files = [adds(1, 2, 3), adds(4, 5, 6, 0)];
    expect(checkFiles(specification, files).verdict).toBe('invalid');
    const result = checkFiles(specification, files, { maxStates: 1 });
    expect(result.verdict).toBe('unknown');
    expect(result.summary).toMatch(/too many orders.*log2, line 4: add\(0\)/);
  });
});

describe('a mistake', () => {
  it.each([
    [{ action: 'voet' }, 'log1, line 1: the module two has no action "voet"', 'Did you mean "vote"?'],
    [{ action: 'Agreement' }, 'has no action "Agreement"', 'Choose from'],
    [{ action: 'vote' }, 'vote takes 1 argument (self), but the event has 0', 'commit.qnt, line 19'],
    [{ action: 'vote', args: { me: 'a' } }, 'but the event has me', 'commit.qnt'],
    [{ action: 'vote', args: [1] }, 'the argument self must be a string, but is 1', 'assay docs quint'],
    [{ action: 'vote', args: 'a' }, '"args" must be an array', 'one event on each line'],
    [{ name: 'vote' }, 'log1, line 1: "action" must be the name of an action', 'one event on each line'],
    [{ ...decide, state: { decison: 'Working' } }, 'has no variable "decison"', 'Did you mean "decision"?'],
    [{ ...decide, state: { decision: 'Done' } }, 'decision must be one of', 'assay docs quint'],
    [{ ...decide, state: { 'sent[0]': 1 } }, 'sent has no part "0"', 'Only records'],
    [{ ...decide, picks: { yess: true } }, 'has no nondet "yess"', 'Did you mean "yes"?'],
  ])('in an event is an error: %j', (event, message, wayOut) => {
    expect(() => check(commit, [event])).toThrow(
      expect.objectContaining({ message: expect.stringContaining(message), wayOut: expect.stringContaining(wayOut) }),
    );
  });

  it('is an error even after a step that is refused', () => {
    expect(() => check(commit, [learn('a', 'Commit'), { action: 'init' }])).toThrow('line 2: only the first event');
    expect(() =>
      check(commit, [
        { ...decide, order: 2 },
        { ...decide, order: 1 },
      ]),
    ).toThrow('"order" decreases from 2 to 1');
  });

  it.each([
    [{ invariants: ['Agreemnt'] }, 'has no invariant "Agreemnt"'],
    [{ invariants: ['decide'] }, 'is not an invariant'],
    [{ invariants: ['someone'] }, 'is not an invariant'],
    [{ init: 'start' }, 'has no action "start"'],
    [{ step: 'vote' }, 'the action vote has parameters'],
  ])('in an option is an error: %j', (options, message) => {
    expect(() => check(commit, COMMITTED, options)).toThrow(message);
  });
});

describe('an invariant that cannot be evaluated', () => {
  it.each([
    ['6 / x > 0', 'the first state'],
    ['6 / (1 - x) > 0', 'the state after log1, line 1: up'],
  ])('is named itself, and no step is blamed: %s', (condition, state) => {
    const counter = specified(`var x: int
      action Init = x' = 0
      action up = x' = x + 1
      val Sound = ${condition}`);
    const { verdict, summary } = check(counter, [{ action: 'up' }], { init: 'Init', invariants: ['Sound'] });
    expect(verdict).toBe('unknown');
    expect(summary).toContain(`The invariant Sound cannot be evaluated in ${state}. Quint cannot evaluate`);
    expect(summary).not.toContain('Init');
  });
});

describe('a refusal', () => {
  const locks = () =>
    specified(`var locks: Set[{ key: str, until: int }]\nvar terms: str -> int
action init = all { locks' = Set({ key: "j", until: 0 }), terms' = Map("a" -> 0, "b" -> 0) }
action renew = all { any { locks' = Set(), locks' = locks.union(Set({ key: "k", until: 1 })) }, terms' = terms }`);
  const reason = (state: object) => told(check(locks(), [{ action: 'renew', state }]))[1];

  it('has the element of a set that differs, in the nearest successor', () => {
    expect(
      reason({
        locks: [
          { key: 'j', until: 0 },
          { key: 'k', until: 2 },
        ],
      }),
    ).toBe(
      'After the step, locks has { key: "k", until: 2 } in the trace, but { key: "k", until: 1 } in the specification.',
    );
  });

  it('has the part of a map that differs', () => {
    expect(reason({ terms: { a: 0, b: 4 } })).toContain('terms["b"] is 4 in the trace, but 0 in');
  });

  it('shows two long operands where they differ', () => {
    const long = specified(
      `var x: List[int]\naction init = x' = range(0, 300)\naction same = all { x == x.replaceAt(200, -1), x' = x }`,
    );
    expect(told(check(long, [{ action: 'same' }]))[1]).toMatch(
      /x is ….*199, 200, 201.*…, and .* is ….*199, -1, 201.*…/,
    );
  });
});

describe('recorded choices', () => {
  const who = () =>
    specified(`var last: str\naction init = { nondet first = oneOf(Set("a", "b"))\nlast' = first }
action vote(who) = last' = who\naction step = { nondet n = oneOf(Set("a", "b"))\nvote(n) }`);

  it('in args and in picks must agree', () => {
    const verdictOf = (n: string) => check(who(), [{ action: 'vote', args: ['a'], picks: { n } }]).verdict;
    expect([verdictOf('a'), verdictOf('b')]).toEqual(['valid', 'invalid']);
  });

  it('of init must agree among the files', () => {
    const files = ['a', 'b'].map((first) => [{ action: 'init', picks: { first } }, { action: 'step' }]);
    expect(() => checkFiles(who(), files)).toThrow(
      'log2, line 1: the pick first of init differs from the value in log1, line 1',
    );
  });
});

it('a trace is unknown if init allows no state', () => {
  const empty = specified(`var x: int\naction init = all { 1 > 2, x' = 0 }\naction keep = x' = x`);
  expect(check(empty, [{ action: 'keep' }])).toMatchObject({
    verdict: 'unknown',
    summary: 'init allows no state, so nothing was checked.',
  });
});
