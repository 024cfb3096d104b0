const PLAIN: readonly (readonly [stored: RegExp, shown: string])[] = [
  [/^varied run(?= \d)/, 'randomized run'],
  [/^calibration(?= \()/, 'measuring timings'],
  [/\bclassic sequences\b/, 'standard fault scenarios'],
  [/\bevery fault meets every other\b/, 'all pairs of faults'],
  [/^held threads\b/, 'thread pauses'],
  [/^changes of members\b/, 'membership changes'],
];

/**
 * The title of a run, or the name of a fault scenario, as users read it. The stored names cannot change: seeds are
 * derived from them, and a resumed campaign finds its runs by them.
 */
export function plainName(stored: string): string {
  return PLAIN.reduce((name, [pattern, shown]) => name.replace(pattern, shown), stored);
}
