import type { StatusEvent } from '../../core/history/events.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { type Micros, usFromMs } from '../../core/kernel/units.js';
import type { HealthTracker } from './health.js';

/** Time between two requests for a node's status. */
const POLL_US = usFromMs(250);

/**
 * The share of the tolerated stall that a single message or fsync may take. It is below 1 because an election takes
 * several of them in a row.
 */
const SHARE = 1 / 3;

/**
 * Decides when bad service on a real machine can be blamed on the cluster, and not on the machine. That requires that
 * the nodes answered the harness in time, that the disk synced in time, and that no healed fault can still have an
 * effect.
 */
export class MachineLagJudge {
  /**
   * For each node: the time of its last healthy status, and whether its latest status was healthy (node up, disk synced
   * in time).
   */
  private readonly answers = new Map<NodeId, { readonly timeUs: Micros; readonly works: boolean }>();
  private readonly lateUs: Micros;
  private readonly silenceUs: Micros;

  constructor(
    private readonly health: HealthTracker,
    toleratedStallMs: number,
  ) {
    this.lateUs = usFromMs(SHARE * toleratedStallMs);
    this.silenceUs = Math.min(usFromMs(toleratedStallMs), POLL_US + this.lateUs);
  }

  /** False if a stall long enough to cause an election could go unnoticed between two status polls. */
  get seesStalls(): boolean {
    return this.silenceUs > POLL_US;
  }

  observeStatus({ node, timeUs, status, syncUs = Number.POSITIVE_INFINITY }: StatusEvent): void {
    const works = status.up && syncUs <= this.lateUs;
    this.answers.set(node, { works, timeUs: works ? timeUs : (this.answers.get(node)?.timeUs ?? 0) });
  }

  /** Whether neither a stall nor a recently healed fault can excuse bad service by these nodes now. */
  vouchesFor(nodes: readonly NodeId[], nowUs: Micros): boolean {
    return this.seesStalls && nowUs >= this.health.settledUs && this.stalledSince(nodes, nowUs) === undefined;
  }

  /**
   * The time since which one of these nodes, the disk or the harness may have been stalled. Undefined if all are
   * responsive.
   */
  stalledSince(nodes: readonly NodeId[], nowUs: Micros): Micros | undefined {
    const late = nodes
      .map((node) => this.answers.get(node) ?? { timeUs: 0, works: false })
      .filter(({ timeUs, works }) => !works || nowUs - timeUs > this.silenceUs);
    return late.length === 0 ? undefined : Math.min(...late.map(({ timeUs }) => timeUs));
  }
}
