import type { Anomaly } from '../../core/contracts/checker.js';
import type {
  CompletionEvent,
  InvokeEvent,
  Operation,
  ProcessId,
  RunEvent,
  StatusEvent,
} from '../../core/history/events.js';
import { isAside } from '../../core/history/events.js';
import { reportsLeading } from '../../core/history/leaders.js';
import { count } from '../../core/kernel/count.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { formatDuration, type Micros, showTime, usFromMs } from '../../core/kernel/units.js';
import type { HealthTracker } from './health.js';

export const READS_NEED_UPDATE = 'reads-need-update';

/** How long and how often a settled cluster must have left reads unserved. */
const LEAST = { us: usFromMs(3000), elections: 3, reads: 4 } as const;

/**
 * The longest time from the last unserved read to the update, from there to its answer, and from there to the served
 * read. It is short, so that a cluster hardly ever recovers within it by chance.
 */
export const PROMPT_ANSWER_US = usFromMs(300);

export interface BlockedReadsOptions {
  readonly nodes: readonly NodeId[];
  readonly electionUs: () => Micros;
}

/** A time in which the cluster was settled, nobody asked for an update, and no read succeeded. */
interface Wait {
  readonly fromUs: Micros;
  readonly leader: NodeId;
  readonly readers: Set<ProcessId>;
  reads: number;
  lastReadUs: Micros;
  /** The leader's latest answer, if a client has told it. */
  error?: string | undefined;
}

/**
 * Finds a healthy cluster that serves no read until somebody writes, such as a Raft whose new leader waits for an entry
 * of its own term (§8), and adds none. Under a steady load, the next update hides that.
 *
 * A cluster that is merely slow must not be blamed. So the nodes must be settled for the whole wait: all are up and in
 * one term, one of them leads, and no status changes. Then one update must succeed at once, and right after it a read.
 * A client that had asked in vain must be served too, or it may just have stayed with a follower. Only the start of the
 * recovery is judged, where the run asks the leader itself.
 */
export class BlockedReadsCheck {
  /** The latest read that succeeded. Only its repetitions count, because a client may fail on a key that nobody wrote. */
  read: Operation | undefined;
  /** Whether a read has succeeded that began after the latest fault event. */
  hasRead = true;
  anomaly: Anomaly | undefined;
  private readonly statuses = new Map<NodeId, StatusEvent['status']>();
  private readonly invoked = new Map<ProcessId, InvokeEvent>();
  private updates = 0;
  private servedUs: Micros = 0;
  /** How long the cluster had served nobody at the latest fault event. Its retries may have backed off as far. */
  private backoffUs: Micros = 0;
  /** Whether the recovery has begun with reads, and has had no update yet. */
  private isJudging = false;
  private wait: Wait | undefined;
  /** The update that has ended a wait which was long enough. */
  private proof: { readonly wait: Wait; readonly update: InvokeEvent; servedUs?: Micros; found?: Anomaly } | undefined;

  constructor(
    private readonly health: HealthTracker,
    private readonly options: BlockedReadsOptions,
  ) {}

  /** The leader, if the nodes are settled and no fault is in force. */
  get leader(): NodeId | undefined {
    const { health, statuses, options } = this;
    if (!health.isCalm || health.whyUnhealthy !== undefined || health.traitors.size > 0) return undefined;
    const [leader, rival] = options.nodes.filter((node) => reportsLeading(node, statuses.get(node) ?? { up: false }));
    if (leader === undefined || rival !== undefined) return undefined;
    const follows = (node: NodeId): boolean => {
      const { up, role, term, leader: named = leader } = statuses.get(node) ?? {};
      return up === true && role !== 'candidate' && named === leader && term === statuses.get(leader)?.term;
    };
    return options.nodes.every(follows) ? leader : undefined;
  }

  /** Whether reads have failed for so long that an update is to show the reason. */
  isDue(nowUs: Micros): boolean {
    const { wait, options, backoffUs } = this;
    const limitUs = Math.max(LEAST.us, LEAST.elections * options.electionUs(), backoffUs);
    return wait !== undefined && wait.reads >= LEAST.reads && nowUs - wait.fromUs >= limitUs;
  }

  observe(event: RunEvent): void {
    if (isAside(event)) return;
    switch (event.kind) {
      case 'phase':
        this.isJudging = event.phase === 'recovery' && !this.hasRead;
        if (event.phase === 'load') this.servedUs = event.timeUs;
        this.wait = undefined;
        break;
      case 'fault':
      case 'crash':
        this.hasRead = false;
        this.backoffUs = event.timeUs - this.servedUs;
        this.wait = undefined;
        break;
      case 'status':
        this.observeStatus(event);
        break;
      case 'invoke':
        this.observeInvocation(event);
        break;
      case 'ok':
      case 'fail':
      case 'info':
        this.observeCompletion(event);
        break;
      default:
        break;
    }
  }

  private observeStatus({ node, status }: StatusEvent): void {
    const before = this.statuses.get(node);
    this.statuses.set(node, status);
    const fields = ['up', 'role', 'leader', 'term', 'commitIndex', 'lastIndex'] as const;
    if (fields.some((field) => before?.[field] !== status[field])) this.wait = undefined;
  }

  private observeInvocation(event: InvokeEvent): void {
    const { wait } = this;
    const { f, key, process, timeUs } = event;
    this.invoked.set(process, event);
    if (f !== 'read') {
      const ends = wait && this.isJudging && this.isDue(timeUs) && timeUs - wait.lastReadUs <= PROMPT_ANSWER_US;
      this.isJudging = false;
      this.proof = ends ? { wait, update: event } : undefined;
      this.wait = undefined;
      this.updates++;
      return;
    }
    const leader = this.updates === 0 && this.read && this.read.key === key ? (wait?.leader ?? this.leader) : undefined;
    if (leader === undefined) return;
    this.wait ??= { fromUs: timeUs, leader, readers: new Set(), reads: 0, lastReadUs: timeUs };
    this.wait.readers.add(process);
    this.wait.reads++;
    this.wait.lastReadUs = timeUs;
  }

  private observeCompletion({ kind, process, timeUs, error, node }: CompletionEvent): void {
    const { proof } = this;
    const invoke = this.invoked.get(process);
    if (!invoke) return;
    this.invoked.delete(process);
    if (kind === 'ok') this.servedUs = timeUs;
    if (invoke.f !== 'read') {
      this.updates--;
      if (proof?.update === invoke && kind === 'ok' && timeUs - invoke.timeUs <= PROMPT_ANSWER_US)
        proof.servedUs = timeUs;
    } else if (kind === 'ok') {
      const { f, key, value } = invoke;
      this.read = { f, ...(key !== undefined && { key }), ...(value !== undefined && { value }) };
      this.hasRead ||= invoke.timeUs >= this.health.changedUs;
      this.wait = undefined;
      if (proof?.servedUs !== undefined && timeUs - proof.servedUs <= PROMPT_ANSWER_US)
        proof.found ??= anomalyOf(proof.wait, proof.update, invoke, timeUs);
      if (proof?.wait.readers.has(process)) this.anomaly ??= proof.found;
    } else if (this.wait && (node ?? this.wait.leader) === this.wait.leader) this.wait.error = error;
  }
}

function anomalyOf(wait: Wait, update: InvokeEvent, read: InvokeEvent, servedUs: Micros): Anomaly {
  const { fromUs, leader, reads, error } = wait;
  const toUs = update.timeUs;
  const ofKey = ({ key }: Operation): string => (key === undefined ? '' : ` of ${key}`);
  return {
    kind: READS_NEED_UPDATE,
    title: `a healthy cluster served no read for ${formatDuration(toUs - fromUs)}, until a client sent an update`,
    story: [
      `From ${showTime(fromUs)} on, no fault was active, ${leader} was the leader, and all nodes were in its term.`,
      `${showTime(fromUs)} to ${showTime(toUs)}: no client sent an update, and none of ${count(reads, 'read')}${ofKey(read)} succeeded${error ? ` (${error})` : ''}.`,
      `${showTime(toUs)}: process ${update.process} invoked one ${update.f}${ofKey(update)}, which succeeded at once.`,
      `${showTime(servedUs)}: the read${ofKey(read)} succeeded. A possible cause is that a new leader serves no reads until it has committed an update in its own term.`,
    ],
    operations: [update, read].map(({ process, timeUs }) => ({ process, invokeUs: timeUs })),
    nodes: [leader],
    fromUs,
    toUs,
    waited: { fromUs, toUs },
  };
}
