import { beganUsOf, type FaultEvent } from '../../core/history/events.js';
import { count, enumerated } from '../../core/kernel/count.js';
import { formatDuration, showTime, usFromMs } from '../../core/kernel/units.js';
import { stopsGracefully } from '../../core/ports/faults.js';
import { stopSignalsIn } from '../../core/ports/probe.js';

/** Counts the processes that got their stop signal, and those of them that then needed SIGKILL. */
export class GracefulStopCounter {
  private all = 0;
  private forced = 0;
  private first: string | undefined;

  observe(event: FaultEvent): void {
    const { fault, phase, probe } = event;
    if (phase !== 'inject' || !stopsGracefully(fault)) return;
    this.all += fault.nodes.length;
    if (!probe.forced) return;
    this.forced += probe.forced.length;
    const grace = formatDuration(usFromMs(fault.graceMs));
    const signals = enumerated(stopSignalsIn(probe, probe.forced));
    this.first ??= `${enumerated(probe.forced)} still ran ${grace} after the ${signals} at ${showTime(beganUsOf(event))}`;
  }

  get warnings(): string[] {
    return this.first ? [`${this.forced} of ${count(this.all, 'graceful stop')} needed SIGKILL: ${this.first}.`] : [];
  }

  get facts(): Record<string, number> {
    return this.all > 0 ? { gracefulStops: this.all, forcedStops: this.forced } : {};
  }
}
