import type { AfterStartCaller } from '../../backends/after-starts.js';
import { agreedLeader, describeAnswers, startsWithLeader } from '../../backends/docker/readiness.js';
import { nodeTraitsOf } from '../../core/contracts/node-traits.js';
import type { SetUpContext } from '../../core/contracts/system-groups.js';
import type { NodeStatus } from '../../core/history/events.js';
import { AssayError, messageOf } from '../../core/kernel/errors.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { type Micros, usFromMs } from '../../core/kernel/units.js';
import { sleep } from '../../core/ports/clock.js';
import { type GuestNode, START_TIMEOUT_US } from './guest-node.js';
import type { RoleContext } from './guest-role.js';

const ASK_AGAIN_US = 100_000;
const SET_UP_US = 60_000_000;
const LINES_SHOWN = 16;

type Statuses = ReadonlyMap<NodeId, NodeStatus>;

interface Parts extends RoleContext {
  readonly operator: SetUpContext<never>;
  readonly afterStarts: AfterStartCaller;
  status(node: NodeId): Promise<NodeStatus>;
  listens(node: NodeId): boolean;
  wayOut(log: string): string;
}

/** Starts a cluster of servers in the same stages as the Docker backend. Each stage throws AssayError `not-ready`. */
export class ClusterStarter {
  constructor(private readonly parts: Parts) {}

  /** Waits until all nodes are up, and then runs the adapter's `setUp` and `afterStart`. */
  async operate(): Promise<void> {
    const { options, afterStarts, operator } = this.parts;
    const { system } = options;
    if (!system.setUp && !system.afterStart) return;
    await this.untilUp();
    const limitUs = this.limit(SET_UP_US);
    if (system.setUp) await this.blaming('setUp', () => this.within(limitUs, system.setUp?.(operator)));
    if (system.afterStart) await this.blaming('afterStart', () => afterStarts.begin(operator, limitUs / 1000));
  }

  /** Waits until all nodes are up and agree on a leader. */
  untilLed(): Promise<void> {
    const { options, status } = this.parts;
    return this.until(status, (statuses) => !startsWithLeader(options.system) || agreedLeader(statuses) !== undefined);
  }

  private async untilUp(): Promise<void> {
    const { options, clock, status, listens } = this.parts;
    const { system } = options;
    // A server may count as down until `afterStart` has run.
    if (system.afterStart) return this.until(async (node) => ({ up: listens(node) }));
    if (nodeTraitsOf(system).image) return this.until(status);
    // The `status` of a program may say `up` only after `setUp`, which then runs when the time for the start is over.
    const untilUs = clock.nowUs() + this.limit(START_TIMEOUT_US) - ASK_AGAIN_US;
    return this.until(async (node) => {
      if (clock.nowUs() < untilUs) return status(node).catch(() => ({ up: false }));
      options.onNote(`\`setUp\` waited in vain until \`status\` says that ${node} is up`);
      return { up: listens(node) };
    });
  }

  private async until(ask: Parts['status'], isReady = (_: Statuses) => true): Promise<void> {
    const { clock, nodes, wayOut } = this.parts;
    const limitUs = this.limit(START_TIMEOUT_US);
    const untilUs = clock.nowUs() + limitUs;
    for (;;) {
      await sleep(clock, ASK_AGAIN_US);
      const all = [...nodes.values()];
      const isLast = clock.nowUs() > untilUs;
      const statuses = new Map(await Promise.all(all.map(async ({ id }) => [id, await ask(id)] as const)));
      const silent = all.filter(({ id }) => !statuses.get(id)?.up);
      for (const node of all) if (!silent.includes(node)) node.served();
      if (silent.length === 0 && isReady(statuses)) return;
      const ended = silent.find(({ alive }) => !alive);
      if (!isLast && !ended) continue;
      const time = `within ${limitUs / 1e6} s`;
      const late =
        silent.length > 0
          ? `${silent.map(({ id }) => id).join(', ')} did not answer ${time}`
          : `the nodes did not agree on a leader ${time} (${describeAnswers(statuses)})`;
      const log = lastLogLines(ended ?? silent[0] ?? (all[0] as GuestNode));
      const what = ended ? `${ended.id} ended` : late;
      throw new AssayError('not-ready', `The cluster did not come up: ${what}\n${log}`, wayOut(log));
    }
  }

  /** Sets no timer of the harness, so that virtual time stands still while `work` waits for real files. */
  private within(limitUs: Micros, work: unknown): Promise<unknown> {
    const { world } = this.parts;
    return new Promise((resolve, reject) => {
      let isOver = false;
      const happen = () => {
        if (isOver) return;
        world.linger();
        reject(new Error(`it did not end within ${limitUs / 1e6} s`));
      };
      world.at(world.nowUs + limitUs, { happen });
      void Promise.resolve(work)
        .then(resolve, reject)
        .finally(() => {
          isOver = true;
        });
    });
  }

  private async blaming(hook: string, call: () => Promise<unknown>): Promise<void> {
    const { options, nodes } = this.parts;
    try {
      await call();
    } catch (error) {
      if (error instanceof AssayError && error.code !== 'plugin') throw error;
      const [first] = nodes.values();
      const what = `The set-up of ${options.system.name} failed: ${messageOf(error)}\n${lastLogLines(first as GuestNode)}`;
      throw new AssayError('not-ready', what, `Correct \`${hook}\` in the system's adapter.`, { cause: error });
    }
  }

  private limit(usualUs: Micros): Micros {
    return Math.max(usualUs, usFromMs(this.parts.options.startTimeoutMs ?? 0));
  }
}

export function lastLogLines({ id, log }: GuestNode): string {
  const lines = log.tail(LINES_SHOWN);
  return lines.length > 0 ? [`The last lines of ${id}'s log:`, ...lines].join('\n') : `${id} logged nothing.`;
}
