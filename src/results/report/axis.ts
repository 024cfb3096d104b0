/** Positions of about `count` ticks within [from, to]. Their distance is 1, 2 or 5 times a power of ten. */
export function ticks(from: number, to: number, count: number): number[] {
  const span = to - from;
  if (!(span > 0) || count < 1) return [];
  const rough = span / count;
  const power = 10 ** Math.floor(Math.log10(rough));
  const step = power * ([1, 2, 5, 10].find((factor) => factor * power >= rough) ?? 10);
  const result: number[] = [];
  // Multiply instead of adding up steps, because floating-point sums drift.
  for (let index = Math.ceil(from / step); index * step <= to; index++) result.push(index * step);
  return result;
}

/** "12.35 s": a time since the run's start, with enough digits to tell apart times that differ by `stepUs`. */
export function formatTime(timeUs: number, stepUs: number): string {
  const digits = Math.min(6, Math.max(0, -Math.floor(Math.log10(Math.max(stepUs, 1) / 1e6) + 1e-9)));
  return `${(timeUs / 1e6).toFixed(digits)} s`;
}
