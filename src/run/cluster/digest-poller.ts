import type { Cluster } from '../../backends/cluster.js';
import { withTimeLimit } from '../../backends/time-limit.js';
import type { StatusJudge } from '../../checkers/nodes/status/reported-status.js';
import type { System } from '../../core/contracts/system.js';
import type { DigestEvent, FaultEvent } from '../../core/history/events.js';
import { digestsIn, type StateDigest } from '../../core/history/state-digests.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { type Micros, usFromMs } from '../../core/kernel/units.js';
import { sleep } from '../../core/ports/clock.js';
import type { Testbed } from './testbed.js';

const ANSWER_LIMIT_US = usFromMs(3000);

/** At rest, a follower is at most a heartbeat behind. */
const AT_REST = { tries: 5, pauseUs: usFromMs(250) } as const;

/** How often a run asks again because two statuses had different digests. */
const MOST_DISPUTES = 20;

/**
 * Twins split the honest nodes soon after the sides change, and a state transfer may repair that. So the time between two
 * samples is `share` of the time since the last fault event, and at most `longestUs`.
 */
const UNDER_TWINS = { share: 0.2, longestUs: usFromMs(1000) } as const;

/** How many repeated answers are remembered. */
const MOST_CONFIRMED = 256;

interface ReplicasContext {
  readonly system: Pick<System, 'stateDigest' | 'lacksStatus'>;
  readonly cluster: Pick<Cluster, 'nodes' | 'clock' | 'requests' | 'address' | 'status'>;
  readonly judge: StatusJudge;
  /** The nodes that have had a twin or amnesia so far. They are not asked. */
  readonly traitors: ReadonlySet<NodeId>;
  /** Must pass the event to the judge. */
  readonly record: (event: DigestEvent) => void;
}

/** Asks the nodes for the digests of their states at one time, so that their indexes meet. */
export class DigestPoller {
  private disputes = 0;
  private comparisons = 0;
  /** The nodes that no audit has read since the latest heal. */
  private unread = new Set<NodeId>();
  /** The ids of the twin faults in force. */
  private readonly twins = new Set<number>();
  /** The nodes that a sample waits for. */
  private readonly sampling = new Set<NodeId>();
  /** The answer that each node has last repeated. */
  private readonly repeated = new Map<NodeId, string>();
  /** The answers that some node has given twice in a row, or is being asked to. */
  private readonly confirmed = new Set<string>();
  /** The requests of {@link confirm} that are under way. */
  private readonly confirming = new Map<NodeId, Promise<void>>();
  /** How many requests are under way to each node. */
  private readonly asked = new Map<NodeId, number>();
  private changedUs: Micros = 0;
  private sampledUs: Micros = 0;
  private isWatching = false;

  constructor(private readonly context: ReplicasContext) {}

  afterFault({ id, phase, fault, timeUs }: FaultEvent): void {
    if (phase === 'heal') this.unread = new Set(this.honest);
    if (this.context.traitors.size === 0 || !this.haveDigests) return;
    const hadTwins = this.twins.size > 0;
    if (phase === 'heal') this.twins.delete(id);
    else if (fault.kind === 'byzantine' && fault.behaviour === 'twin') this.twins.add(id);
    this.changedUs = timeUs;
    if (hadTwins) this.sample();
    if (!this.isWatching) void this.watchTwins();
  }

  /** Call it when an operation has succeeded, so that some nodes have reached a new index. */
  afterSuccess(): void {
    if (this.twins.size === 0) return;
    const nowUs = this.context.cluster.clock.nowUs();
    if (nowUs - this.sampledUs >= UNDER_TWINS.share * (nowUs - this.changedUs)) this.sample();
  }

  stop(): void {
    this.twins.clear();
  }

  /** Nodes may also differ while no client is served. */
  private async watchTwins(): Promise<void> {
    const { cluster, system } = this.context;
    this.isWatching = true;
    while (this.twins.size > 0) {
      await sleep(cluster.clock, UNDER_TWINS.longestUs);
      if (this.twins.size > 0) await (system.stateDigest && this.comparisons === 0 ? this.compare() : this.sample());
    }
    this.isWatching = false;
  }

  /**
   * Asks each honest node by itself. The sides reach an index at different times, and only a repeated digest is proof. So
   * a node that gives just its latest digest is asked again at once.
   */
  private sample(): void {
    this.sampledUs = this.context.cluster.clock.nowUs();
    const sampleOf = async (node: NodeId) => {
      this.sampling.add(node);
      const [own = []] = await this.ask([node]);
      const isNew = own.length === 1 && JSON.stringify(own) !== this.repeated.get(node);
      if (isNew) this.repeated.set(node, JSON.stringify(own));
      if (isNew) await this.ask([node]);
      this.sampling.delete(node);
      this.afterStatus();
    };
    for (const node of this.honest) if (!this.sampling.has(node)) void sampleOf(node);
  }

  private get honest(): readonly NodeId[] {
    const { cluster, traitors } = this.context;
    return cluster.nodes.filter((node) => !traitors.has(node));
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

  /**
   * Asks a node again at once, if its status has a digest that no node has repeated. By the time that another node
   * contradicts the digest, this one may have passed the index, or a snapshot may have replaced its state.
   *
   * @returns the request, if one was made. The node must get no other meanwhile: two requests that overlap may both read
   * the index before a write, and the digest after it.
   */
  confirm(node: NodeId, applied: unknown): Promise<void> | undefined {
    const { confirmed, confirming } = this;
    const digests = digestsIn(applied);
    const answer = JSON.stringify(digests);
    if (digests.length === 0 || confirmed.has(answer) || this.asked.get(node) || !this.honest.includes(node))
      return undefined;
    if (confirmed.add(answer).size > MOST_CONFIRMED) confirmed.delete(confirmed.values().next().value as string);
    const request = this.ask([node]).then(([again]) => {
      if (JSON.stringify(again) !== answer) confirmed.delete(answer);
      confirming.delete(node);
      this.afterStatus();
    });
    confirming.set(node, request);
    return request;
  }

  /** Call it after each status. If its digest differs from another, the nodes are asked again before a write can hide that. */
  afterStatus(): void {
    if (this.comparisons > 0 || !this.context.judge.takeDispute() || ++this.disputes > MOST_DISPUTES) return;
    void this.compare();
  }

  /** Asks all honest nodes, and does nothing if the adapter gives no digests. Returns whether their indexes have met. */
  private async compare(): Promise<boolean> {
    if (!this.haveDigests) return true;
    const { judge } = this.context;
    const nodes = this.honest;
    this.comparisons++;
    let answers = await this.ask(nodes);
    for (const index of this.indexesToMeetAt(answers)) {
      if (index !== undefined) answers = await this.ask(nodes, index);
      if (judge.takeDispute()) await this.ask(nodes, index);
    }
    judge.takeDispute();
    this.comparisons--;
    return haveMet(answers);
  }

  /** The indexes to which the nodes are asked to go back. Undefined stands for the answers that they have given. */
  private indexesToMeetAt(answers: readonly (readonly StateDigest[])[]): (number | undefined)[] {
    const { system, traitors } = this.context;
    if (!system.stateDigest || haveMet(answers)) return [undefined];
    // A node that has skipped an entry may count differently for ever, so the others must go back to its index.
    if (traitors.size === 0)
      return [
        answers.every((own) => own.length <= 1) ? Math.min(...answers.flat().map(({ index }) => index)) : undefined,
      ];
    // The last node may have stopped before the others split, so go back to where each has stopped.
    const ends = answers.filter((own) => own.length > 0).map((own) => Math.max(...own.map(({ index }) => index)));
    const shared = ends.sort((left, right) => right - left).slice(1);
    return [undefined, ...new Set(shared.filter((index) => index > 0))];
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
        this.asked.set(node, (this.asked.get(node) ?? 0) + 1);
        if (this.confirming.has(node)) await this.confirming.get(node);
        // What a user's adapter throws is reported as a warning of its own.
        const answer = this.digestOf(node, index).catch(() => undefined);
        const applied = digestsIn(await withTimeLimit(cluster.clock, ANSWER_LIMIT_US, answer, () => undefined));
        this.asked.set(node, (this.asked.get(node) ?? 1) - 1);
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

export function digestPollerOf({ run, cluster }: Testbed, record: (event: DigestEvent) => void): DigestPoller {
  const { status, health } = run.liveness;
  return new DigestPoller({ system: run.plan.system, cluster, judge: status, traitors: health.copied, record });
}
