import { OUTCOMES } from '../../words/describe-operation.js';
import type { ColourName } from '../page/colours.js';
import { outcomeOf, textOf } from '../run-view/operation-rows.js';
import type { OperationColumns, RunView } from '../run-view/run-view.js';
import { Lane, NARROW_BAR_PX } from './lane.js';
import { operationItem } from './operation-details.js';
import { type DrawContext, fitText, SMALL_FONT, type TimelineItem, type Track } from './track.js';

const PADDING = 10;
const MIN_HEIGHT = 120;
const MAX_HEIGHT = 320;
/** Bars have labels only in lanes of at least this height. */
const LABELLED_LANE = 15;
const MAX_LABEL_WIDTH = 150;
/** A label that is cut to this width still says enough, and stays inside its bar. */
const LEGIBLE_WIDTH = 90;
const MAX_OUTSIDE_LABELS = 8;
const DIMMED = 0.13;

/** Operations by client. Processes that replace each other after an unknown outcome share a lane. */
export class OperationTrack implements Track {
  /** The track has no title, because each lane has its own label. */
  readonly title = '';
  readonly height: number;
  private readonly lane: number;
  /** Height of a bar. */
  private readonly thick: number;
  private readonly byLane: readonly Lane[];
  /** Indexes into `byLane`. A client without operations, as in a shrunk run, gets no lane. */
  private readonly laneOfClient: readonly number[];
  /** For each operation, its index into `laneOfClient`. */
  private readonly clientOf: readonly number[];
  private readonly operations: OperationColumns;

  /** @param room the height that is left for the track */
  constructor(view: RunView, room: number) {
    this.operations = view.operations;
    const rows = Array.from({ length: view.lanes }, (): number[] => []);
    this.clientOf = view.laneOfOperation ?? view.operations.process.map((process) => process % view.lanes);
    for (const [row, client] of this.clientOf.entries()) rows[client]?.push(row);
    const used = rows.filter(({ length }) => length > 0);
    this.byLane = used.map((each) => new Lane(each, view.operations));
    this.laneOfClient = rows.map((each) => used.indexOf(each));
    const plotHeight = Math.max(
      MIN_HEIGHT,
      Math.min(view.checked?.isImported ? 3 * MAX_HEIGHT : MAX_HEIGHT, room - 2 * PADDING),
    );
    this.lane = Math.max(4, Math.min(22, plotHeight / used.length));
    this.thick = Math.round(this.lane - this.lane * 0.22);
    this.height = this.lane * used.length + 2 * PADDING;
  }

  draw(frame: DrawContext): void {
    const { context, palette, scene } = frame;
    context.font = SMALL_FONT;
    context.textAlign = 'left';
    const wide = this.byLane.flatMap((lane, index) => this.drawLane(frame, lane, index));
    // Draw the anomaly's operations and the pinned one last, so that neighbours do not cover them.
    const pinned = scene.pinned?.operation;
    const { invokeUs, endUs } = this.operations;
    const marked = [...new Set([...(pinned === undefined ? [] : [pinned]), ...scene.forcing])].filter(
      (row) => (endUs[row] ?? 0) >= scene.viewport.fromUs && (invokeUs[row] ?? 0) <= scene.viewport.toUs,
    );
    for (const row of marked.toReversed()) {
      const { from, top, width } = this.barOf(frame, row);
      context.clearRect(from, top, width, this.thick);
      this.drawBar(frame, row, scene.forcing.has(row) ? 'anomaly' : outcomeOf(this.operations, row));
      context.strokeStyle = palette.color(row === pinned ? 'ink' : 'anomaly');
      context.lineWidth = 2;
      context.strokeRect(from - 1.5, top - 1.5, Math.max(3, width) + 3, this.thick + 3);
      context.lineWidth = 1;
    }
    this.labelMarked(frame, marked);
    if (this.lane >= LABELLED_LANE) for (const row of wide) this.labelInside(frame, row);
  }

  /** The y coordinate of an operation's bar. */
  topOf(row: number): number {
    const client = this.clientOf[row] ?? 0;
    return PADDING + Math.round((this.laneOfClient[client] ?? 0) * this.lane);
  }

  /** Labels the operations that matter most. If a bar is too small for its label, the label goes beside the bar. */
  private labelMarked(frame: DrawContext, rows: readonly number[]): void {
    const { context, labels, palette, left, right } = frame;
    const outside = rows.flatMap((row) => {
      const { from, top, width } = this.barOf(frame, row);
      const text = fitText(context, textOf(this.operations, row), MAX_LABEL_WIDTH);
      const [length, y] = [context.measureText(text).width, top + this.thick / 2 + 4];
      const fits = this.lane >= LABELLED_LANE && Math.min(length, LEGIBLE_WIDTH) <= width - 8;
      if (fits) this.labelInside(frame, row);
      labels.reserve(from, width, y);
      return fits ? [] : [{ row, text, length, y, from, width }];
    });
    for (const { row, text, length, y, from, width } of outside.slice(0, MAX_OUTSIDE_LABELS)) {
      const centred = Math.round(Math.max(left, Math.min(from + (width - length) / 2, right - length)));
      const lift = Math.max(12, this.thick / 2 + 10);
      const spots = [
        { x: from + width + 7, y },
        { x: from - length - 7, y },
        { x: centred, y: y - lift },
        { x: centred, y: y + lift },
      ]
        .filter((at) => at.x >= left && at.x <= right - length + 1 && at.y > 9 && at.y < this.height)
        .filter((at) => labels.isFree(at.x, length, at.y));
      // Only the label of the selected operation may cover other operations.
      const spot =
        spots.find((at) => !this.hasBars(frame, at.x, length, at.y - 4)) ??
        (row === frame.scene.pinned?.operation ? spots[0] : undefined);
      if (!spot) continue;
      context.fillStyle = palette.color(frame.scene.forcing.has(row) ? 'invalid-tint' : 'selected');
      context.fillRect(spot.x - 3, spot.y - 11, length + 6, 14);
      context.fillStyle = palette.color('ink');
      labels.write(text, spot.x, spot.y);
    }
  }

  /** Whether a label at this position would cover an operation. */
  private hasBars({ scene: { viewport }, left, right }: DrawContext, x: number, width: number, y: number): boolean {
    const timeAt = (at: number) => viewport.fromUs + ((at - left) / (right - left)) * viewport.spanUs;
    return (
      this.byLane[Math.floor((y - PADDING) / this.lane)]?.isBusy({ fromUs: timeAt(x), toUs: timeAt(x + width) }) ??
      false
    );
  }

  private labelInside(frame: DrawContext, row: number): void {
    const { context, labels, palette, scene } = frame;
    const { from, top, width } = this.barOf(frame, row);
    if (width <= 40 || scene.dimmed[row] === 1) return;
    context.fillStyle = palette.color(outcomeOf(this.operations, row) === 'ok' ? 'panel' : 'ink');
    labels.write(fitText(context, textOf(this.operations, row), width - 8), from + 5, top + this.thick / 2 + 4);
  }

  /** @returns the rows of the operations that were drawn one by one */
  private drawLane(frame: DrawContext, lane: Lane, index: number): number[] {
    const { context, palette, scene, left, right } = frame;
    const top = PADDING + index * this.lane;
    const { wide, narrow } = lane.bars(scene.viewport, right - left, scene.dimmed);
    for (const row of wide) this.drawBar(frame, row, outcomeOf(this.operations, row));
    narrow.draw(
      (look) => {
        context.globalAlpha = look % 2 === 1 ? DIMMED : 1;
        context.fillStyle = palette.color(OUTCOMES[look >> 1] ?? 'ok');
      },
      (from, width) => context.fillRect(Math.round(left + from), Math.round(top), Math.round(width), this.thick),
    );
    context.globalAlpha = 1;
    if (index % Math.ceil(12 / this.lane) !== 0) return wide;
    const [from, to] = lane.ends(scene.viewport).map((row) => this.operations.process[row ?? -1]);
    if (from !== undefined) {
      this.label(frame, top + this.thick / 2 + 4, from === to ? `${from}` : `${from} … ${to}`);
    }
    return wide;
  }

  private barOf({ left, right, x }: DrawContext, row: number): { from: number; top: number; width: number } {
    const { invokeUs, endUs } = this.operations;
    // Whole pixels are sharper, and faster to fill.
    const from = Math.round(Math.max(left, x(invokeUs[row] ?? 0)));
    const width = Math.max(1, Math.round(Math.min(right, x(endUs[row] ?? 0))) - from - 1);
    return { from, width, top: this.topOf(row) };
  }

  private drawBar(frame: DrawContext, row: number, colour: ColourName): void {
    const { context, palette, scene } = frame;
    const { operations, thick } = this;
    const { from, top, width } = this.barOf(frame, row);
    const outcome = outcomeOf(operations, row);
    const dim = scene.dimmed[row] === 1;
    context.globalAlpha = dim ? DIMMED : 1;
    context.fillStyle = context.strokeStyle = palette.color(colour);
    if (outcome === 'fail' && width > NARROW_BAR_PX && thick > NARROW_BAR_PX) {
      context.strokeRect(from + 0.5, top + 0.5, width - 1, thick - 1);
      context.globalAlpha *= 0.25;
    } else if ((outcome === 'info' || outcome === 'pending') && width > NARROW_BAR_PX) {
      context.fillRect(from, top, 3, thick);
      context.globalAlpha *= 0.45;
    }
    context.fillRect(from, top, width, thick);
    context.globalAlpha = 1;
  }

  /** Names the process of a lane, or the first and the last if several replaced each other. */
  private label({ context, labels, palette, left }: DrawContext, y: number, name: string): void {
    context.fillStyle = palette.color('muted');
    context.textAlign = 'right';
    const full = `process ${name}`;
    labels.write(
      context.measureText(full).width < left - 12 ? full : fitText(context, `p${name}`, left - 12),
      left - 8,
      y,
    );
    context.textAlign = 'left';
  }

  hit(x: number, y: number, frame: Pick<DrawContext, 'scene' | 'x'>): TimelineItem | undefined {
    const index = Math.floor((y - PADDING) / this.lane);
    let best: number | undefined;
    let nearest = 5;
    for (const row of this.byLane[index]?.rows ?? []) {
      const from = frame.x(this.operations.invokeUs[row] ?? 0);
      const to = frame.x(this.operations.endUs[row] ?? 0);
      // An operation that proves an anomaly takes priority over neighbours on the same pixel.
      const distance = Math.max(from - x, x - to, 0) - (frame.scene.forcing.has(row) ? 2 : 0);
      if (distance < nearest) {
        nearest = distance;
        best = row;
      }
      if (from > x + 6) break;
    }
    return best === undefined ? undefined : operationItem(this.operations, best, frame.scene.forcing.has(best));
  }
}
