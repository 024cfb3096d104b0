import type { CompletionEvent, InvokeEvent, RunEvent } from '../../../core/history/events.js';
import { firstIndexWhere } from '../../../core/kernel/binary-search.js';
import { grouped } from '../../../core/kernel/count.js';
import type { RunRecord } from '../../store/run-record.js';
import { formatTime } from '../axis.js';
import { type ShownOperation, toColumns } from './operation-columns.js';
import type { FaultWindow, OperationColumns } from './run-view.js';
import { ReservoirSample } from './stream-summaries.js';

/** The page shows every operation if the run has at most this many. */
const MAX_WHOLE = 200_000;
/**
 * For a longer run, the page shows every operation that proves an anomaly, and a sample of each class below. The
 * numbers are the samples' maximum sizes, as shares of {@link MAX_WHOLE}.
 */
const SHARES = { near: 0.45, unusual: 0.15, other: 0.15 };
/** The page shows all operations within this distance of a chosen time. */
const AROUND_US = 5_000_000;
/** At a very high rate, the window around the chosen time shrinks to about this many operations. */
const MAX_AROUND = 100_000;
/** An operation is `near` if it is within this time of an anomaly, or of the start or end of a fault. */
const NEAR_US = 300_000;

interface SampleLimits {
  /** An imported history has no id. */
  readonly run: Pick<RunRecord, 'checks'> & { readonly id?: string };
  readonly faults: readonly FaultWindow[];
  /** Number of operations of the run. */
  readonly total: number;
  /** Latency above which an operation counts as unusual. */
  readonly slowUs: number;
  /** Default 200,000. */
  readonly maxWhole?: number | undefined;
  /** A time around which the page shows all operations. */
  readonly aroundUs?: number | undefined;
  readonly endUs: number;
}

/** The second pass over a run's history: decides which operations the page shows. */
export class OperationSample {
  private readonly forcing: ReadonlySet<string>;
  private readonly boundaries: readonly number[];
  private readonly spans: readonly { readonly fromUs: number; readonly toUs: number }[];
  private readonly slowUs: number;
  private readonly total: number;
  private readonly all: ShownOperation[] = [];
  private readonly near: ReservoirSample<ShownOperation>;
  private readonly unusual: ReservoirSample<ShownOperation>;
  private readonly other: ReservoirSample<ShownOperation>;
  private readonly outstanding = new Map<number, InvokeEvent>();
  private readonly whole: boolean;
  private readonly chosen: { readonly fromUs: number; readonly toUs: number } | undefined;
  private readonly id: string | undefined;

  constructor({ run, faults, total, slowUs, maxWhole = MAX_WHOLE, aroundUs, endUs }: SampleLimits) {
    const anomalies = run.checks.flatMap((check) => check.anomalies);
    this.forcing = new Set(
      anomalies.flatMap(({ operations }) => operations.map(({ process, invokeUs }) => nameOf(process, invokeUs))),
    );
    this.boundaries = faults.flatMap(({ fromUs, toUs }) => [fromUs, toUs]).sort((a, b) => a - b);
    this.spans = anomalies.flatMap(({ fromUs, toUs }) =>
      fromUs === undefined ? [] : [{ fromUs, toUs: toUs ?? fromUs }],
    );
    this.slowUs = slowUs;
    this.total = total;
    this.whole = total <= maxWhole;
    this.id = run.id;
    const half = Math.min(AROUND_US, (MAX_AROUND / 2 / Math.max(1, total)) * endUs);
    this.chosen = aroundUs === undefined ? undefined : { fromUs: aroundUs - half, toUs: aroundUs + half };
    this.near = new ReservoirSample(maxWhole * SHARES.near);
    this.unusual = new ReservoirSample(maxWhole * SHARES.unusual);
    this.other = new ReservoirSample(maxWhole * SHARES.other);
  }

  observe(event: RunEvent): void {
    if (event.kind === 'invoke') {
      this.outstanding.set(event.process, event);
    } else if (event.kind === 'ok' || event.kind === 'fail' || event.kind === 'info') {
      const invoke = this.outstanding.get(event.process);
      if (!invoke) return;
      this.outstanding.delete(event.process);
      this.offer(invoke, event);
    }
  }

  /**
   * The shown operations, and for each anomaly of each check the rows of the operations that prove it. Called once,
   * after the last event.
   */
  finish(
    checks: RunRecord['checks'],
    endUs: number,
  ): { readonly columns: OperationColumns; readonly forcing: number[][][] } {
    for (const invoke of this.outstanding.values()) this.offer(invoke, undefined);
    const shown = [...this.all, ...this.near.items(), ...this.unusual.items(), ...this.other.items()];
    shown.sort((a, b) => a.invoke.timeUs - b.invoke.timeUs || a.invoke.process - b.invoke.process);
    const rows = new Map(shown.map(({ invoke }, row) => [nameOf(invoke.process, invoke.timeUs), row]));
    const forcing = checks.map(({ anomalies }) =>
      anomalies.map(({ operations }) =>
        operations.flatMap(({ process, invokeUs }) => rows.get(nameOf(process, invokeUs)) ?? []),
      ),
    );
    return { columns: toColumns(shown, endUs, this.total), forcing };
  }

  omissions(): string[] {
    if (this.whole) return [];
    const { near, unusual, other, total } = this;
    const shown = this.all.length + near.items().length + unusual.items().length + other.items().length;
    const { chosen } = this;
    const around = chosen
      ? `The page shows all operations from ${formatTime(Math.max(0, chosen.fromUs), 10_000)} to ${formatTime(chosen.toUs, 10_000)}. `
      : '';
    const wayOut = this.id
      ? `To see all operations around a given time, such as 12.5 s: npx --no assay report ${this.id} --around 12.5s. `
      : '';
    return [
      `${grouped(total - shown)} of ${grouped(total)} operations. ${wayOut}${around}The page always shows all operations that prove an anomaly. Near anomalies, injections and heals, the page shows ${share(near)} of the operations. Elsewhere, the page shows ${share(unusual)} of the slow or unsuccessful operations, and ${share(other)} of the rest. Rates, latency figures and verdicts count every operation`,
    ];
  }

  private offer(invoke: InvokeEvent, completion: CompletionEvent | undefined): void {
    const operation = { invoke, completion };
    const name = nameOf(invoke.process, invoke.timeUs);
    const fromUs = invoke.timeUs;
    const toUs = completion?.timeUs ?? Number.POSITIVE_INFINITY;
    const isChosen = this.chosen !== undefined && fromUs <= this.chosen.toUs && toUs >= this.chosen.fromUs;
    if (this.whole || isChosen || this.forcing.has(name)) {
      this.all.push(operation);
      return;
    }
    const latencyUs = toUs - (invoke.dueUs ?? invoke.timeUs);
    if (this.isNear(fromUs, Math.min(toUs, fromUs + NEAR_US))) this.near.add(name, operation);
    else if (completion?.kind !== 'ok' || latencyUs > this.slowUs) this.unusual.add(name, operation);
    else this.other.add(name, operation);
  }

  private isNear(fromUs: number, toUs: number): boolean {
    if (this.spans.some((span) => fromUs <= span.toUs + NEAR_US && toUs >= span.fromUs - NEAR_US)) return true;
    const next = firstIndexWhere(this.boundaries, (timeUs) => timeUs >= fromUs - NEAR_US);
    return (this.boundaries[next] ?? Number.POSITIVE_INFINITY) <= toUs + NEAR_US;
  }
}

/** The share of the offered operations that a sample kept: "all", "12 %". */
function share(sample: ReservoirSample<ShownOperation>): string {
  const kept = sample.items().length;
  if (kept === sample.offered) return 'all';
  return `${((100 * kept) / sample.offered).toPrecision(2)} %`;
}

/**
 * Identifies an operation by its process and its invocation time. That is unique, because a process has only one
 * operation in progress.
 */
function nameOf(process: number, invokeUs: number): string {
  return `${process}@${invokeUs}`;
}
