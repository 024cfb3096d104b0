import { describe, expect, it } from 'vitest';
import type { TraceMapping } from '../../../../spec/mapping.js';
import { explore } from '../../../../spec/search/explore.js';
import { type StepsOptions, stepsChecker } from '../../../../src/conformance/engine/steps-checker.js';
import type { CheckResult } from '../../../../src/core/contracts/checker.js';
import type { FaultEvent } from '../../../../src/core/history/events.js';
import type { TraceEvent } from '../../../../src/core/history/trace.js';
import { breakagesOf } from '../../../support/broken-specifications.js';
import { type Holder, type Token, token } from './token.js';

type Mapping = TraceMapping<Holder, Token, null>;
type Step = readonly [node: string, step: object] | 'fault';

const pass = (from: string, to: string, passes: number): Step[] => [
  [from, { name: 'Pass', to: ['a', 'b', 'c'].indexOf(to) }],
  [from, { name: 'Send', to, message: { type: 'Token', passes } }],
  [to, { name: 'Receive', from, message: { type: 'Token', passes } }],
];
const ROUND = [...pass('a', 'b', 1), ...pass('b', 'c', 2), ...pass('c', 'a', 3)];

function judge(
  steps: readonly Step[],
  mapping: Partial<Mapping> = {},
  options: Partial<StepsOptions<Holder, Token, null>> = {},
): CheckResult {
  const nodes = ['a', 'b', 'c'];
  const checker = stepsChecker({
    name: 'token-steps',
    title: 'the token ring',
    nodes,
    mapping: { specification: token(3), ...mapping },
    ...options,
  });
  steps.forEach((step, timeUs) => {
    if (step === 'fault') checker.afterFault?.({ timeUs } as FaultEvent);
    else checker.observe({ kind: 'trace', timeUs, node: step[0], ...step[1] } as TraceEvent);
  });
  return checker.conclude();
}

/** A broken specification, in which a node keeps the token when it passes it on. */
function keeping(): Partial<Mapping> {
  const specification = token(3);
  const actions = specification.actions.map((action) => ({
    ...action,
    effect(node: Holder, { to }: { to: number }, { self, sends }: { self: number; sends: Token[] }) {
      sends.push({ type: 'Token', from: self, to, passes: node.passes + 1 });
    },
  }));
  return { specification: { ...specification, actions } };
}

describe('the engine', () => {
  it('takes the steps that the model checker explores', () => {
    expect(explore(token(3))).toMatchObject({ verdict: 'valid', distinct: 29 });
    const result = judge(ROUND);
    expect(result).toMatchObject({ verdict: 'valid', facts: { consumed: 9, cuts: 7 } });
    expect(result.coverage?.map(({ name, times }) => `${name} ${times}`)).toEqual([
      'Take: not IsNew 0',
      'Pass 3',
      'Take 3',
    ]);
  });

  it.for(breakagesOf(token(3)))('no longer accepts a correct trace if $title', ({ applyTo }) => {
    expect(judge(ROUND, { specification: applyTo(token(3)) }).verdict).not.toBe('valid');
  });

  it('judges no event of a traitor, and lets others receive anything in its name', () => {
    const mapping: Partial<Mapping> = { events: { Turn: (node) => node.turn() } };
    const lies: Step[] = [
      ['b', { name: 'Turn' }],
      ['b', { name: 'Pass', to: 0 }],
      ['c', { name: 'Receive', from: 'b', message: { type: 'Token', passes: 0 } }],
    ];
    const { verdict, summary } = judge([...ROUND, ...lies], mapping, { inOrder: true, isComplete: true });
    expect([verdict, summary]).toEqual([
      'valid',
      'All 11 events of 3 nodes are steps of the specification. Not checked: 1 event of traitors.',
    ]);
  });

  it('refuses a message in the name of an honest node, even if a traitor has recorded its send', () => {
    const message = { type: 'Token', passes: 0 };
    const mapping: Partial<Mapping> = {
      events: { Turn: (node) => node.turn() },
      message: (content, _, to) => ({ ...(content as Token), from: 0, to }),
    };
    const forged: Step[] = [
      ['b', { name: 'Turn' }],
      ['b', { name: 'Send', to: 'c', message }],
      ['c', { name: 'Receive', from: 'b', message }],
    ];
    expect(judge(forged, mapping, { inOrder: true, isComplete: true }).anomalies[0]?.title).toBe(
      'c received Token (passes 0), through b, from a, which never sent it with this content (event 1 of c)',
    );
  });

  it('refuses a step whose guard fails, with the names of the trace', () => {
    expect(judge([...ROUND, ['b', { name: 'Pass', to: 0 }]]).anomalies[0]?.story).toEqual([
      'Before event 4 of b, at 0.000 s, it was in the state holds = false, passes = 2.',
      'According to the specification, b was expected not to take Pass in this state.',
      'What happened: b recorded Pass with to = 0.',
      'Pass (§1): The holder passes the token on.',
      'The guard that failed is Holds: The node has the token.',
    ]);
  });

  it('refuses a message that no step sent, and allows one to be sent again', () => {
    const send = (passes: number): Step => ['a', { name: 'Send', to: 'b', message: { type: 'Token', passes } }];
    expect(judge([['a', { name: 'Pass', to: 1 }], send(2)]).anomalies[0]?.story[1]).toBe(
      'According to the specification, a was expected to send b Token (passes 1).',
    );
    expect(judge([...ROUND, send(1)]).verdict).toBe('valid');
    expect(judge([...ROUND, send(1)], { resends: false }).verdict).toBe('invalid');
  });

  it('compares the variables that an event gives, and names the guard that failed for the message', () => {
    const again: Step = [
      'b',
      { name: 'Receive', from: 'a', message: { type: 'Token', passes: 1 }, state: { holds: true } },
    ];
    const { story = [] } = judge([...ROUND, again]).anomalies[0] ?? {};
    expect(story[1]).toBe('According to the specification, b was expected to have holds = false.');
    expect(story[4]).toBe('The guard that failed is IsNew: The token is new.');
  });

  it('refuses a message that was never sent, unless the trace of its sender ends before', () => {
    const forged: Step = ['c', { name: 'Receive', from: 'a', message: { type: 'Token', passes: 0 } }];
    expect(judge([forged, ...ROUND]).anomalies[0]?.kind).toBe('ReceivedWasSent');
    expect(judge([...ROUND, forged])).toMatchObject({ verdict: 'valid', facts: { unobserved: 1, skippedCuts: 1 } });
  });

  it('judges only consistent cuts, also if it reads one node after the other', () => {
    const byNode = ['c', 'b', 'a'].flatMap((node) => ROUND.filter((step) => step[0] === node));
    expect(judge(byNode)).toMatchObject({ verdict: 'valid', facts: { cuts: 7 } });
  });

  it('judges a cut after the named steps, after each fault, and at the end', () => {
    expect(judge(ROUND, { cutsAfter: [] }).facts.cuts).toBe(1);
    expect(judge(ROUND, { cutsAfter: ['Take'] }).facts.cuts).toBe(4);
    expect(judge(['fault', ...ROUND], { cutsAfter: [] }).facts.cuts).toBe(2);
  });

  it('reports a violated invariant', () => {
    const twice = pass('a', 'b', 1);
    expect(judge(twice, keeping()).summary).toBe(
      'Violations of the invariants of the token ring (OneHolder): a and b have the token.',
    );
  });

  it('fails as a harness if the mapping names a variable that does not exist', () => {
    const events: Mapping['events'] = { Pass: (node) => node.shows('held' as 'holds', true) };
    expect(judge(ROUND, { events }).summary).toContain('the specification has no variable held');
  });

  it('fails as a harness if the mapping throws, and is inconclusive with events that it does not know', () => {
    expect(judge(ROUND, { events: { Pass: (node) => node.take('Give') } }).summary).toMatch(
      /failed: at event 1 of a \(Pass\), it \(engine.test.ts:\d+\) threw: token has no action or handler Give/,
    );
    expect(judge([...ROUND, ['a', { name: 'Drop' }]])).toMatchObject({ verdict: 'unknown', facts: { foreign: 1 } });
  });
});
