const PLAIN: readonly (readonly [stored: RegExp, shown: string])[] = [
  // Titles of runs and names of fault scenarios: seeds are derived from them, and a resumed campaign finds its runs by them.
  [/^varied run(?= \d)/, 'randomized run'],
  [/^calibration(?= \()/, 'measuring timings'],
  [/\bclassic sequences\b/, 'standard fault scenarios'],
  [/\bevery fault meets every other\b/, 'all pairs of faults'],
  [/^held threads\b/, 'thread pauses'],
  [/^changes of members\b/, 'membership changes'],
];

/** Rewords a text for users, where the stored form of that text cannot change. */
export function rewordForUsers(stored: string): string {
  return PLAIN.reduce((text, [pattern, shown]) => text.replace(pattern, shown), stored);
}
