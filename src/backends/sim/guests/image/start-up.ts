import type { SetUpContext } from '../../../../core/contracts/system-groups.js';
import type { NodeStatus } from '../../../../core/history/events.js';
import { AssayError, messageOf } from '../../../../core/kernel/errors.js';
import type { NodeId } from '../../../../core/kernel/ids.js';
import { usFromMs } from '../../../../core/kernel/units.js';
import { type Clock, sleep } from '../../../../core/ports/clock.js';
import type { ClusterOptions } from '../../../cluster.js';
import { agreedLeader, describeAnswers } from '../../../docker/readiness.js';
import { type GuestNode, START_US } from '../hosting/guest-node.js';
import { within } from '../hosting/within.js';
import { READ_ONLY } from './read-only.js';

const ASK_AGAIN_US = 100_000;
const SET_UP_US = 60_000_000;
const LINES_SHOWN = 16;

export const TRY_DOCKER = 'If it comes up with --backend docker, the simulator lacks something that it needs.';

type Statuses = ReadonlyMap<NodeId, NodeStatus>;

interface Parts {
  readonly options: ClusterOptions;
  readonly clock: Clock;
  readonly nodes: ReadonlyMap<NodeId, GuestNode>;
  readonly setUpContext: SetUpContext<never>;
  status(node: NodeId): Promise<NodeStatus>;
}

/**
 * Starts the cluster in the same stages as the Docker backend: all nodes answer, the adapter sets them up, and they
 * agree on a leader.
 *
 * @throws AssayError `not-ready`
 */
export async function startUp(parts: Parts): Promise<void> {
  const { system } = parts.options;
  if (system.setUp) {
    await untilReady(parts, () => true);
    await setUp(parts);
  }
  await untilReady(parts, (statuses) => system.leaderless === true || agreedLeader(statuses) !== undefined);
}

async function untilReady({ options, clock, nodes, status }: Parts, isReady: (statuses: Statuses) => boolean) {
  const limitUs = Math.max(START_US, usFromMs(options.startTimeoutMs ?? 0));
  const untilUs = clock.nowUs() + limitUs;
  for (;;) {
    await sleep(clock, ASK_AGAIN_US);
    const all = [...nodes.values()];
    const statuses = new Map(await Promise.all(all.map(async ({ id }) => [id, await status(id)] as const)));
    const silent = all.filter(({ id }) => !statuses.get(id)?.up);
    for (const node of all) if (!silent.includes(node)) node.served();
    if (silent.length === 0 && isReady(statuses)) return;
    if (clock.nowUs() <= untilUs) continue;
    const time = `within ${limitUs / 1e6} s`;
    const what =
      silent.length > 0
        ? `${silent.map(({ id }) => id).join(', ')} did not answer ${time}`
        : `the nodes agreed on no leader ${time} (${describeAnswers(statuses)})`;
    throw notReady(what, silent[0] ?? (all[0] as GuestNode));
  }
}

async function setUp({ options, clock, nodes, setUpContext }: Parts): Promise<void> {
  const { system, startTimeoutMs = 0 } = options;
  const limitUs = Math.max(SET_UP_US, usFromMs(startTimeoutMs));
  try {
    await within(clock, limitUs, Promise.resolve(system.setUp?.(setUpContext)), () => {
      throw new Error(`it did not end within ${limitUs / 1e6} s`);
    });
  } catch (error) {
    if (error instanceof AssayError && error.code !== 'plugin') throw error;
    const [first] = nodes.values();
    const what = `The set-up of ${system.name} failed: ${messageOf(error)}\n${lastLines(first as GuestNode)}`;
    throw new AssayError('not-ready', what, "Correct `setUp` in the system's adapter.", { cause: error });
  }
}

function notReady(what: string, node: GuestNode): AssayError {
  const log = lastLines(node);
  const wayOut = READ_ONLY.pattern.test(log)
    ? READ_ONLY.wayOut
    : `If the server needs more time, raise --start-timeout. ${TRY_DOCKER}`;
  return new AssayError('not-ready', `The cluster did not come up: ${what}\n${log}`, wayOut);
}

function lastLines({ id, log }: GuestNode): string {
  const lines = log.tail(LINES_SHOWN);
  return lines.length > 0 ? [`The last lines of ${id}'s log:`, ...lines].join('\n') : `${id} logged nothing.`;
}
