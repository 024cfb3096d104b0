import type { Micros } from '../../../core/kernel/units.js';

/** A gap between two events is drawn at most this many times as long as the median gap. */
const LONGEST_PAUSE = 6;

/** Maps times to an axis from 0 to 1. Long gaps without events are compressed, to leave room for the events. */
export function gaplessScale(times: readonly Micros[]): (timeUs: Micros) => number {
  const sorted = [...new Set(times)].sort((left, right) => left - right);
  const pauses = sorted.slice(1).map((timeUs, index) => timeUs - (sorted[index] ?? 0));
  const usual = [...pauses].sort((left, right) => left - right)[pauses.length >> 1] ?? 1;
  const places = [0];
  for (const pause of pauses) places.push((places.at(-1) ?? 0) + Math.min(pause, LONGEST_PAUSE * usual));
  const length = places.at(-1) || 1;
  return (timeUs) => {
    const next = sorted.findIndex((each) => each >= timeUs);
    if (next === 0) return 0;
    if (next < 0) return 1;
    const [from = 0, to = 1] = [sorted[next - 1], sorted[next]];
    const [start = 0, end = 0] = [places[next - 1], places[next]];
    return (start + ((timeUs - from) / (to - from)) * (end - start)) / length;
  };
}
