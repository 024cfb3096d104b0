import { type Anomaly, type CheckResult, NOT_TESTED, notJudged } from '../../core/contracts/checker.js';
import type { NodeStatus, RunEvent, StatusEvent } from '../../core/history/events.js';
import { digestsIn } from '../../core/history/state-digests.js';
import { count, enumerated } from '../../core/kernel/count.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { formatDuration, type Micros, showTime } from '../../core/kernel/units.js';
import { CATCH_UP_CHECK } from './catch-up.js';
import { type HealthTracker, LONGEST_AFTERMATH_US } from './health.js';
import { indexReachedByHalf, LEFT_BEHIND_RULE } from './lag-under-load.js';
import { SNAPSHOT_US_PER_ENTRY } from './membership-changes.js';

/**
 * How far the others must get while a node stands still. A correct replica may learn what it has missed only at the next
 * checkpoint, which comes every 128 requests in PBFT, and every 1,024 in BFT-SMaRt.
 */
export const FAR = {
  operations: 1200,
  /** For a cluster that is too slow to get that far before Assay stops waiting. */
  leastOperations: 200,
  /** An index that rose less often may be that of a rare snapshot, which each node takes at its own time. */
  rises: 10,
} as const;

/** The limit is at least so many times the election time, and the longest standstill that any node has overcome. */
const TIMES = { election: 20, standstill: 4 } as const;

/** A node that has not reported its index for this long is not known to stand still. */
const UNSEEN_US = 10_000_000;

/** How far the cluster has come. */
interface Progress {
  /** The highest index that half of the nodes have reached. */
  readonly index: number;
  readonly rises: number;
  readonly operations: number;
}

interface Replica {
  readonly index: number;
  readonly lastIndex: number;
  readonly answeredUs: Micros;
  /** Present while it is behind, and neither it nor a fault has changed. */
  halt: (Progress & { readonly sinceUs: Micros }) | undefined;
}

/** A node that is behind and stands still. */
export interface Stall {
  readonly node: NodeId;
  readonly index: number;
  readonly sinceUs: Micros;
  readonly untilUs: Micros;
  readonly limitUs: Micros;
  readonly isOverdue: boolean;
  /** How many operations the others have got ahead meanwhile. */
  readonly distance: number;
  readonly rises: number;
}

export interface FarBehindOptions {
  readonly nodes: readonly NodeId[];
  readonly witnesses: readonly NodeId[];
  /** The least limit. */
  readonly patienceUs: Micros;
  readonly electionUs: () => Micros;
  /** Whether to compare the commit indexes of nodes that report no applied index. */
  readonly comparesCommits: () => boolean;
  /** Whether even a correct cluster may be unhealthy now. */
  readonly isExcused: () => boolean;
}

/**
 * The part of `catch-up` that needs no promise, no leader and no commit index: it finds a healthy node that stands still
 * while the others go far ahead. Its limits are much wider than promised ones, and grow with what the run has measured.
 */
export class FarBehindChecker {
  /** Provisional during the load, because a fault is recorded only after its probe. */
  violation: Anomaly | undefined;
  private suspicion: string | undefined;
  private readonly replicas = new Map<NodeId, Replica>();
  /** The nodes that have ever reported an applied index above 0. */
  private readonly haveApplied = new Set<NodeId>();
  private readonly progress = { index: 0, rises: 0, operations: 0 };
  private usesApplied = false;
  private longestHaltUs: Micros = 0;
  /** The index that half of the nodes had at the final reads. */
  private goal = 0;

  constructor(
    private readonly health: HealthTracker,
    private readonly options: FarBehindOptions,
  ) {}

  observe(event: RunEvent): void {
    if (event.kind === 'status') this.observeStatus(event);
    else if (event.kind === 'ok') this.countOperation();
    else if (event.kind === 'phase' && event.phase === 'final') this.goal = this.progress.index;
    else if (event.kind === 'fault') {
      if ((this.violation?.toUs ?? 0) > (event.beganUs ?? 0)) this.violation = undefined;
      for (const replica of this.replicas.values()) replica.halt = undefined;
    }
  }

  countOperation(): void {
    this.progress.operations++;
  }

  /** How often half of the nodes were seen to advance. */
  get rises(): number {
    return this.progress.rises;
  }

  /** The nodes that lack what half of the nodes had at the final reads, as long as waiting can bring a verdict. */
  awaited(nowUs: Micros): Stall[] {
    if (this.violation || !this.applies) return [];
    return this.laggards()
      .flatMap((node) => this.stallOf(node) ?? [])
      .filter(({ untilUs }) => nowUs - untilUs < UNSEEN_US);
  }

  /** Judges the awaited nodes by how far the others have got, because Assay will wait no longer. */
  giveUp(nowUs: Micros): void {
    const stall = this.awaited(nowUs).find(({ rises }) => rises >= FAR.rises);
    if (stall?.isOverdue && stall.distance >= FAR.leastOperations) this.violation = this.anomalyOf(stall);
    else if (stall) this.suspicion = this.anomalyOf(stall).title;
  }

  /**
   * The result of `catch-up`. Undefined if the nodes report no index, and there is no other.
   *
   * @param other the result of the rules with narrower limits
   * @param whyNotAwaited why the run has not waited for the nodes, if so
   */
  complete(other: CheckResult | undefined, whyNotAwaited: string | undefined): CheckResult | undefined {
    if (!this.applies || other?.verdict === 'invalid') return other;
    const { violation, suspicion, goal } = this;
    const base = { checker: CATCH_UP_CHECK, verdict: 'valid', anomalies: [], facts: {} } as const;
    if (violation) return { ...base, verdict: 'invalid', summary: `${violation.title}.`, anomalies: [violation] };
    if (suspicion && other?.caveat !== 'warning')
      return { ...base, caveat: 'warning', summary: `Suspicious: ${suspicion}. That is too little for a violation.` };
    if (other && !(NOT_TESTED in other.facts)) return other;
    const why = whyNotAwaited ?? this.whyNotJudged();
    if (why !== undefined) return notJudged(CATCH_UP_CHECK, why);
    const honest = this.options.nodes.some((node) => !this.isCorrect(node)) ? 'honest ' : '';
    const spared = this.options.nodes.filter((node) => this.isCorrect(node) && !this.isCompared(node));
    const but = spared.length > 0 ? `, except ${enumerated(spared)}, which reported no replica` : '';
    const summary = `In the end, every ${honest}node reached ${this.indexName} ${goal}${but}.`;
    const empty = spared.filter((node) => this.replicas.has(node));
    if (empty.length === 0) return { ...base, summary };
    const advice = `If ${enumerated(empty)} should apply nothing, let \`status\` return \`holdsNoReplica\`.`;
    return { ...base, caveat: 'warning', summary: `${summary} ${advice}` };
  }

  private get applies(): boolean {
    return this.replicas.size > 1 && (this.usesApplied || this.options.comparesCommits());
  }

  private get indexName(): string {
    return this.usesApplied ? 'applied index' : 'commit index';
  }

  private whyNotJudged(): string | undefined {
    if (!this.isJudging(Number.POSITIVE_INFINITY)) return 'more nodes were faulty than the system tolerates';
    if (this.goal === 0) return `half of the nodes reported ${this.indexName} 0 when the final reads began`;
    const behind = this.laggards();
    return behind.length > 0
      ? `${enumerated(behind)} had not reached ${this.indexName} ${this.goal}, but the others did not go far ahead`
      : undefined;
  }

  /** A traitor may keep an honest node in the dark. */
  private isJudging(nowUs: Micros): boolean {
    const { health, options } = this;
    if (!health.isCalm || health.isBetrayed || nowUs < health.tcp.untilUs || options.isExcused()) return false;
    return options.nodes.filter((node) => !this.isCorrect(node)).length <= health.toleratedAmong(options.nodes.length);
  }

  /** A node without a disk must recover in a healthy cluster. Only a Byzantine system may give it up. */
  private isCorrect(node: NodeId): boolean {
    const { traitors, forgetful, promise } = this.health;
    return !traitors.has(node) && !(promise && forgetful.has(node));
  }

  /** A node that has never applied anything may be a witness, unless the system is Byzantine. */
  private isCompared(node: NodeId): boolean {
    const index = this.replicas.get(node)?.index;
    const mayBeWitness = this.usesApplied && !this.haveApplied.has(node) && !this.health.promise;
    return index !== undefined && !mayBeWitness && this.isCorrect(node);
  }

  private laggards(): NodeId[] {
    return [...this.replicas].flatMap(([node, { index }]) => (index < this.goal && this.isCompared(node) ? node : []));
  }

  /** The applied index also shows a node that commits entries and never executes them. */
  private indexIn({ applied, commitIndex }: NodeStatus): number | undefined {
    const indexes = digestsIn(applied).flatMap(({ index, scope }) => (scope === undefined ? index : []));
    if (indexes.length === 0) return this.usesApplied ? undefined : commitIndex;
    if (!this.usesApplied) {
      this.usesApplied = true;
      this.replicas.clear();
      this.progress.index = 0;
    }
    return Math.max(...indexes);
  }

  private observeStatus({ node, status, timeUs }: StatusEvent): void {
    const { replicas, progress } = this;
    if (status.holdsNoReplica || this.options.witnesses.includes(node)) return void replicas.delete(node);
    const index = this.isCorrect(node) ? this.indexIn(status) : undefined;
    if (index === undefined) return;
    if (this.usesApplied && index > 0) this.haveApplied.add(node);
    const { lastIndex = 0 } = status;
    const before = replicas.get(node);
    const replica: Replica = { index, lastIndex, answeredUs: timeUs, halt: before?.halt };
    replicas.set(node, replica);
    if (index !== before?.index) this.observeAdvance();
    if (before?.halt) {
      // A node may learn of no commit until it has fetched the entries that it lacks.
      const isFetching = !this.usesApplied && lastIndex > before.lastIndex && before.lastIndex < before.halt.index;
      if (index > before.index) this.longestHaltUs = Math.max(this.longestHaltUs, timeUs - before.halt.sinceUs);
      if (index > before.index || isFetching) replica.halt = undefined;
    }
    if (index >= progress.index || !this.isCompared(node) || !this.isJudging(timeUs)) replica.halt = undefined;
    else if (!replica.halt) replica.halt = { ...progress, sinceUs: timeUs };
    else if (!this.violation) {
      const stall = this.stallOf(node);
      if (stall?.isOverdue && stall.distance >= FAR.operations && stall.rises >= FAR.rises && this.applies)
        this.violation = this.anomalyOf(stall);
    }
  }

  private observeAdvance(): void {
    const indexes = [...this.replicas].flatMap(([node, { index }]) =>
      this.isCorrect(node) ? { commitIndex: index } : [],
    );
    const index = indexReachedByHalf(indexes) ?? 0;
    if (index > this.progress.index) Object.assign(this.progress, { index, rises: this.progress.rises + 1 });
  }

  private stallOf(node: NodeId): Stall | undefined {
    const { progress, options } = this;
    const { halt, index = 0, answeredUs: untilUs = 0 } = this.replicas.get(node) ?? {};
    if (!halt) return undefined;
    const { sinceUs } = halt;
    const limitUs = Math.max(
      LONGEST_AFTERMATH_US,
      options.patienceUs,
      // Its peers may have been backing off ever since the run began.
      sinceUs,
      TIMES.election * options.electionUs(),
      TIMES.standstill * this.longestHaltUs,
      SNAPSHOT_US_PER_ENTRY * Math.min(halt.index, halt.operations),
    );
    const isOverdue = this.health.usableUs(sinceUs, untilUs) > limitUs;
    // An index may count batches, empty blocks or bytes.
    const distance = Math.min(progress.operations - halt.operations, progress.index - halt.index);
    return { node, index, sinceUs, untilUs, limitUs, isOverdue, distance, rises: progress.rises - halt.rises };
  }

  private anomalyOf({ node, index, sinceUs, untilUs, limitUs, distance }: Stall): Anomaly {
    const lasted = formatDuration(untilUs - sinceUs);
    return {
      kind: LEFT_BEHIND_RULE,
      title: `${node} stayed at ${this.indexName} ${index} for ${lasted}, although no fault was active, and other nodes reached ${this.progress.index}`,
      story: [
        `${showTime(sinceUs)}: ${node} was behind half of the nodes. From then on, no fault was active.`,
        `${showTime(untilUs)}: ${node} had made no progress for ${lasted}, while the others served at least ${count(distance, 'operation')}. The limit is ${formatDuration(limitUs)}, which Assay derived from this run.`,
      ],
      operations: [],
      nodes: [node],
      fromUs: untilUs,
      toUs: untilUs,
      waited: { fromUs: sinceUs, toUs: untilUs },
    };
  }
}
