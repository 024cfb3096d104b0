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

/** Drops the steps that wait for a thread pause if none is left, as when the options make the nodes WebAssembly. */
export function withoutUnreachableCues<Step extends Pick<Spec, 'name' | 'options'>>(
  steps: readonly Step[],
  catalogue: Catalogue,
): Step[] {
  const isReached: Readonly<Record<string, boolean>> = {
    stall: steps.some(({ name }) => name === 'stall'),
    hold: steps.some(({ name, options }) => options.at !== undefined && catalogue.nemeses.get(name)?.needsThreads),
  };
  return steps.filter(({ options }) => isReached[String(options.cue)] ?? true);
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
