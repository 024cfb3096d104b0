/** Whether a violation occurred again with its seed, in a sentence. No sentence if that was not tried. */
export function describeReproduced({ reproduced }: { readonly reproduced?: boolean | undefined }): string[] {
  if (reproduced === undefined) return [];
  return reproduced
    ? ['The violation occurred again with the same seed.']
    : ['The violation did not occur again with the same seed, so a replay may not show it. It counts all the same.'];
}
