/** The height of a line of text, and the least horizontal distance between two labels. */
const LINE = 11;
const SPACE = 3;

/** Writes all text of one track, and skips a label that would overlap an earlier label. So write the important ones first. */
export class LabelPlacer {
  private readonly taken: { from: number; to: number; y: number }[] = [];

  constructor(private readonly context: CanvasRenderingContext2D) {}

  /** Like the context's `fillText`. */
  write(text: string, x: number, y: number): void {
    if (text === '') return;
    const { context } = this;
    const { width } = context.measureText(text);
    const from = x - width * (context.textAlign === 'right' ? 1 : context.textAlign === 'center' ? 0.5 : 0);
    if (!this.isFree(from, width, y)) return;
    this.reserve(from, width, y);
    context.fillText(text, x, Math.round(y));
  }

  isFree(from: number, width: number, y: number): boolean {
    return !this.taken.some(
      (box) => Math.abs(box.y - y) < LINE && from < box.to + SPACE && box.from < from + width + SPACE,
    );
  }

  /** Keeps later labels away from a part of the line whose baseline is `y`. */
  reserve(from: number, width: number, y: number): void {
    this.taken.push({ from, to: from + width, y });
  }
}
