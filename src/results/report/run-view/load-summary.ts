import type { CompletionEvent, InvokeEvent } from '../../../core/history/events.js';
import type { LatencySummary, RateSeries } from './run-view.js';
import { DurationHistogram, TimeBins } from './stream-summaries.js';

type LatencyClass = 'calm' | 'underFault' | 'fail' | 'info';

/** Titles of the latency table's rows, in their order. */
const LATENCY_TITLES = {
  calm: 'ok, with no active fault',
  underFault: 'ok, during a fault',
  fail: 'fail',
  info: 'info',
} as const satisfies Record<LatencyClass, string>;

/** Counts all operations of a run, shown or not: how many, at which rate, with which latency. */
export class LoadSummary {
  /** Number of invocations so far. */
  invoked = 0;
  private readonly bins = new TimeBins(['invoked', 'ok', 'fail', 'info']);
  private readonly outstanding = new Map<number, { readonly fromUs: number; readonly underFault: boolean }>();
  private readonly latencies: Readonly<Record<LatencyClass, DurationHistogram>> = {
    calm: new DurationHistogram(),
    underFault: new DurationHistogram(),
    fail: new DurationHistogram(),
    info: new DurationHistogram(),
  };

  invoke({ process, timeUs, dueUs = timeUs }: InvokeEvent, underFault: boolean): void {
    this.invoked++;
    this.bins.add('invoked', dueUs);
    this.outstanding.set(process, { fromUs: dueUs, underFault });
  }

  complete({ kind, process, timeUs }: CompletionEvent, underFault: boolean): void {
    this.bins.add(kind, timeUs);
    const begun = this.outstanding.get(process);
    if (!begun) return;
    this.outstanding.delete(process);
    const successful = begun.underFault || underFault ? 'underFault' : 'calm';
    this.latencies[kind === 'ok' ? successful : kind].add(timeUs - begun.fromUs);
  }

  /** Latency above which an acknowledged operation counts as slow: one in two hundred is slower. */
  get slowUs(): number {
    return Math.max(this.latencies.calm.quantile(0.995), this.latencies.underFault.quantile(0.995));
  }

  rate(): RateSeries {
    const { invoked, ok, fail, info } = this.bins.series();
    return { binUs: this.bins.binUs, invoked, ok, fail, info };
  }

  latency(): LatencySummary[] {
    return (Object.keys(LATENCY_TITLES) as LatencyClass[])
      .map((name) => ({ title: LATENCY_TITLES[name], histogram: this.latencies[name] }))
      .filter(({ histogram }) => histogram.count > 0)
      .map(({ title, histogram }) => ({
        title,
        count: histogram.count,
        p50Us: Math.round(histogram.quantile(0.5)),
        p95Us: Math.round(histogram.quantile(0.95)),
        p99Us: Math.round(histogram.quantile(0.99)),
        maxUs: histogram.maxUs,
      }));
  }
}
