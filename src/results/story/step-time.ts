import type { Micros } from '../../core/kernel/units.js';

/** Reports round times to milliseconds. Everything that they show at a time has happened this much after it. */
export const ROUNDING_US = 499;

/**
 * When a step has happened: at the time or the end of the period with which it begins, or else at the latest time that
 * it names before the violation. A step without such a time explains the violation.
 */
export function parseStep(sentence: string, provenUs: Micros): { timeUs: Micros | undefined; text: string } {
  const [line = ''] = sentence.split('\n', 1);
  const [, period, text = line] = /^(\d+\.\d{3} s[^:]{0,30}): (.*)/.exec(line) ?? [];
  const named = [...(period ?? line).matchAll(/\b(\d+\.\d{3}) s\b/g)].map(([, seconds]) =>
    Math.round(Number(seconds) * 1e6),
  );
  const times = period ? named : named.filter((timeUs) => timeUs + ROUNDING_US < provenUs);
  return { timeUs: times.length > 0 ? Math.max(...times) : undefined, text };
}
