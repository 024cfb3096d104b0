import type { Cluster } from '../../backends/cluster.js';
import { serviceOf } from '../../checkers/liveness/availability.js';
import type { CatchUp } from '../../checkers/liveness/catch-up.js';
import type { Answer, Client, System } from '../../core/contracts/system.js';
import type { WorkloadRun } from '../../core/contracts/workload.js';
import type { NodeStatus, Operation } from '../../core/history/events.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { formatDuration, type Micros, usFromMs } from '../../core/kernel/units.js';
import { sleep } from '../../core/ports/clock.js';
import type { SecondLook } from '../../results/verdict/slow-service.js';
import { askInTime, closeClient } from '../load/client-load.js';

/** Operations that a working cluster completes in any state. It may rightly refuse others, such as a `cas`, an `enqueue` or a transaction across shards. */
const UNCONDITIONAL = new Set(['read', 'write', 'append', 'add', 'increment', 'generate']);

/** How long a correct cluster may need to serve again, once it is left alone. */
const PATIENCE = {
  leastUs: usFromMs(300_000),
  /** A timeout that doubles may have grown as long as the run, and may expire several times. */
  runs: 4,
  /** For each operation that its client gave up: the cluster may still work on it. */
  givenUpUs: usFromMs(2000),
  /** For each other operation: a node that is behind must receive its effect, perhaps in a snapshot of tiny pieces. */
  answeredUs: usFromMs(500),
  mostForOperationsUs: usFromMs(6 * 3_600_000),
} as const;

/** Each new client waits twice as long for an answer as the one before, within these bounds. */
const TIMEOUT_MS = { first: 5000, last: 80_000 } as const;

const TRIES_OF_A_CLIENT = 20;
const MOST_REPEATED = 200;
const STATUS_INTERVAL_US = usFromMs(1000);

/** What the cluster did not do for the clients of a run. */
export class Unserved {
  /** The latest of each kind on each key, unless a later one succeeded. A transaction has no key. */
  private readonly latest = new Map<string, { readonly operation: Operation; readonly endUs: Micros }>();
  /** Time in which a correct cluster works off what these operations left behind. */
  backlogUs: Micros = 0;
  hadUpdates = false;

  constructor(private readonly operationTimeoutMs: number) {}

  observe(operation: Operation, { type }: Answer, invokedUs: Micros, endUs: Micros): void {
    this.hadUpdates ||= serviceOf(operation) === 'update';
    const isGivenUp =
      type === 'info' || (type === 'fail' && endUs - invokedUs >= usFromMs(this.operationTimeoutMs) / 2);
    this.backlogUs += isGivenUp ? PATIENCE.givenUpUs : PATIENCE.answeredUs;
    if (type === 'ok' ? this.latest.size === 0 : !(isGivenUp || UNCONDITIONAL.has(operation.f))) return;
    const name = `${operation.f} ${operation.key ?? JSON.stringify(operation.value)}`;
    if (type === 'ok' && invokedUs < (this.latest.get(name)?.endUs ?? 0)) return;
    this.latest.delete(name);
    if (type !== 'ok') this.latest.set(name, { operation, endUs });
  }

  operations(): Operation[] {
    return [...this.latest.values()].slice(-MOST_REPEATED).map(({ operation }) => operation);
  }

  unconditional(): Operation[] {
    return this.operations().filter(({ f }) => UNCONDITIONAL.has(f));
  }
}

interface Context {
  readonly system: System;
  readonly cluster: Cluster;
  readonly unserved: Unserved;
  /** Whether the run failed a check of its service. If not, the cluster is asked only for what it can never rightly refuse. */
  readonly wasSlow: boolean;
  /** A new one: that of the run has ended. */
  readonly workload: WorkloadRun;
  readonly catchUp: CatchUp | undefined;
  readonly operationTimeoutMs: number;
  readonly newClient: (timeoutMs: number) => Client;
}

/**
 * Tells a cluster that is stuck from one that is slow or overloaded. Without other load, one patient client repeats what the
 * cluster did not serve and asks for a new update, and nodes that are behind get as much time.
 *
 * This comes after the run's last event and is not recorded, so a seed has the same events with and without it.
 */
export function stuckOrSlow(context: Context): Promise<SecondLook> {
  return context.cluster.run(() => new Inquiry(context).run());
}

class Inquiry {
  private readonly startUs: Micros;
  private readonly patienceUs: Micros;
  /** By then, a correct cluster has worked off what the load left behind. */
  private readonly drainedUs: Micros;

  constructor(private readonly context: Context) {
    this.startUs = this.nowUs();
    this.patienceUs = Math.max(PATIENCE.leastUs, PATIENCE.runs * this.startUs);
    this.drainedUs = this.startUs + Math.min(PATIENCE.mostForOperationsUs, context.unserved.backlogUs);
  }

  async run(): Promise<SecondLook> {
    const { unserved, wasSlow, catchUp } = this.context;
    // New updates would hide that a node stays behind as long as there are none.
    const stuck = wasSlow
      ? ((catchUp?.leftBehind().length ? await this.whoStaysBehind() : undefined) ??
        (await this.whatStaysUnserved(unserved.operations())) ??
        (await this.whyNoUpdate()) ??
        (await this.whoStaysBehind()) ??
        (await this.whoStaysOutside()))
      : await this.whatStaysUnserved(unserved.unconditional());
    return { stuck, tookUs: this.nowUs() - this.startUs };
  }

  private async whatStaysUnserved(operations: readonly Operation[]): Promise<string | undefined> {
    for (const operation of operations) {
      const { f, key } = operation;
      const failure = await this.askUntil(
        () => operation,
        (_, { type }) => type === 'ok' || (type === 'fail' && !UNCONDITIONAL.has(f)),
      );
      if (failure) return `no ${f}${key === undefined ? '' : ` of ${key}`} succeeded ${failure}`;
    }
    return undefined;
  }

  /** A refusal looks like any other failure, so some update must succeed. */
  private async whyNoUpdate(): Promise<string | undefined> {
    const { unserved, workload } = this.context;
    if (!unserved.hadUpdates) return undefined;
    const failure = await this.askUntil(
      () => workload.next(),
      (operation, answer) => {
        workload.learn?.(operation, answer);
        return answer.type === 'ok' && serviceOf(operation) === 'update';
      },
    );
    return failure && `no update succeeded ${failure}`;
  }

  /** Invokes one operation after the other until one is served. If none is, says for how long it tried, and the last error. */
  private async askUntil(
    next: () => Operation,
    isServed: (operation: Operation, answer: Answer) => boolean,
  ): Promise<string | undefined> {
    const { cluster, newClient, operationTimeoutMs } = this.context;
    const sinceUs = this.nowUs();
    const untilUs = this.deadlineUs();
    let error = '';
    for (let wishedMs: number = TIMEOUT_MS.first; this.nowUs() < untilUs; wishedMs *= 2) {
      const timeoutMs = Math.max(operationTimeoutMs, Math.min(wishedMs, TIMEOUT_MS.last));
      // A client may learn from a failure which node to ask, so it gets several tries.
      const client = newClient(timeoutMs);
      try {
        for (let tries = 0; tries < TRIES_OF_A_CLIENT && this.nowUs() < untilUs; tries++) {
          const operation = next();
          const invokedUs = this.nowUs();
          const answer = await askInTime(client, operation, timeoutMs, cluster.clock);
          if (isServed(operation, answer)) return undefined;
          if (answer.type !== 'ok') error = ` (${answer.error})`;
          const isTimedOut = this.nowUs() - invokedUs >= usFromMs(timeoutMs) / 2;
          await sleep(cluster.clock, answer.type === 'ok' ? 10_000 : usFromMs(timeoutMs) / TRIES_OF_A_CLIENT);
          if (answer.type === 'info' || isTimedOut) break;
        }
      } finally {
        void closeClient(client);
      }
    }
    return `although a single client tried for ${formatDuration(this.nowUs() - sinceUs)}${error}`;
  }

  private async whoStaysBehind(): Promise<string | undefined> {
    const { cluster, catchUp } = this.context;
    if (!catchUp) return undefined;
    const sinceUs = this.nowUs();
    catchUp.waitUntil(this.deadlineUs());
    do {
      for (const each of await this.statuses()) catchUp.observe({ kind: 'status', timeUs: this.nowUs(), ...each });
      if (catchUp.isWaiting()) await sleep(cluster.clock, STATUS_INTERVAL_US);
    } while (catchUp.isWaiting());
    const [node] = catchUp.leftBehind();
    return node && `${node} did not catch up in another ${formatDuration(this.nowUs() - sinceUs)}`;
  }

  private async whoStaysOutside(): Promise<string | undefined> {
    const sinceUs = this.nowUs();
    for (const node of this.context.catchUp?.notAdded() ?? []) {
      if (await this.isLetIn(node)) continue;
      return `${node} was not added and made no progress in another ${formatDuration(this.nowUs() - sinceUs)}`;
    }
    return undefined;
  }

  /** Asks the leader again and again to add the node, until that is a member or has made progress. */
  private async isLetIn(node: NodeId): Promise<boolean> {
    const { system, cluster } = this.context;
    const { requests, address, clock } = cluster;
    const { commitIndex: before } = await cluster.status(node);
    for (const untilUs = this.deadlineUs(); this.nowUs() < untilUs; await sleep(clock, STATUS_INTERVAL_US)) {
      const { up, commitIndex } = await cluster.status(node);
      // A node that the harness has left down cannot show anything.
      if (!up || commitIndex !== before) return true;
      for (const leader of (await this.statuses()).filter(({ status }) => status.role === 'leader')) {
        await system.changeMembership?.(requests, leader.node, { change: 'add', node }, address);
        const reply = await system.changeMembership?.(requests, leader.node, { change: 'promote', node }, address);
        if (reply?.confirmed) return true;
      }
    }
    return false;
  }

  private statuses(): Promise<{ readonly node: NodeId; readonly status: NodeStatus }[]> {
    const { cluster } = this.context;
    return Promise.all(cluster.nodes.map(async (node) => ({ node, status: await cluster.status(node) })));
  }

  private deadlineUs(): Micros {
    return Math.max(this.nowUs(), this.drainedUs) + this.patienceUs;
  }

  private nowUs(): Micros {
    return this.context.cluster.clock.nowUs();
  }
}
