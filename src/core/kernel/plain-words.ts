const PLAIN: readonly (readonly [stored: RegExp, shown: string])[] = [
  // Titles of runs and names of fault scenarios: seeds are derived from them, and a resumed campaign finds its runs by them.
  [/^varied run(?= \d)/, 'randomized run'],
  [/^calibration(?= \()/, 'measuring timings'],
  [/\bclassic sequences\b/, 'standard fault scenarios'],
  [/\bevery fault meets every other\b/, 'all pairs of faults'],
  [/^held threads\b/, 'thread pauses'],
  [/^changes of members\b/, 'membership changes'],
  // Notes and the details of probes in the histories of older versions.
  [/\(the harness gave up after\b/g, '(Assay gave up after'],
  [/\bhas not gave a vote to\b/g, 'has not promoted'],
  [/\boffset from the harness\b/g, "offset from Assay's clock"],
  [/^the audit of episode\b/, 'the data-loss check of episode'],
  [/\bsequence(s?) of faults\b/, 'scripted scenario$1'],
  [/\bout of its sequence$/, 'out of its scripted scenario'],
  [/\bis held as it enters\b/, 'is paused as it enters'],
];

/** Rewords a text for users, where the stored form of that text cannot change. */
export function rewordForUsers(stored: string): string {
  return PLAIN.reduce((text, [pattern, shown]) => text.replace(pattern, shown), stored);
}
