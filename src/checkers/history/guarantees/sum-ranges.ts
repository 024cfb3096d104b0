/** With more ranges than this, only the smallest and the largest sum are kept. */
const MAX_RANGES = 10_000;

/** Tolerance, because the sum of fractions depends slightly on their order. */
export const SUM_TOLERANCE = 1e-6;

/**
 * The possible sums of whole numbers when some of the numbers may be left out. Stored as sorted ranges of consecutive
 * sums.
 */
export class SumRanges {
  private ranges: [from: number, to: number][];

  constructor(initial: number) {
    this.ranges = [[initial, initial]];
  }

  get least(): number {
    return this.ranges[0]?.[0] as number;
  }

  add(amount: number): void {
    this.ranges = this.moved(amount);
  }

  /** Adds a number that may or may not be part of the sum. */
  perhapsAdd(amount: number): void {
    const both = [...this.ranges, ...this.moved(amount)].sort(([left], [right]) => left - right);
    const joined: [number, number][] = [];
    for (const range of both) {
      const last = joined.at(-1);
      if (last && range[0] <= last[1] + 1) last[1] = Math.max(last[1], range[1]);
      else joined.push([range[0], range[1]]);
    }
    this.ranges = joined.length > MAX_RANGES ? [[joined[0]?.[0] as number, joined.at(-1)?.[1] as number]] : joined;
  }

  has(sum: number): boolean {
    return this.ranges.some(([from, to]) => sum >= from - SUM_TOLERANCE && sum <= to + SUM_TOLERANCE);
  }

  private moved(amount: number): [number, number][] {
    return this.ranges.map(([from, to]) => [from + amount, to + amount]);
  }
}
