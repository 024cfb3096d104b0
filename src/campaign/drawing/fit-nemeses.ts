import type { RunOptions } from '../../results/store/run-record.js';
import type { Catalogue } from '../../run/catalogue/catalogue.js';
import { formatMs, optionMsOf } from './option-space.js';

type Spec = RunOptions['nemeses'][number];

/** With fewer nodes than this, no member can be removed, and no node can take over from one that is cut off. */
const LEAST_NODES = 3;

/** A nemesis begins its first round within three quarters of its interval. This is that share, rounded up. */
const FIRST_ROUND = 0.8;

/** An interval that outlasts any run, for a nemesis that should play only its last round. */
export const ENDLESS_INTERVAL = '600m';

/**
 * Drops or adjusts the nemeses that would inject nothing for lack of nodes or time. That happens because variations mix
 * the parts of several runs.
 */
export function fitNemesesToNodes(run: RunOptions): RunOptions {
  const { nodes, timeLimitMs } = run;
  const nemeses = run.nemeses
    .filter((each) => !isLastResort(each) && (nodes >= LEAST_NODES || each.name !== 'membership'))
    .map((each) =>
      each.options.interval !== ENDLESS_INTERVAL && FIRST_ROUND * optionMsOf(each.options.interval) > timeLimitMs
        ? { ...each, options: { ...each.options, interval: formatMs(timeLimitMs / 2) } }
        : each,
    );
  return { ...run, nemeses };
}

/** Drops the nemeses that wait for a hold if the run has lost its holds, as when its options make the nodes WebAssembly. */
export function withoutUnreachableCues(run: RunOptions, catalogue: Catalogue): RunOptions {
  const holds = ({ name, options }: Spec) => options.at !== undefined && catalogue.nemeses.get(name)?.needsThreads;
  if (run.nemeses.some(holds)) return run;
  return { ...run, nemeses: run.nemeses.filter(({ options }) => options.cue !== 'hold') };
}

/** Drops the steps that wait for the nemesis `stall`, if there is none. */
export function withoutOrphans<Step extends { name: string; options: { cue?: unknown } }>(
  steps: readonly Step[],
): Step[] {
  return steps.filter(({ options }) => options.cue !== 'stall' || steps.some(({ name }) => name === 'stall'));
}

/**
 * Adds a fallback fault, so that the run yields evidence. Many faults block all clients or leave the leader untouched.
 * If all of the run's faults did, the fallback cuts off one node at the end, until the others have served. That also
 * exposes any damage from the earlier faults.
 *
 * @param name the nemesis that takes the node away
 */
export function withFallbackFault<Run extends Pick<RunOptions, 'nodes' | 'nemeses'>>(
  run: Run,
  isLeaderless: boolean,
  name = 'partition',
): Run {
  if (run.nodes < LEAST_NODES || run.nemeses.length === 0) return run;
  const shape = isLeaderless ? 'isolate-one' : 'isolate-leader';
  const victim = name === 'partition' ? { shape } : { target: isLeaderless ? 'one' : 'leader' };
  const options = { ...victim, after: 'rounds', until: 'evidence', duration: '1ms', interval: '1ms' };
  return { ...run, nemeses: [...run.nemeses, { name, options, ifPossible: true }] };
}

function isLastResort({ options }: Spec): boolean {
  return options.until === 'evidence';
}
