import type { FaultEvent } from '../core/history/events.js';
import type { NodeId } from '../core/kernel/ids.js';
import { type Micros, usFromMs } from '../core/kernel/units.js';
import type { FaultKind } from '../core/ports/faults.js';

/**
 * Faults after which a node's timers no longer match the run's time. An upgrade counts, because it may change the
 * node's timeouts.
 */
const SPOILS_TIMERS: ReadonlySet<FaultKind> = new Set(['pause', 'clock-rate', 'upgrade']);

/**
 * A change of clock rate is recorded at most this long after it happens. Findings this close to the end of a trace are
 * dropped, because an interrupted run may lack the record of its last change.
 */
const PROBE_US = usFromMs(20);

/** Maximum number of findings that are kept. */
const KEPT = 1000;

/** A time span that these nodes measured with their own clocks. */
export interface Span {
  readonly nodes: readonly NodeId[];
  readonly fromUs: Micros;
  readonly toUs: Micros;
}

interface Disturbance {
  readonly nodes: readonly NodeId[];
  readonly fromUs: Micros;
  toUs: Micros;
}

/**
 * Collects timers that seem to have fired early or late, in virtual time. A finding is dropped if a fault paused the
 * node or changed its clock rate during that time. A fault is recorded only after a probe has confirmed it, which may
 * be after the finding, so findings are held until the trace ends.
 */
export class TimingFindings<Finding> {
  /** Number of findings that a fault explains. */
  excused = 0;
  private readonly disturbances = new Map<number, Disturbance>();
  private held: { readonly span: Span; readonly finding: Finding }[] = [];

  afterFault({ id, phase, fault, timeUs, beganUs = 0 }: FaultEvent): void {
    if (!SPOILS_TIMERS.has(fault.kind) || !('nodes' in fault)) return;
    const disturbance = this.disturbances.get(id) ?? { nodes: fault.nodes, fromUs: beganUs, toUs: Infinity };
    if (phase === 'heal') disturbance.toUs = timeUs;
    this.disturbances.set(id, disturbance);
    const left = this.held.filter(({ span }) => !overlaps(disturbance, span));
    this.excused += this.held.length - left.length;
    this.held = left;
  }

  add(span: Span, describe: () => Finding): void {
    for (const disturbance of this.disturbances.values()) {
      if (!overlaps(disturbance, span)) continue;
      this.excused++;
      return;
    }
    if (this.held.length < KEPT) this.held.push({ span, finding: describe() });
  }

  /** Removes and returns the findings that no fault explains, in a trace that ends at `endUs`. */
  take(endUs: Micros): Finding[] {
    return this.held.splice(0).flatMap(({ span, finding }) => (span.toUs + PROBE_US <= endUs ? [finding] : []));
  }
}

function overlaps({ nodes, fromUs, toUs }: Disturbance, span: Span): boolean {
  return fromUs <= span.toUs && span.fromUs <= toUs && span.nodes.some((node) => nodes.includes(node));
}
