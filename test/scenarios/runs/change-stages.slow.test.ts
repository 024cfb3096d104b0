import { loadCatalogue, run, runOptions } from 'assay';
import { describe, expect, it } from 'vitest';
import { parsePluginSpecs } from '../../../src/cli/flags/parse-plugins.js';
import { SHORT_TIMEOUTS } from '../../../src/consensus/mutants/raft/triggers.js';
import type { RunEvent } from '../../../src/core/history/events.js';
import type { Configuration } from '../../../src/core/history/trace.js';
import { planRun } from '../../../src/run/plan/plan-run.js';
import { violated } from '../../support/mutants.js';

const RESTARTS =
  'kill:target=leader,duration=1800ms,interval=200ms,power:target=all,duration=10ms,interval=6s,rounds=1';

describe('a change of the members that stays at a stage', () => {
  it.each<[string, (configuration: Configuration) => boolean]>([
    ['learner', ({ learners = [] }) => learners.length === 1],
    ['joint', ({ next }) => next?.length === 3],
  ])('%s: lasts through elections and restarts, while service is judged', async (stage, isAtStage) => {
    const events: RunEvent[] = [];
    const record = await run(
      {
        system: 'raft',
        nodes: 4,
        timeLimitMs: 8000,
        rate: 10,
        operationTimeoutMs: 1000,
        seed: 1,
        systemOptions: { ...SHORT_TIMEOUTS, snapshotEntries: 5, trailingEntries: 0 },
        nemeses: parsePluginSpecs('nemesis', `membership:change=${stage},duration=20s,interval=1ms,${RESTARTS}`),
      },
      { onEvent: (event) => events.push(event) },
    );
    const [held, released] = events.filter((event) => event.kind === 'fault' && event.fault.kind === 'remove-member');
    const meanwhile = events.slice(events.indexOf(held as RunEvent), events.indexOf(released as RunEvent));
    const steps = meanwhile.filter((event) => event.kind === 'trace' && event.timeUs < 7e6);
    const uses = steps.flatMap((step) => ('configuration' in step && step.name === 'UseConfiguration' ? [step] : []));
    expect(violated(record)).toEqual([]);
    expect(steps.filter((step) => 'name' in step && step.name === 'BecomeLeader').length).toBeGreaterThan(1);
    expect(new Set(uses.map(({ node }) => node)).size).toBe(4);
    expect(uses.slice(-4).every(({ configuration }) => isAtStage(configuration))).toBe(true);
    expect(record.checks.find(({ checker }) => checker === 'steady-service')?.facts.judgedMs).toBeGreaterThan(3000);
  });

  it.each([1, 2])('hits the node that an earlier step of its scripted scenario has cut off (seed %i)', async (seed) => {
    const events: RunEvent[] = [];
    const steps =
      'partition:shape=isolate-one,after=calm,duration=2s,membership:change=learner,after=fault,interval=1s';
    await run(
      { system: 'raft', nodes: 5, timeLimitMs: 1000, rate: 10, seed, nemeses: parsePluginSpecs('nemesis', steps) },
      { onEvent: (event) => events.push(event) },
    );
    const [cut, change] = events.flatMap((event) =>
      event.kind === 'fault' && event.phase === 'inject' ? [event.fault] : [],
    );
    expect(cut).toMatchObject({ kind: 'cut' });
    expect(change).toMatchObject({ kind: 'remove-member', nodes: [cut?.kind === 'cut' && cut.links[0]?.from] });
  });

  it('is refused for a system that cannot stay there', async () => {
    const catalogue = await loadCatalogue(process.cwd());
    const systems = new Map([...catalogue.systems].map(([name, system]) => [name, { ...system, changeStages: [] }]));
    const options = runOptions({ system: 'raft', nemeses: parsePluginSpecs('nemesis', 'membership:change=joint') });
    await expect(planRun(options, { ...catalogue, systems })).rejects.toThrow(/stage "joint".*`changeStages`/);
  });
});
