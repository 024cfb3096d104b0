import type { OutcomeName } from '../../words/describe-operation.js';
import { OUTCOMES } from '../../words/describe-operation.js';
import type { Palette } from './palette.js';

/** The size of a grid cell, in pixels. Marks with the same look in one cell are drawn once. */
const CELL = 2;

/**
 * The marks of a scatter plot of operations. They are collected in a grid, so drawing time depends on the plot's size
 * and not on the number of operations.
 */
export class OutcomeMarks {
  /**
   * A bit mask for each cell, row by row. It has one bit per look: first the dimmed outcomes, then the undimmed ones.
   */
  private cells = new Uint8Array(0);
  private columns = 0;
  private looks = 0;

  clear(width: number, height: number): void {
    // Add a column that stays empty, so that a run of adjacent marks never wraps into the next row.
    this.columns = Math.ceil(width / CELL) + 1;
    this.cells = new Uint8Array(this.columns * Math.ceil(height / CELL));
    this.looks = 0;
  }

  /** @param outcome an index into {@link OUTCOMES} */
  add(x: number, y: number, outcome: number, isDimmed: boolean): void {
    const cell = Math.floor(y / CELL) * this.columns + Math.floor(x / CELL);
    const look = lookOf(outcome, isDimmed);
    this.cells[cell] = (this.cells[cell] ?? 0) | look;
    this.looks |= look;
  }

  /** Draws acknowledged operations first, so that the few others appear on top. */
  draw(context: CanvasRenderingContext2D, palette: Palette): void {
    for (const isDimmed of [true, false]) {
      for (const [code, outcome] of OUTCOMES.entries()) {
        const look = lookOf(code, isDimmed);
        if ((this.looks & look) === 0) continue;
        context.fillStyle = context.strokeStyle = palette.color(outcome);
        context.globalAlpha = isDimmed ? 0.15 : 0.85;
        this.drawLook(context, look, outcome);
      }
    }
    context.globalAlpha = 1;
  }

  /** Adjacent marks in a row are drawn as one bar, because their shapes could not be told apart anyway. */
  private drawLook(context: CanvasRenderingContext2D, look: number, outcome: OutcomeName): void {
    const { cells, columns } = this;
    for (let cell = 0; cell < cells.length; cell++) {
      const first = cell;
      while (((cells[cell] ?? 0) & look) !== 0) cell++;
      if (cell === first) continue;
      const x = (first % columns) * CELL;
      const y = Math.floor(first / columns) * CELL;
      if (outcome === 'ok' || cell - first > 2) context.fillRect(x, y, (cell - first) * CELL, CELL);
      else if (outcome === 'fail') cross(context, x + 1, y + 1);
      else triangle(context, x + 1, y + 1);
    }
  }
}

function lookOf(outcome: number, isDimmed: boolean): number {
  return 1 << (isDimmed ? outcome : outcome + OUTCOMES.length);
}

function cross(context: CanvasRenderingContext2D, x: number, y: number): void {
  context.beginPath();
  context.moveTo(x - 2.5, y - 2.5);
  context.lineTo(x + 2.5, y + 2.5);
  context.moveTo(x + 2.5, y - 2.5);
  context.lineTo(x - 2.5, y + 2.5);
  context.stroke();
}

function triangle(context: CanvasRenderingContext2D, x: number, y: number): void {
  context.beginPath();
  context.moveTo(x, y - 3.5);
  context.lineTo(x + 3.5, y + 3);
  context.lineTo(x - 3.5, y + 3);
  context.fill();
}
