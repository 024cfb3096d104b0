import type { Anomaly, MarkedFinding } from '../core/contracts/checker.js';
import type { MarkReason } from '../core/contracts/marks.js';
import type { FaultEvent } from '../core/history/events.js';
import { Timeline } from '../core/history/timeline.js';
import type { NodeId } from '../core/kernel/ids.js';
import { getOrAdd } from '../core/kernel/maps.js';
import { type Micros, usFromMs } from '../core/kernel/units.js';
import { hasTrait } from '../core/ports/fault-kinds.js';

/**
 * A change of clock rate is recorded at most this long after it happens. Findings this close to the end of a trace are
 * unproven, because an interrupted run may lack the record of its last change.
 */
const PROBE_US = usFromMs(20);

/** Maximum number of findings that are kept. */
const KEPT = 1000;

/** A time span that these nodes measured with their own clocks. */
export interface MeasuredSpan {
  readonly nodes: readonly NodeId[];
  readonly fromUs: Micros;
  readonly toUs: Micros;
}

/**
 * Collects timers that seem to have fired early or late, in virtual time. A finding is excused if a fault paused the
 * node or changed its clock rate during that time. A fault is recorded only after a probe has confirmed it, which may
 * be after the finding, so findings are held until the trace ends.
 */
export class TimingFindings<Finding extends Pick<Anomaly, 'title' | 'story'>> {
  /** For each reason, the first finding and their number. */
  private readonly marks = new Map<MarkReason, { readonly first: Anomaly; times: number }>();
  private readonly timeline = new Timeline();
  private readonly held: { readonly span: MeasuredSpan; readonly finding: Finding }[] = [];

  afterFault(event: FaultEvent): void {
    if (!hasTrait(event.fault.kind, 'skews-timers')) return;
    // An older history does not tell when an injection began.
    this.timeline.observe({ beganUs: 0, ...event });
    for (const { span, finding } of this.held.splice(0)) this.add(span, () => finding);
  }

  add(span: MeasuredSpan, describe: () => Finding): void {
    if (this.isSkewed(span)) this.mark('timer-fault', span, describe);
    else if (this.held.length < KEPT) this.held.push({ span, finding: describe() });
  }

  /** Removes and returns the findings that no fault explains, in a trace that ends at `endUs`. */
  take(endUs: Micros): Finding[] {
    return this.held.splice(0).flatMap(({ span, finding }) => {
      if (span.toUs + PROBE_US <= endUs) return [finding];
      this.mark('unrecorded', span, () => finding);
      return [];
    });
  }

  /** Number of findings that a fault explains. */
  get excused(): number {
    return this.marks.get('timer-fault')?.times ?? 0;
  }

  get marked(): MarkedFinding[] {
    return [...this.marks].map(([reason, { first, times }]) => ({ ...first, reason, times }));
  }

  private mark(reason: MarkReason, span: MeasuredSpan, describe: () => Finding): void {
    getOrAdd(this.marks, reason, () => {
      const { title, story } = describe();
      return { first: { kind: 'early-or-late-timer', title, story, operations: [], ...span }, times: 0 };
    }).times++;
  }

  private isSkewed({ nodes, fromUs, toUs }: MeasuredSpan): boolean {
    return nodes.some((node) => this.timeline.had({ node, fromUs, toUs }));
  }
}
