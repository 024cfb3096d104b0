import type { Cluster } from '../../backends/cluster.js';
import { within } from '../../backends/within.js';
import type { StatusJudge } from '../../checkers/reported-status.js';
import type { System } from '../../core/contracts/system.js';
import type { DigestEvent } from '../../core/history/events.js';
import { digestsIn, type StateDigest } from '../../core/history/state-digests.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { usFromMs } from '../../core/kernel/units.js';
import { sleep } from '../../core/ports/clock.js';

const ANSWER_LIMIT_US = usFromMs(3000);

/** At rest, a follower is at most a heartbeat behind. */
const AT_REST = { tries: 5, pauseUs: usFromMs(250) } as const;

/** How often a run asks again because two statuses had different digests. */
const MOST_DISPUTES = 20;

interface ReplicasContext {
  readonly system: Pick<System, 'stateDigest' | 'lacksStatus'>;
  readonly cluster: Pick<Cluster, 'nodes' | 'clock' | 'requests' | 'address' | 'status'>;
  readonly judge: StatusJudge;
  /** Must pass the event to the judge. */
  readonly record: (event: DigestEvent) => void;
}

/** Asks the nodes for the digests of their states at one time, so that their indexes meet. */
export class Replicas {
  private disputes = 0;
  private comparisons = 0;
  /** The nodes that no audit has read since the latest heal. */
  private unread = new Set<NodeId>();

  constructor(private readonly context: ReplicasContext) {}

  afterHeal(): void {
    this.unread = new Set(this.context.cluster.nodes);
  }

  /**
   * Compares once an audit has read at every node after a heal, because they have then caught up. A schedule has those
   * reads, and so compares at the same time.
   */
  afterRead(node: NodeId): void {
    if (this.unread.delete(node) && this.unread.size === 0) void this.compare();
  }

  /** Whether the adapter gives digests. Without `status`, no check would compare them. */
  private get haveDigests(): boolean {
    const { system, judge } = this.context;
    return !system.lacksStatus && (system.stateDigest !== undefined || judge.hasDigests());
  }

  /** Call it after each status. If its digest differs from another, the nodes are asked again before a write can hide that. */
  afterStatus(): void {
    if (this.comparisons > 0 || !this.context.judge.takeDispute() || ++this.disputes > MOST_DISPUTES) return;
    void this.compare();
  }

  /** Asks all nodes, and does nothing if the adapter gives no digests. Returns whether their indexes have met. */
  private async compare(): Promise<boolean> {
    if (!this.haveDigests) return true;
    const { cluster, system, judge } = this.context;
    this.comparisons++;
    let answers = await this.ask(cluster.nodes);
    // A node that has skipped an entry may count differently for ever, so the others must go back to its index.
    const canGoBack = system.stateDigest && answers.every((own) => own.length <= 1) && !haveMet(answers);
    const index = canGoBack ? Math.min(...answers.flat().map((each) => each.index)) : undefined;
    if (index !== undefined) answers = await this.ask(cluster.nodes, index);
    if (judge.takeDispute()) await this.ask(cluster.nodes, index);
    judge.takeDispute();
    this.comparisons--;
    return haveMet(answers);
  }

  /** Compares a cluster without load, and waits a little for nodes that are behind. */
  async compareAtRest(): Promise<void> {
    for (let tries = 1; !(await this.compare()) && tries < AT_REST.tries; tries++)
      await sleep(this.context.cluster.clock, AT_REST.pauseUs);
  }

  private ask(nodes: readonly NodeId[], index?: number): Promise<StateDigest[][]> {
    const { cluster, record } = this.context;
    return Promise.all(
      nodes.map(async (node) => {
        // What a user's adapter throws is reported as a warning of its own.
        const answer = this.digestOf(node, index).catch(() => undefined);
        const applied = digestsIn(await within(cluster.clock, ANSWER_LIMIT_US, answer, () => undefined));
        record({ kind: 'digest', timeUs: cluster.clock.nowUs(), node, applied });
        return applied;
      }),
    );
  }

  private async digestOf(node: NodeId, index: number | undefined): Promise<unknown> {
    const { system, cluster } = this.context;
    if (system.stateDigest) return system.stateDigest(cluster.requests, node, index, cluster.address);
    return (await cluster.status(node)).applied;
  }
}

/** Whether each digest has the index of the other nodes' digests of its scope, or of one of them. */
function haveMet(answers: readonly (readonly StateDigest[])[]): boolean {
  return answers.every((own) =>
    own.every(({ scope }) => {
      const lists = answers
        .map((each) => each.filter((given) => given.scope === scope))
        .filter((each) => each.length > 0);
      return own.some(({ index }) => lists.every((list) => list.some((given) => given.index === index)));
    }),
  );
}
