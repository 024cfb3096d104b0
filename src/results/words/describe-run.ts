import { RAFT_STEPS } from '../../core/contracts/raft-steps.js';
import { count, enumerated } from '../../core/kernel/count.js';
import { countEpisodes, hasScriptedScenarios, type RunRecord } from '../store/run-record.js';
import { workloadNamesOf } from '../store/workload-choice.js';

/** "raft (reads=follower)" */
export function nameWithOptions(name: string, options: Readonly<Record<string, unknown>>): string {
  const given = Object.entries(options).map(
    ([key, value]) => `${key}=${typeof value === 'string' ? value : JSON.stringify(value)}`,
  );
  return given.length === 0 ? name : `${name} (${given.join(', ')})`;
}

/** "register under partition, kill" */
export function describeScenario(run: Pick<RunRecord, 'options'>): string {
  const names = [...new Set(faultSources(run.options))];
  return `${workloadNamesOf(run.options).join(', ')} ${names.length === 0 ? 'without faults' : `under ${names.join(', ')}`}`;
}

/** Where a run's faults come from: its nemeses, or "a schedule of 3 faults". */
export function faultSources(
  { nemeses, schedule }: RunRecord['options'],
  describe: typeof nameWithOptions = (name) => name,
): string[] {
  if (schedule?.scripts) return [`a schedule of ${count(schedule.scripts.length, 'script')}`];
  if (schedule?.faults.length) return [`a schedule of ${count(schedule.faults.length, 'fault')}`];
  const [{ name, options } = {}, ...others] = nemeses;
  if (name === RAFT_STEPS && options?.name && others.length === 0) return [`the steps of ${options.name}`];
  const episodes = countEpisodes({ nemeses });
  const parts = episodes > 0 ? count(episodes, 'episode') : 'scripted scenarios';
  if (hasScriptedScenarios({ nemeses }))
    return [`${parts} of ${enumerated([...new Set(nemeses.map(({ name }) => name))])}`];
  return nemeses.map(({ name, options }) => describe(name, options));
}

/** "raft (reads=follower) in sim, 5 nodes: register under partition, kill for 60 s, seed 3" */
export function describeSetting({ options }: Pick<RunRecord, 'options'>): string {
  const { system, systemOptions, backend, nodes, timeLimitMs, seed } = options;
  const scenario = describeScenario({ options });
  return `${nameWithOptions(system, systemOptions)} in ${backend}, ${count(nodes, 'node')}: ${scenario} for ${hasScriptedScenarios(options) ? 'at least ' : ''}${timeLimitMs / 1000} s, seed ${seed}`;
}
