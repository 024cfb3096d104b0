import type { ProcessId, RunEvent } from '../../history/events.js';
import { type Micros, msFromUs } from '../../kernel/units.js';
import type { Timing } from '../../store/strategy-states.js';
import type { Observer } from '../run-request.js';

/** Measures how fast the nodes are, in a run that cuts off one leader after the other and has no other faults. */
export class TimingMeter {
  private readonly invokedUs = new Map<ProcessId, Micros>();
  private readonly answersUs: Micros[] = [];
  private readonly outagesUs: Micros[] = [];
  private loadUs: Micros | undefined;
  private firstSuccessUs: Micros | undefined;
  /** Start of the latest cut, until an update has succeeded or the cut is healed. */
  private outageFromUs: Micros | undefined;
  private calmFromUs: Micros = 0;
  private hadCut = false;

  readonly onEvent = (event: RunEvent): void => {
    const { timeUs } = event;
    if (event.kind === 'phase' && event.phase === 'load') this.loadUs = timeUs;
    else if (event.kind === 'invoke') this.invokedUs.set(event.process, timeUs);
    else if (event.kind === 'ok') this.succeeded(this.invokedUs.get(event.process) ?? timeUs, timeUs, event.f);
    else if (event.kind === 'fault' && event.phase === 'inject') {
      this.hadCut = true;
      // Before the first success, the fault may have hit a mere candidate.
      if (this.firstSuccessUs !== undefined) this.outageFromUs = event.beganUs ?? timeUs;
      this.calmFromUs = Number.POSITIVE_INFINITY;
    } else if (event.kind === 'fault') {
      // A cut that the end of the run made short says nothing. One that lasted shows that elections take at least as long.
      const lastedUs = timeUs - (this.outageFromUs ?? timeUs);
      if (lastedUs > Math.max(this.firstSuccessUs ?? 0, ...this.outagesUs)) this.outagesUs.push(lastedUs);
      this.outageFromUs = undefined;
      this.calmFromUs = timeUs;
    }
  };

  /** Undefined if the nodes never served a client. */
  timing(): Timing | undefined {
    if (this.firstSuccessUs === undefined) return undefined;
    // Many nodes begin their first election at once, so that one counts only if there was no other. Of two outages, the
    // shorter counts: a busy machine or a split vote only ever adds time.
    const electionUs = quantile(this.outagesUs, 0.49) ?? this.firstSuccessUs;
    const answerUs = quantile(this.answersUs, 0.8) ?? 0;
    return {
      electionMs: Math.round(msFromUs(electionUs)),
      answerMs: Math.round(msFromUs(answerUs)),
      ...(!this.hadCut && { leaderless: true }),
    };
  }

  private succeeded(invokedUs: Micros, timeUs: Micros, f: string): void {
    if (invokedUs >= this.calmFromUs && this.firstSuccessUs !== undefined) this.answersUs.push(timeUs - invokedUs);
    this.firstSuccessUs ??= timeUs - (this.loadUs ?? 0);
    // Nodes may answer reads without a leader.
    if (this.outageFromUs === undefined || invokedUs < this.outageFromUs || f === 'read') return;
    this.outagesUs.push(timeUs - this.outageFromUs);
    this.outageFromUs = undefined;
  }
}

export function timingObserver(): Observer {
  const meter = new TimingMeter();
  return { onEvent: meter.onEvent, conclude: () => ({ timing: meter.timing() }) };
}

function quantile(values: readonly number[], share: number): number | undefined {
  return values.toSorted((left, right) => left - right)[Math.floor(share * values.length)];
}
