import type { Cluster } from '../../../backends/cluster.js';
import { AssayError } from '../../../core/kernel/errors.js';
import { formatDuration, type Micros, usFromMs } from '../../../core/kernel/units.js';
import { sleep } from '../../../core/ports/clock.js';
import { ownDefaultsOf } from '../../plan/defaults.js';
import type { RunPlan } from '../../plan/plan-run.js';
import { POLL_US } from './command-load.js';
import { findCommands, SET_UP_ADVICE, settingsOf } from './templates.js';

const LIMIT_MS = 120_000;

/** If the machines have no commands by then, the event is not awaited longer, unless the user has given a limit. */
const COMMANDS_US = 10_000_000;

/**
 * Waits for the set-up's event. Without it nothing may start: a command that finds no cluster would be a false alarm.
 *
 * @param lastNotes they may tell why none came, such as a companion's exit code
 * @throws AssayError `not-ready` if none comes; as {@link findCommands} does if there are no commands either
 */
export async function untilSetUp(
  { system, options }: RunPlan,
  cluster: Cluster,
  isSetUp: () => boolean,
  lastNotes: () => readonly string[],
): Promise<void> {
  const { clock } = cluster;
  if (settingsOf(system).setUpEvent === false) return;
  const isGiven = ![undefined, ownDefaultsOf(system, options.systemOptions, options.nodes).startTimeoutMs].includes(
    options.startTimeoutMs,
  );
  const limitUs = usFromMs(Math.max(options.startTimeoutMs ?? 0, isGiven ? 0 : LIMIT_MS));
  const untilUs = clock.nowUs() + limitUs;
  const comesBy = async (endUs: Micros): Promise<boolean> => {
    while (!isSetUp() && clock.nowUs() < endUs) await sleep(clock, POLL_US);
    if (!isSetUp()) await findCommands(cluster, system);
    return isSetUp();
  };
  // A companion's own command may be the workload, and take its time.
  const mayBeOwn = settingsOf(system).areOptional && Boolean(cluster.programs?.companions.length);
  if (!isGiven && !mayBeOwn && (await comesBy(Math.min(untilUs, clock.nowUs() + COMMANDS_US)))) return;
  if (await comesBy(untilUs)) return;
  const what = `no machine sent the setup-complete event within ${formatDuration(limitUs)}, so no test command was run`;
  throw new AssayError(
    'not-ready',
    [what, ...lastNotes()].join('; '),
    `The logs in nodes/ may say why. Raise --start-timeout, or let a machine ${SET_UP_ADVICE}. If your system sends no such event, give the adapter \`testCommands: { setUpEvent: false }\`.`,
  );
}
