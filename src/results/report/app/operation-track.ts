import { OUTCOMES } from '../../words/describe-operation.js';
import type { ColourName } from '../page/colours.js';
import { outcomeOf, textOf } from '../run-view/operation-rows.js';
import type { OperationColumns, RunView } from '../run-view/run-view.js';
import { Lane, NARROW } from './lane.js';
import { operationHit, pinnedOperation } from './operation-details.js';
import type { Palette } from './palette.js';
import { type Frame, fitText, type Hit, SMALL_FONT, type Track } from './track.js';

const PLOT_HEIGHT = 260;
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
  private readonly operations: OperationColumns;

  constructor(view: RunView) {
    this.operations = view.operations;
    this.lane = Math.max(4, Math.min(20, PLOT_HEIGHT / view.lanes));
    this.thick = Math.round(this.lane - Math.min(4, this.lane * 0.3));
    this.height = this.lane * view.lanes + 10;
    const rows = Array.from({ length: view.lanes }, (): number[] => []);
    for (const [row, process] of view.operations.process.entries()) rows[process % view.lanes]?.push(row);
    this.byLane = rows.map((each) => new Lane(each, view.operations));
  }

  draw(frame: Frame): void {
    const { context, palette, scene } = frame;
    context.font = SMALL_FONT;
    context.textAlign = 'left';
    for (const [index, lane] of this.byLane.entries()) this.drawLane(frame, lane, index);
    // Draw the anomaly's operations and the pinned one last, so that neighbours do not cover them.
    const pinned = pinnedOperation(scene);
    for (const row of [...scene.forcing, ...(pinned === undefined ? [] : [pinned])]) {
      const { invokeUs, endUs } = this.operations;
      if ((endUs[row] ?? 0) < scene.viewport.fromUs || (invokeUs[row] ?? 0) > scene.viewport.toUs) continue;
      const { from, top, width } = this.barOf(frame, row);
      context.clearRect(from, top, width, this.thick);
      this.drawBar(frame, row, scene.forcing.has(row) ? 'anomaly' : outcomeOf(this.operations, row));
      context.strokeStyle = palette.color(row === pinned ? 'ink' : 'anomaly');
      context.lineWidth = 2;
      context.strokeRect(from - 1.5, top - 1.5, Math.max(3, width) + 3, this.thick + 3);
      context.lineWidth = 1;
    }
  }

  private drawLane(frame: Frame, lane: Lane, index: number): void {
    const { context, palette, scene, left, right } = frame;
    const top = 5 + index * this.lane;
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
    if (index % Math.ceil(12 / this.lane) !== 0) return;
    const [from, to] = lane.ends(scene.viewport).map((row) => this.operations.process[row ?? -1]);
    if (from !== undefined) {
      this.label(context, palette, left, top + this.thick / 2 + 4, from === to ? `${from}` : `${from} … ${to}`);
    }
  }

  private barOf({ left, right, x }: Frame, row: number): { from: number; top: number; width: number } {
    const { invokeUs, endUs, process } = this.operations;
    // Whole pixels are sharper, and faster to fill.
    const from = Math.round(Math.max(left, x(invokeUs[row] ?? 0)));
    const width = Math.max(1, Math.round(Math.min(right, x(endUs[row] ?? 0))) - from - 1);
    return { from, width, top: 5 + Math.round(((process[row] ?? 0) % this.byLane.length) * this.lane) };
  }

  private drawBar(frame: Frame, row: number, colour: ColourName): void {
    const { context, palette, scene } = frame;
    const { operations, thick } = this;
    const { from, top, width } = this.barOf(frame, row);
    const outcome = outcomeOf(operations, row);
    const dim = scene.dimmed[row] === 1;
    context.globalAlpha = dim ? DIMMED : 1;
    context.fillStyle = context.strokeStyle = palette.color(colour);
    if (outcome === 'fail' && width > NARROW && thick > NARROW) {
      context.strokeRect(from + 0.5, top + 0.5, width - 1, thick - 1);
      context.globalAlpha *= 0.25;
    } else if ((outcome === 'info' || outcome === 'pending') && width > NARROW) {
      context.fillRect(from, top, 3, thick);
      context.globalAlpha *= 0.45;
    }
    context.fillRect(from, top, width, thick);
    context.globalAlpha = 1;
    if (width > 40 && this.lane >= 13 && !dim) {
      context.fillStyle = outcome === 'ok' ? palette.color('panel') : palette.color('ink');
      context.fillText(fitText(context, textOf(operations, row), width - 8), from + 5, top + thick / 2 + 4);
    }
  }

  /** Names the process of a lane, or the first and the last if several replaced each other. */
  private label(context: CanvasRenderingContext2D, palette: Palette, left: number, y: number, name: string): void {
    context.fillStyle = palette.color('muted');
    context.textAlign = 'right';
    const full = `process ${name}`;
    context.fillText(
      context.measureText(full).width < left - 12 ? full : fitText(context, name, left - 12),
      left - 8,
      y,
    );
    context.textAlign = 'left';
  }

  hit(x: number, y: number, frame: Pick<Frame, 'scene' | 'x'>): Hit | undefined {
    const index = Math.floor((y - 5) / this.lane);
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
    return best === undefined ? undefined : operationHit(this.operations, best, frame.scene.forcing.has(best));
  }
}
