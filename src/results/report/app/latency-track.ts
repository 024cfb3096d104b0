import { formatDuration } from '../../../core/kernel/units.js';
import type { OperationColumns, RunView } from '../run-view/run-view.js';
import { firstInvokedFrom, operationItem } from './operation-details.js';
import { OutcomeMarks } from './outcome-marks.js';
import { type DrawContext, SMALL_FONT, type TimelineItem, type Track } from './track.js';

const TOP = 10;
const BOTTOM = 10;

/** Each operation's latency, measured from the time at which it was due, on a logarithmic scale. */
export class LatencyTrack implements Track {
  readonly title = 'latency';
  readonly height = 130;
  private readonly operations: OperationColumns;
  private readonly marks = new OutcomeMarks();
  /** Each operation's y coordinate. */
  private readonly ys: Float32Array;
  private readonly low: number;
  private readonly high: number;

  constructor(view: RunView) {
    this.operations = view.operations;
    let low = Number.POSITIVE_INFINITY;
    let high = 1000;
    for (let row = 0; row < view.operations.process.length; row++) {
      const latency = this.latency(row);
      low = Math.min(low, latency);
      high = Math.max(high, latency);
    }
    this.low = Math.log10(Math.max(1, Math.min(low, high / 10)));
    this.high = Math.log10(high) + 0.05;
    this.ys = Float32Array.from(view.operations.process, (_, row) => this.yAt(Math.log10(this.latency(row))));
  }

  draw(frame: DrawContext): void {
    const { context, labels, palette, scene, left, right, x } = frame;
    const { operations } = this;
    context.font = SMALL_FONT;
    context.textAlign = 'right';
    for (let power = Math.ceil(this.low); power <= this.high; power++) {
      const y = this.yAt(power);
      context.fillStyle = palette.color('line');
      context.fillRect(left, Math.round(y), right - left, 1);
      context.fillStyle = palette.color('muted');
      labels.write(roundDuration(10 ** power), left - 8, y + 4);
    }
    const { fromUs, toUs } = scene.viewport;
    this.drawMarks(frame);
    context.strokeStyle = palette.color('anomaly');
    context.lineWidth = 2;
    for (const row of scene.forcing) {
      const begin = operations.invokeUs[row] ?? 0;
      if (begin < fromUs || begin > toUs) continue;
      context.beginPath();
      context.arc(x(begin), this.yOf(row), 5, 0, 2 * Math.PI);
      context.stroke();
    }
    context.lineWidth = 1;
  }

  private drawMarks({ context, palette, scene, left, right }: DrawContext): void {
    const { operations, marks } = this;
    const { viewport, dimmed } = scene;
    marks.clear(Math.ceil(right) + 2, this.height);
    const { fromUs, toUs } = viewport;
    const perUs = (right - left) / (toUs - fromUs);
    const end = firstInvokedFrom(operations, toUs + 1);
    for (let row = firstInvokedFrom(operations, fromUs); row < end; row++) {
      const x = left + ((operations.invokeUs[row] ?? 0) - fromUs) * perUs;
      marks.add(x, this.yOf(row), operations.outcome[row] ?? 0, dimmed[row] === 1);
    }
    marks.draw(context, palette);
  }

  hit(
    x: number,
    y: number,
    frame: Pick<DrawContext, 'scene' | 'x'>,
    timeAt: (x: number) => number,
  ): TimelineItem | undefined {
    let best: number | undefined;
    let nearest = 64;
    const end = firstInvokedFrom(this.operations, timeAt(x + 9));
    for (let row = firstInvokedFrom(this.operations, timeAt(x - 9)); row < end; row++) {
      const dx = frame.x(this.operations.invokeUs[row] ?? 0) - x;
      if (dx > 8 || dx < -8) continue;
      const dy = this.yOf(row) - y;
      const distance = dx * dx + dy * dy;
      if (distance < nearest) {
        nearest = distance;
        best = row;
      }
    }
    return best === undefined ? undefined : operationItem(this.operations, best, frame.scene.forcing.has(best));
  }

  private latency(row: number): number {
    return Math.max(1, (this.operations.endUs[row] ?? 0) - (this.operations.dueUs[row] ?? 0));
  }

  private yOf(row: number): number {
    return this.ys[row] ?? 0;
  }

  /** @param power the latency's decimal logarithm */
  private yAt(power: number): number {
    const share = (power - this.low) / (this.high - this.low);
    return TOP + (1 - Math.max(0, share)) * (this.height - TOP - BOTTOM);
  }
}

/** "10 ms", where {@link formatDuration} would say "10.0 ms". */
function roundDuration(micros: number): string {
  return formatDuration(micros).replace(/\.0+ /, ' ');
}
