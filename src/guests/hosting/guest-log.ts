import { plainText } from '../../backends/crashes/log-line.js';
import type { Micros } from '../../core/kernel/units.js';

/** A log over these limits loses its first half, and a longer line is truncated. */
const MOST = { lines: 100_000, characters: 16 * 2 ** 20, lineLength: 16_000 } as const;

/** What one node has logged, over all its processes. */
export class GuestLog {
  readonly lines: { readonly text: string; readonly timeUs: Micros }[] = [];
  isCutOff = false;
  private characters = 0;

  add(timeUs: Micros, line: string): void {
    const text = line.length > MOST.lineLength ? `${line.slice(0, MOST.lineLength)}… (cut off)` : line;
    this.lines.push({ text, timeUs });
    this.characters += text.length;
    if (this.lines.length <= MOST.lines && this.characters <= MOST.characters) return;
    this.isCutOff = true;
    for (const dropped of this.lines.splice(0, this.lines.length / 2)) this.characters -= dropped.text.length;
  }

  /** The lines logged since `fromUs`, or the last `most` of them. */
  since(fromUs: Micros, most = Number.POSITIVE_INFINITY): GuestLog['lines'] {
    const { lines } = this;
    return lines.slice(Math.max(lines.findLastIndex(({ timeUs }) => timeUs < fromUs) + 1, lines.length - most));
  }

  /** The last `count` lines logged since `fromUs`, safe to print on a terminal. */
  tail(count: number, fromUs: Micros = 0): string[] {
    return this.since(fromUs, count)
      .map(plainText)
      .filter((text) => text.trim() !== '');
  }
}
