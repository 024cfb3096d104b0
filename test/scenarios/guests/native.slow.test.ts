import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runOptions } from 'assay';
import { describe, expect, it } from 'vitest';
import { findInPath } from '../../../src/backends/process/command.js';
import { ScheduleRecorder } from '../../../src/campaign/shrink/schedule-recorder.js';
import type { FunctionTracer } from '../../../src/core/ports/functions.js';
import { scheduleSchema } from '../../../src/results/store/schedule.js';
import { loadCatalogue } from '../../../src/run/catalogue/catalogue.js';
import { withDeterminismCheck } from '../../../src/run/execution/determinism.js';
import { performTrial, type RepeatExecution } from '../../../src/run/execution/trial.js';
import { planRun } from '../../../src/run/plan/plan-run.js';
import { DURABLE_RAFT } from '../../support/durable-raft.js';
import { buildFolder, lacksSupervisor } from '../../support/native.js';
import { ETCD_NEMESES, etcdRun, NATIVE_GUESTS, THREADED_RAFT } from '../../support/native-systems.js';
import { sized } from '../../support/nightly.js';
import { lack } from '../../support/requirements.js';

const catalogue = await loadCatalogue(NATIVE_GUESTS);
const environment = { catalogue, signal: new AbortController().signal };

it('a stall is refused for nodes without threads, and left out in silence if nobody has named it', async () => {
  const plan = (system: string, systemOptions: Record<string, string>, ifPossible = false) =>
    planRun(
      runOptions({
        system,
        systemOptions,
        backend: 'sim',
        nemeses: [{ name: 'stall', options: {}, ifPossible }],
        ...(system === 'maelstrom' && { workload: 'lin-kv' }),
      }),
      catalogue,
    );
  await expect(plan('raft', {})).rejects.toThrow(/only Linux programs in the simulator have threads/);
  await expect(plan('maelstrom', { bin: DURABLE_RAFT })).rejects.toThrow(/only Linux programs/);
  expect(await plan('raft', {}, true)).toMatchObject({ nemeses: [], leftOut: [] });
});

describe.skipIf(await lacksSupervisor())('Linux programs in a run', () => {
  const folder = buildFolder();

  it
    .skipIf(lack('etcd', findInPath('etcd') ? undefined : 'there is no command `etcd`'))
    .each(Array.from({ length: sized(1, 50) }, (_, index) => index + 1))(
    'etcd makes the same calls twice under faults, and no alarm is false (seed %i)',
    async (seed) => {
      const options = etcdRun(seed, sized(6, 20), ETCD_NEMESES);
      const { checks, error, counts, facts } = await performTrial(options, withDeterminismCheck(environment));
      expect(error).toBeUndefined();
      expect(checks.filter(({ verdict }) => verdict === 'invalid')).toEqual([]);
      expect(checks.find(({ checker }) => checker === 'determinism')?.verdict).toBe('valid');
      expect(counts.ok).toBeGreaterThan(0);
      expect(facts.systemCalls).toMatch(/^\d{5,}, with the hash/);
    },
  );

  it.skipIf(lack('etcd', findInPath('etcd') ? undefined : 'there is no command `etcd`'))(
    'the comparison of a prefix ends long before the run',
    async () => {
      const { checks, facts } = await performTrial(
        etcdRun(1, sized(4, 10), []),
        withDeterminismCheck(environment, undefined, true),
      );
      const check = checks.find(({ checker }) => checker === 'determinism');
      expect(check?.summary).toContain('Later events were not compared');
      expect(check?.facts.events).toBeGreaterThan(5000);
      expect(check?.facts.events).toBeLessThan(Number.parseInt(facts.systemCalls ?? '', 10));
    },
  );

  it.skipIf(lack('etcd', findInPath('etcd') ? undefined : 'there is no command `etcd`'))(
    "etcd's logs and messages are judged after three of four members have elected a leader, and the fourth has returned empty; bbolt's functions count",
    async () => {
      const nemeses = [{ name: 'membership', options: { change: 'leader', rounds: '1', interval: '1s' } }];
      const options = { ...etcdRun(1, 6, []), system: 'etcd-members', nodes: 4, rate: 5, nemeses };
      let ran = '';
      const onFunctions = (view: FunctionTracer) => {
        ran = view.names('run').join();
      };
      const { verdict, checks, memberChanges } = await performTrial(options, { ...environment, onFunctions });
      expect(verdict).toBe('valid');
      for (const name of ['becomeLeader', 'bbolt.(*Tx).Commit']) expect(ran).toContain(name);
      expect(ran).not.toContain('google.golang.org');
      expect(memberChanges).toMatchObject({ fewestVoters: 3, wipes: [expect.anything()] });
      expect(checks.find(({ checker }) => checker === 'server-logs')?.facts).toMatchObject({
        'step BecomeLeader': 2,
        'fewest voters': '3',
        'starts that may follow a wipe': 1,
      });
      const messages = checks.find(({ checker }) => checker === 'raft-messages');
      expect(messages?.caveat, messages?.summary).toBeUndefined();
      expect(messages?.facts['checked ElectionSafety']).toBe(2);
      // A commit during the change may leave the quorum in doubt.
      const quorum = messages?.properties?.find(({ name }) => name === 'Commit quorum');
      expect(quorum?.evidence.count).toBeGreaterThan(10);
      expect(quorum?.lacks ?? 'the voters were in doubt').toContain('the voters were in doubt');
    },
  );

  it('the stored schedule of a run with stalls repeats its calls', async () => {
    const options = runOptions({
      system: 'maelstrom',
      systemOptions: { bin: THREADED_RAFT },
      backend: 'sim',
      nodes: 3,
      workload: 'lin-kv',
      // The rounds end before the load. A nemesis that is still busy then takes more microtasks to end than a schedule,
      // so the recovery would begin an event later (TURNS in world.ts).
      nemeses: [{ name: 'stall', options: { duration: '300ms', interval: '300ms', rounds: 3 } }],
      timeLimitMs: 3000,
      rate: sized(20, 200),
      seed: 1,
    });
    const recorder = new ScheduleRecorder();
    const original = await performTrial(options, { ...environment, onEvent: recorder.observe });
    const scheduled = recorder.scheduled(original.options, { rule: 'none', checker: 'none' });
    const schedule = scheduleSchema.parse(JSON.parse(JSON.stringify(scheduled.schedule)));
    const repeated = await performTrial({ ...scheduled, schedule }, environment);
    expect(schedule.faults.length).toBeGreaterThan(1);
    expect(original.facts.systemCalls).toMatch(/^\d{4,}, with the hash/);
    expect(repeated.facts.systemCalls).toBe(original.facts.systemCalls);
  });

  it('two runs that differ only in their calls are told apart, by the first of them', async () => {
    const [bin, switchFile] = [join(folder, 'node.sh'), join(folder, 'switch')];
    const echo = join(process.cwd(), 'test/nodes/python/echo.py');
    writeFileSync(bin, `#!/bin/sh\nif [ -s ${switchFile} ]; then exec 3</dev/null; fi\nexec ${echo}\n`, {
      mode: 0o755,
    });
    const options = runOptions({
      system: 'maelstrom',
      systemOptions: { bin },
      backend: 'sim',
      nodes: 1,
      workload: 'echo',
      nemeses: [],
      timeLimitMs: 200,
      seed: 1,
    });
    const repeating: RepeatExecution = (work) => {
      writeFileSync(switchFile, 'yes');
      return work();
    };
    const { checks } = await performTrial(options, withDeterminismCheck({ ...environment, repeating }));
    expect(checks.find(({ checker }) => checker === 'determinism')?.summary).toMatch(
      /n0 calls \w+ in thread 2; in the other, at \S+ s n0 calls openat in thread 2\. Likely cause: the program reads a file/,
    );
  });
});
