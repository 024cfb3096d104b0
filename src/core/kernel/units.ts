/**
 * A duration, or a time since the run's start, in whole microseconds. Doubles represent these exactly for 285 years, so
 * the simulator adds them without rounding and the same seed gives the same bytes on every machine. Options are in
 * milliseconds (`…Ms`) or texts with a unit ("5s").
 */
export type Micros = number;

export function usFromMs(milliseconds: number): Micros {
  return Math.round(milliseconds * 1000);
}

export function msFromUs(micros: Micros): number {
  return micros / 1000;
}

const UNIT_MS: Readonly<Record<string, number>> = { ms: 1, s: 1000, m: 60_000, h: 3_600_000 };

/**
 * Parses `250ms`, `5s`, `1.5m` or `1h` into milliseconds. A number without a unit means seconds. Undefined if invalid.
 */
export function parseDurationMs(text: string): number | undefined {
  const match = /^(\d+(?:\.\d+)?)(ms|s|m|h)?$/.exec(text.trim());
  if (!match) return undefined;
  return Number(match[1]) * (UNIT_MS[match[2] ?? 's'] ?? Number.NaN);
}

/** "850 µs", "12.3 ms", "4.50 s" or "3 min 20 s": about three significant digits. */
export function formatDuration(micros: Micros): string {
  if (micros < 1000) return `${Math.round(micros)} µs`;
  if (micros < 1_000_000) return `${(micros / 1000).toPrecision(3)} ms`;
  if (micros < 120_000_000) return `${(micros / 1_000_000).toFixed(2)} s`;
  const seconds = Math.round(micros / 1_000_000);
  return `${Math.floor(seconds / 60)} min ${seconds % 60} s`;
}

/** A time since the run's start: "12.310 s". */
export function showTime(timeUs: Micros): string {
  return `${(timeUs / 1_000_000).toFixed(3)} s`;
}
