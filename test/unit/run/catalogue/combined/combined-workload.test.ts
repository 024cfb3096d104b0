import { describe, expect, it } from 'vitest';
import { z } from 'zod';
import { parseWorkloads } from '../../../../../src/cli/flags/parse-plugins.js';
import type { Checker } from '../../../../../src/core/contracts/checker.js';
import type { Workload, WorkloadRun } from '../../../../../src/core/contracts/workload.js';
import type { Operation, RunEvent } from '../../../../../src/core/history/events.js';
import { Random } from '../../../../../src/core/kernel/random.js';
import { countProperties } from '../../../../../src/results/properties/count.js';
import { combineWorkloads, workloadsOf } from '../../../../../src/results/store/workload-choice.js';
import { describeCaveats, hasJudgedNothing } from '../../../../../src/results/verdict/marks.js';
import { findSystem, findWorkload, loadCatalogue, pluginNamesOf } from '../../../../../src/run/catalogue/catalogue.js';
import type { CombinedRun } from '../../../../../src/run/catalogue/combined/combined-run.js';
import { combinedWorkload } from '../../../../../src/run/catalogue/combined/combined-workload.js';
import { sharingWith } from '../../../../../src/run/catalogue/combined/sharing.js';
import { parseOptions } from '../../../../../src/run/catalogue/parse-options.js';
import { workloadArgument } from '../../../../../src/run/record/replay-command.js';
import { runWith } from '../../../results/verdict/sample-runs.js';

const catalogue = await loadCatalogue(undefined);
const raft = findSystem({ system: 'raft' }, catalogue);
const builtIn = (name: string): Workload => findWorkload(raft, name, catalogue);

function own(name: string, run: Partial<WorkloadRun> = {}, fields: Partial<Workload> = {}): Workload {
  const usual = { next: () => ({ f: 'write', key: 'x', value: 1 }), finalReads: () => [], checkers: () => [] };
  const create = (): WorkloadRun => ({ ...usual, ...run });
  return { name, description: '', options: z.object({}), needs: ['write'], create, ...fields };
}

function start(workload: Workload, given: Record<string, string> = {}): CombinedRun {
  const options = parseOptions('workload', workload.options, given);
  return workload.create({ options, random: new Random(7), concurrency: 10 }) as CombinedRun;
}

/** Draws operations, each of which ends at once unless it `hangs`. */
function draw(run: WorkloadRun, length: number, hangs = (_: Operation): boolean => false): Operation[] {
  return Array.from({ length }, () => {
    const operation = run.next();
    if (!hangs(operation)) run.learn?.(operation, { type: 'fail', error: 'refused' });
    return operation;
  });
}

const VALID = { checker: 'spy', verdict: 'valid', summary: '', anomalies: [], facts: {} } as const;

/** The checkers of a run whose first workload has this one. */
function checkersOf(given: Partial<Checker>): Checker[] {
  const spy: Checker = { name: 'spy', reads: 'history', observe() {}, conclude: () => VALID, ...given };
  return start(combinedWorkload([own('a', { checkers: () => [spy] }), builtIn('register')])).checkers();
}

const countOf = (all: readonly Operation[], prefix: string): number =>
  all.filter(({ key }) => key?.startsWith(prefix)).length;

describe('the name and the options of several workloads', () => {
  const parts = [
    { workload: 'register', workloadOptions: { keys: '2', reads: '0.8' } },
    { workload: 'lock', workloadOptions: {} },
    { workload: 'watch', workloadOptions: { life: '5s' } },
  ];

  it('survive storing and the command line', () => {
    const whole = combineWorkloads(parts);
    expect(workloadsOf(whole)).toEqual(parts);
    expect(workloadArgument(whole)).toBe('register:keys=2,reads=0.8,lock,watch:life=5s');
    expect(parseWorkloads(workloadArgument(whole))).toEqual({ name: whole.workload, options: whole.workloadOptions });
    expect(combineWorkloads(parts.slice(0, 1))).toEqual(parts[0]);
  });

  it("leave a user's workload with a comma in its name whole", () => {
    const mine = own('register,append');
    const withMine = { ...catalogue, workloads: new Map([...catalogue.workloads, [mine.name, mine]]) };
    expect(findWorkload(raft, mine.name, withMine)).toBe(mine);
    expect(pluginNamesOf({ system: 'raft', workload: mine.name, nemeses: [] }, withMine).workloads).toEqual([
      mine.name,
    ]);
  });

  it("keep a part's rule over several of its options", () => {
    const range = z.object({ from: z.coerce.number().default(1), to: z.coerce.number().default(2) });
    const options = range.refine(({ from, to }) => from < to, { path: ['from'], message: 'must be below to' });
    const whole = combinedWorkload([builtIn('register'), own('mine', {}, { options })]);
    expect(() => start(whole, { 'mine.from': '3' })).toThrow(/"mine.from" .* must be below to/);
    expect(() => start(whole, { 'mine.from': '0' })).not.toThrow();
  });
});

describe('workloads that share a cluster', () => {
  it('are none if the adapter says so', () => {
    const [first, other] = [builtIn('register'), builtIn('append')];
    expect(sharingWith(first, [other], { ...raft, workloadsRunAlone: true })).toEqual([first]);
  });

  it('include all built-in ones', () => {
    const all = [...catalogue.workloads.values()];
    expect(sharingWith(builtIn('register'), all, raft)).toHaveLength(all.length);
  });

  it.each([
    ['sets `runsAlone`', own('mine', {}, { runsAlone: true })],
    ['has no key', own('mine', { next: () => ({ f: 'read' }) })],
    ['only one of them is served by a leader', own('mine', {}, { leaderless: true })],
    ['compacts the history', own('mine', {}, { needs: ['watch'] })],
    ['too alike', own('Watch')],
  ])('exclude one with the reason: %s', (reason, mine) => {
    const withMine = { ...catalogue, workloads: new Map([...catalogue.workloads, [mine.name, mine]]) };
    expect(sharingWith(builtIn('watch'), [mine], raft)).toHaveLength(1);
    expect(() => findWorkload(raft, `watch,${mine.name}`, withMine)).toThrow(reason);
  });

  it("exclude those of Maelstrom's nodes, and one that is given twice", () => {
    const maelstrom = catalogue.systems.get('maelstrom') ?? raft;
    expect(() => findWorkload(maelstrom, 'lin-kv,broadcast', catalogue)).toThrow('one workload at a time');
    expect(() => builtIn('register,register')).toThrow('given twice');
  });

  it('include only one with unknown operations, which keeps its keys', () => {
    const [one, other] = ['one', 'other'].map((name) => own(name, {}, { needs: ['write', 'swap'] })) as [
      Workload,
      Workload,
    ];
    const parts = sharingWith(own('plain'), [one, other], raft);
    expect(new Set(draw(start(combinedWorkload(parts)), 4).map(({ key }) => key))).toEqual(new Set(['plain_x', 'x']));
  });
});

describe('each of several workloads', () => {
  it('draws what it would draw alone', () => {
    const run = start(builtIn('register,list-append'));
    const part = run.parts[1];
    const together = draw(run, 100).filter((operation) => run.partOf(operation) === part);
    expect(together.map((operation) => part?.keys.inner(operation))).toEqual(draw(start(builtIn('list-append')), 50));
  });

  it('gets its share, and leases get three', () => {
    const all = draw(start(builtIn('register,append,lock')), 500);
    expect(['register_', 'append_', 'lock_'].map((prefix) => countOf(all, prefix))).toEqual([100, 100, 300]);
  });

  it('leaves half of the clients to the others', () => {
    const all = draw(start(combinedWorkload([own('slow'), own('fast')])), 100, ({ key }) => key === 'slow_x');
    expect(countOf(all, 'slow_')).toBe(5);
  });

  it('has checkers that see only its operations, with its own keys', async () => {
    const seen: unknown[] = [];
    const result = { checker: 'spy', verdict: 'valid', summary: '', anomalies: [], facts: {} } as const;
    const spy: Checker = {
      name: 'spy',
      reads: 'history',
      observe: (event) => seen.push(event),
      conclude: () => result,
    };
    const [checker] = start(combinedWorkload([own('a', { checkers: () => [spy] }), builtIn('register')])).checkers();
    const at = { kind: 'ok', timeUs: 1, process: 0 } as const;
    checker?.observe({ ...at, f: 'read', key: 'register_x' });
    checker?.observe({ ...at, f: 'txn', value: [['r', 'a_x', 1]] });
    checker?.observe({ kind: 'phase', timeUs: 2, phase: 'final' });
    expect(seen).toMatchObject([{ value: [['r', 'x', 1]] }, { phase: 'final' }]);
    expect(await checker?.conclude(0)).toEqual({ ...result, workload: 'a' });
  });

  it('is told of a wrong answer that names no key of its own', () => {
    const seen: string[] = [];
    const [checker] = checkersOf({ observe: ({ kind }) => void seen.push(kind) });
    checker?.observe({ kind: 'invoke', timeUs: 1, process: 0, f: 'txn', value: [['r', 'a_x', null]] });
    checker?.observe({ kind: 'ok', timeUs: 2, process: 0, f: 'txn', value: [] });
    expect(seen).toEqual(['invoke', 'ok']);
  });

  it('is not checked if it had too few operations, which leaves the run its verdict', async () => {
    const [checker] = checkersOf({ conclude: () => ({ ...VALID, verdict: 'unknown', reason: 'thin-evidence' }) });
    expect(await checker?.conclude(0)).toEqual({ ...VALID, caveat: 'not-judged', workload: 'a' });
  });

  it.each([
    ['info', 'warning'],
    ['ok', undefined],
  ] as const)('whose last answer of many unknown ones is %s has the caveat %s', async (last, caveat) => {
    const [checker] = checkersOf({});
    for (const kind of [...Array<'info'>(8).fill('info'), last])
      checker?.observe({ kind, timeUs: 1, process: 0, f: 'write', key: 'a_x' });
    expect((await checker?.conclude(0))?.caveat).toBe(caveat);
  });

  it.each([
    ['unknown', 'its updates hang while a healthy cluster serves the others', {}],
    ['valid', 'a fault is active', { hasFault: true }],
    ['valid', 'the others are not served either', { other: 'info' }],
    ['valid', 'all its updates hang at once', { gapUs: 1 }],
    ['valid', 'a later update is served', { last: 'ok' }],
  ] as [string, string, { hasFault?: true; other?: 'ok' | 'info'; gapUs?: number; last?: 'ok' | 'info' }][])(
    'is %s if %s',
    async (verdict, _, { hasFault, other = 'ok' as const, gapUs = 100, last = 'info' as const }) => {
      const fault = { kind: 'kill', nodes: ['n1'] } as const;
      const probe = { confirmed: true, detail: '' };
      const events: RunEvent[] = hasFault
        ? [{ kind: 'fault', timeUs: 0, phase: 'inject', id: 1, nemesis: 'kill', fault, probe }]
        : [];
      const add = (process: number, f: string, key: string, kind: 'ok' | 'info', timeUs: number, tookUs: number) =>
        events.push({ kind: 'invoke', timeUs, process, f, key }, { kind, timeUs: timeUs + tookUs, process, f, key });
      for (let turn = 1; turn <= 12; turn++) {
        add(turn, 'write', 'a_x', turn === 12 ? last : 'info', turn * gapUs, 50);
        add(100 + turn, 'write', 'register_k1', other, turn * gapUs + 1, 1);
      }
      add(200, 'read', 'a_x', 'ok', 5000, 1);
      const [checker] = checkersOf({});
      for (const event of events.sort((one, next) => one.timeUs - next.timeUs)) checker?.observe(event);
      expect((await checker?.conclude(0))?.verdict).toBe(verdict);
    },
  );

  it.each(['register', 'append', 'lock', 'transfer', 'watch', 'list-append', 'rw-register', 'long-fork'])(
    'warns, and is not checked, if none of its many operations had an answer: %s',
    async (name) => {
      const run = start(combinedWorkload([builtIn(name), own('other', { checkers: () => checkersOf({}) })]));
      const checkers = run.checkers().filter(({ workload }) => workload === name);
      for (const [process, operation] of draw(run, 200).entries())
        for (const kind of ['invoke', 'info'] as const)
          for (const checker of checkers) checker.observe({ ...operation, kind, timeUs: process, process });
      const results = await Promise.all(checkers.map((checker) => checker.conclude(1000)));
      expect(describeCaveats(results)[0]).toMatch(/^Warning from .* had no answer\. To judge that, pass --workload/);
      expect(results.slice(0, 1).filter(hasJudgedNothing)).toHaveLength(1);
      const outcomes = countProperties(runWith(results.slice(0, 1))).flatMap(({ runs }) => Object.keys(runs));
      expect(new Set(outcomes)).toEqual(new Set(['unchecked']));
      expect(results.filter(({ verdict }) => verdict !== 'valid')).toEqual([]);
    },
  );

  it('learns of the object that it has drawn, and wraps only its own operations', async () => {
    const drawn = { f: 'write', key: 'x', value: 1 };
    const learnt: Operation[] = [];
    const wrapping = own('a', {
      next: () => drawn,
      learn: (operation) => learnt.push(operation),
      wrapClient: (client) => ({ invoke: (operation) => client.invoke({ ...operation, value: `${operation.key}!` }) }),
    });
    const run = start(combinedWorkload([wrapping, own('b')]));
    const sent: Operation[] = [];
    const client = run.wrapClient?.({
      async invoke(operation) {
        sent.push(operation);
        return { type: 'ok' };
      },
    });
    for (const operation of [run.next('a'), run.next('b')]) {
      await client?.invoke(operation);
      run.learn(operation, { type: 'ok' });
    }
    expect(sent).toMatchObject([
      { key: 'a_x', value: 'x!' },
      { key: 'b_x', value: 1 },
    ]);
    expect(learnt).toHaveLength(1);
    expect(learnt[0]).toBe(drawn);
  });

  it('is searched by an audit only if its updates can be read back', () => {
    const run = start(builtIn('lock,register,watch'));
    expect(new Set(Array.from({ length: 20 }, () => run.partToSearch(undefined, false)))).toEqual(
      new Set(['register']),
    );
    expect(run.readsOf?.({ f: 'write', key: 'register_k1' })).toEqual([{ f: 'read', key: 'register_k1' }]);
    expect(run.readsOf?.({ f: 'acquire', key: 'lock_lock1' })).toEqual([]);
  });

  it('is refused if an operation without a key turns up late, because no checker would see it', () => {
    let drawn = 0;
    const run = start(
      combinedWorkload([
        own('late', { next: () => (drawn++ < 200 ? { f: 'read', key: 'x' } : { f: 'read' }) }),
        own('b'),
      ]),
    );
    expect(() => run.next('late')).toThrow('has no key of its own');
  });
});
