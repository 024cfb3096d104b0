/** A figure is drawn once for each size, and the style sheet shows the drawing that fits the screen. */
export interface FigureSize {
  readonly name: 'wide' | 'narrow';
  readonly width: number;
  /** The width of the row labels on the left. */
  readonly gutter: number;
}

export const WIDE_FIGURE: FigureSize = { name: 'wide', width: 1120, gutter: 104 };
export const NARROW_FIGURE: FigureSize = { name: 'narrow', width: 372, gutter: 60 };

/** The width of a letter in a 12-pixel monospace font. Assay cannot measure text, so labels are placed by this width. */
export const LETTER_WIDTH = 7.3;

/** Shortens a label to a width. */
export function clipLabel(text: string, width: number): string {
  const letters = Math.floor(width / LETTER_WIDTH);
  if (text.length <= letters) return text;
  return letters < 2 ? '' : `${text.slice(0, letters - 1)}…`;
}

/** The x nearest to `x` at which a label can begin and still end inside the figure. */
export function labelStart(text: string, x: number, { width }: FigureSize): number {
  return Math.round(Math.min(x, width - 4 - text.length * LETTER_WIDTH));
}

/** A row label for the gutter. If "process 3" does not fit, it becomes "p3". */
export function rowName(text: string, { gutter }: FigureSize): string {
  return clipLabel(text.length * LETTER_WIDTH > gutter - 8 ? text.replace('process ', 'p') : text, gutter - 8);
}

/** The times to label on an axis: those whose centred labels fit into the figure, at least `room` apart. */
export function spacedAxisTimes(
  times: readonly number[],
  { x, label, room = 0 }: { x(timeUs: number): number; label(timeUs: number): string; room?: number },
  { width }: FigureSize,
): number[] {
  let free = 0;
  return times
    .toSorted((left, right) => left - right)
    .filter((timeUs) => {
      const half = (label(timeUs).length * LETTER_WIDTH) / 2;
      if (x(timeUs) - half < free || x(timeUs) + half > width) return false;
      free = x(timeUs) + half + room;
      return true;
    });
}
