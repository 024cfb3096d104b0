const PLAIN: readonly (readonly [recorded: RegExp, shown: string])[] = [
  [/\(the harness gave up after\b/g, '(Assay gave up after'],
  [/\boffset from the harness\b/g, "offset from Assay's clock"],
  [/^the audit of episode\b/, 'the data-loss check of episode'],
  [/\bsequence(s?) of faults\b/, 'scripted scenario$1'],
  [/\bout of its sequence$/, 'out of its scripted scenario'],
  [/\bis held as it enters\b/, 'is paused as it enters'],
];

/**
 * The text of a note, or the detail of a probe, as users read it. The recorded texts cannot change: they are part of the
 * hash that a replay compares.
 */
export function plainEventText(recorded: string): string {
  return PLAIN.reduce((text, [pattern, shown]) => text.replace(pattern, shown), recorded);
}
