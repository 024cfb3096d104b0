/** A gap of less than this many pixels between two bars is not visible. */
const GAP = 0.5;

/**
 * Merges adjacent narrow bars of the same look, because a page with 150,000 operations cannot draw them one by one.
 * Bars must be added in the order of their starts.
 */
export class NarrowBars {
  /** For each look: the ends of its merged bars so far, as [from, to, from, to, …]. */
  private readonly ends: number[][] = [];

  add(look: number, from: number, width: number): void {
    while (this.ends.length <= look) this.ends.push([]);
    const ends = this.ends[look] as number[];
    const last = ends.length - 1;
    if (last > 0 && from <= (ends[last] as number) + GAP) ends[last] = Math.max(ends[last] as number, from + width);
    else ends.push(from, from + width);
  }

  /** Draws the bars look by look, because a change of colour costs more than a bar. */
  draw(setLook: (look: number) => void, drawBar: (from: number, width: number) => void): void {
    for (const [look, ends] of this.ends.entries()) {
      if (ends.length > 0) setLook(look);
      for (let index = 0; index < ends.length; index += 2) {
        const from = ends[index] as number;
        drawBar(from, (ends[index + 1] as number) - from);
      }
    }
  }
}
