import { UNCONDITIONAL_OPERATIONS } from '../../../checkers/liveness/rest/unserved.js';
import type { CompletionEvent, ProcessId, RunEvent } from '../../../core/history/events.js';
import { reportsLeading } from '../../../core/history/leaders.js';
import { onlyReads } from '../../../core/history/only-reads.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import { type Micros, msFromUs } from '../../../core/kernel/units.js';
import type { Fault } from '../../../core/ports/faults.js';
import type { Calibration } from '../../../results/store/calibration.js';
import { countEpisodes } from '../../../results/store/run-record.js';
import type { RunRequest } from '../run-request.js';
import type { RunObserver } from './observer.js';

/**
 * Successes this soon after the first one do not count toward the rate, because connections are still being opened and
 * code compiled.
 */
const WARM_UP_US = 500_000;

/** Fewer refusals may come from a follower that has not yet heard of the first leader. */
const LEAST_REFUSALS = 3;

/** Measures how fast the nodes are, in a run that cuts off one leader after the other. It may also restart a node. */
export class TimingMeter {
  private readonly invokedUs = new Map<ProcessId, Micros>();
  private readonly answersUs: Micros[] = [];
  private readonly outagesUs: Micros[] = [];
  private loadUs: Micros | undefined;
  private firstSuccessUs: Micros | undefined;
  /** When the latest cut began. Reset once an update succeeds or the cut is healed. */
  private outageFromUs: Micros | undefined;
  private calmFromUs: Micros = 0;
  private hadCut = false;
  /** The node that the latest cut isolated. Its acknowledgements do not prove that there is a new leader. */
  private cutOff: NodeId | undefined;
  /**
   * Whether another node has reported itself as leader since the cut. Clients that the old leader still serves may
   * never contact the new one.
   */
  private hasSuccessor = false;
  private startUs: Micros | undefined;
  private restartUs: Micros | undefined;
  /** The times of successful operations before the first fault, and the start of that fault. */
  private readonly calm: { readonly successesUs: Micros[]; untilUs?: Micros } = { successesUs: [] };
  /** Between the first success and the first fault: the nodes that served, and the number of reads and writes that failed. */
  private readonly service = { nodes: new Set<NodeId | undefined>(), refusals: 0 };

  readonly onEvent = (event: RunEvent): void => {
    const { timeUs } = event;
    if (event.kind === 'fault' || (event.kind === 'phase' && event.phase === 'heal')) {
      this.calm.untilUs ??= (event.kind === 'fault' ? event.beganUs : undefined) ?? timeUs;
    }
    if (event.kind === 'phase' && event.phase === 'setup') this.startUs = timeUs;
    else if (event.kind === 'phase' && event.phase === 'load') this.loadUs = timeUs;
    else if (event.kind === 'status')
      this.hasSuccessor ||= reportsLeading(event.node, event.status) && event.node !== this.cutOff;
    else if (event.kind === 'invoke') this.invokedUs.set(event.process, timeUs);
    else if (event.kind === 'ok') this.succeeded(this.invokedUs.get(event.process) ?? timeUs, event);
    else if (event.kind === 'fail') {
      if (this.calm.untilUs === undefined && this.service.nodes.size > 0 && UNCONDITIONAL_OPERATIONS.has(event.f))
        this.service.refusals++;
    } else if (event.kind === 'fault' && event.fault.kind === 'kill') {
      if (event.phase === 'heal') this.restartUs = timeUs - (event.beganUs ?? timeUs);
      this.calmFromUs = event.phase === 'heal' ? timeUs : Number.POSITIVE_INFINITY;
    } else if (event.kind === 'fault' && event.phase === 'inject') {
      this.hadCut = true;
      this.cutOff = isolatedBy(event.fault);
      this.hasSuccessor = false;
      // Time the outage only if a client has been served before. Until then, the cut may have hit a candidate and not a
      // leader.
      if (this.firstSuccessUs !== undefined) this.outageFromUs = event.beganUs ?? timeUs;
      this.calmFromUs = Number.POSITIVE_INFINITY;
    } else if (event.kind === 'fault') {
      // The cut is healed. If no update succeeded during it, its length is a lower bound on the election time. Record
      // that bound only if it exceeds all elections so far, because the end of the run may have shortened the cut.
      const lastedUs = timeUs - (this.outageFromUs ?? timeUs);
      if (lastedUs > Math.max(this.firstSuccessUs ?? 0, ...this.outagesUs)) this.outagesUs.push(lastedUs);
      this.outageFromUs = undefined;
      this.calmFromUs = timeUs;
    }
  };

  /** Figures that the run did not measure are absent. */
  calibration(): Calibration {
    const { successesUs, untilUs = 0 } = this.calm;
    const fromUs = (successesUs[0] ?? untilUs) + WARM_UP_US;
    const successes = successesUs.filter((timeUs) => timeUs >= fromUs && timeUs < untilUs).length;
    return {
      ...(this.startUs !== undefined && { startMs: Math.round(msFromUs(this.startUs)) }),
      ...(this.restartUs !== undefined && { restartMs: Math.round(msFromUs(this.restartUs)) }),
      ...(this.firstSuccessUs !== undefined && this.ofService(this.firstSuccessUs)),
      ...(untilUs > fromUs && { rate: Math.round((1e6 * successes) / (untilUs - fromUs)) }),
    };
  }

  private ofService(firstSuccessUs: Micros): Calibration {
    // Use the median outage. Of two outages take the shorter, because a busy machine or a split vote can only add time.
    // The election at startup is only a fallback, because many nodes begin it without waiting for a timeout.
    const electionUs = quantile(this.outagesUs, 0.49) ?? firstSuccessUs;
    return {
      ...(this.hadCut ? { electionMs: Math.round(msFromUs(electionUs)) } : { leaderless: true }),
      answerMs: Math.round(msFromUs(quantile(this.answersUs, 0.8) ?? 0)),
      ...(this.service.nodes.size === 1 && this.service.refusals >= LEAST_REFUSALS && { followersRefuse: true }),
    };
  }

  private succeeded(invokedUs: Micros, event: CompletionEvent): void {
    const { timeUs, node } = event;
    if (this.calm.untilUs === undefined) {
      this.calm.successesUs.push(timeUs);
      this.service.nodes.add(node);
    }
    if (invokedUs >= this.calmFromUs && this.firstSuccessUs !== undefined) this.answersUs.push(timeUs - invokedUs);
    this.firstSuccessUs ??= timeUs - (this.loadUs ?? 0);
    // Only an update that was invoked after the cut ends the outage. Nodes may answer reads without a leader.
    if (this.outageFromUs === undefined || invokedUs < this.outageFromUs || onlyReads(event) || event.isAside) return;
    if (node !== undefined && node === this.cutOff && !this.hasSuccessor) return;
    this.outagesUs.push(timeUs - this.outageFromUs);
    this.outageFromUs = undefined;
  }
}

/** Operations a second: more than most servers can handle from ten clients. */
export const FULL_RATE = 5000;

/** How many faults of a run with episodes are measured. They are the same in every hunt. */
export const MEASURED_FAULT_COUNT = 2;

/** Measures the pace of any kind of cluster. The kinds differ only in the run that they give it. */
export function calibrationObserver({ options }: Pick<RunRequest, 'options'>): RunObserver {
  const meter = new TimingMeter();
  const hasEpisodes = countEpisodes(options) > 0;
  let healed = 0;
  let hasLeader = false;
  return {
    onEvent(event) {
      if (hasEpisodes && healed >= MEASURED_FAULT_COUNT) return;
      if (event.kind === 'fault' && event.phase === 'heal') healed++;
      if (event.kind === 'status') hasLeader ||= reportsLeading(event.node, event.status);
      meter.onEvent(event);
    },
    conclude() {
      const calibration = meter.calibration();
      // A lower rate shows only that the cluster keeps up with it.
      if (options.rate < FULL_RATE) delete calibration.rate;
      if (!hasEpisodes) return { calibration };
      // An episode has its fault even if nobody leads, so only the nodes' status tells whether anybody does.
      if (!hasLeader || options.nemeses[0]?.options.until !== 'served') delete calibration.electionMs;
      const { leaderless: _, ...figures } = calibration;
      return { calibration: { ...figures, ...(!hasLeader && figures.answerMs !== undefined && { leaderless: true }) } };
    },
  };
}

function isolatedBy(fault: Fault): NodeId | undefined {
  const links = 'links' in fault ? fault.links : [];
  const ends = links.slice(0, 1).flatMap(({ from, to }) => [from, to]);
  return ends.find((node) => links.every(({ from, to }) => from === node || to === node));
}

function quantile(values: readonly number[], share: number): number | undefined {
  return values.toSorted((left, right) => left - right)[Math.floor(share * values.length)];
}
