import type { Span } from '../run-view/anomaly-span.js';
import type { OperationColumns } from '../run-view/run-view.js';
import { NarrowBars } from './narrow-bars.js';

/** Bars up to this many pixels wide show their outcome by colour alone. */
export const NARROW_BAR_PX = 5;

/** The operations of one lane. Their times are stored in contiguous arrays, because each frame reads all of them. */
export class Lane {
  private readonly invokeUs: Float64Array;
  private readonly endUs: Float64Array;
  private readonly outcome: Uint8Array;

  /** @param rows in the order of their invocations */
  constructor(
    readonly rows: readonly number[],
    { invokeUs, endUs, outcome }: OperationColumns,
  ) {
    this.invokeUs = new Float64Array(rows.map((row) => invokeUs[row] ?? 0));
    this.endUs = new Float64Array(rows.map((row) => endUs[row] ?? 0));
    this.outcome = new Uint8Array(rows.map((row) => outcome[row] ?? 0));
  }

  /**
   * The rows of the first and the last operation in a time span. If the span has no operation, both are the row of the
   * operation before it.
   */
  ends({ fromUs, toUs }: Span): [first: number | undefined, last: number | undefined] {
    const last = Math.max(
      0,
      this.invokeUs.findLastIndex((timeUs) => timeUs <= toUs),
    );
    const first = this.endUs.findIndex((timeUs) => timeUs >= fromUs);
    return [this.rows[first < 0 ? last : Math.min(first, last)], this.rows[last]];
  }

  /** Whether an operation overlaps the time span. */
  isBusy({ fromUs, toUs }: Span): boolean {
    return (this.endUs[this.invokeUs.findLastIndex((timeUs) => timeUs <= toUs)] ?? -1) >= fromUs;
  }

  /**
   * The operations in a time span: the rows of the wide ones, and the narrow ones as merged bars. A bar's look encodes
   * its style: 2 × the outcome's index, plus 1 if the operation is dimmed.
   */
  bars({ fromUs, toUs }: Span, pixels: number, dimmed: Uint8Array): { wide: number[]; narrow: NarrowBars } {
    const { rows, invokeUs, endUs, outcome } = this;
    const perUs = pixels / (toUs - fromUs);
    const wide: number[] = [];
    const narrow = new NarrowBars();
    for (let index = 0; index < rows.length; index++) {
      const from = ((invokeUs[index] ?? 0) - fromUs) * perUs;
      const to = ((endUs[index] ?? 0) - fromUs) * perUs;
      if (from > pixels) break;
      if (to < 0) continue;
      const row = rows[index] ?? 0;
      if (to - from > NARROW_BAR_PX || from < 0) wide.push(row);
      else narrow.add(2 * (outcome[index] ?? 0) + (dimmed[row] ?? 0), from, Math.max(1, to - from));
    }
    return { wide, narrow };
  }
}
