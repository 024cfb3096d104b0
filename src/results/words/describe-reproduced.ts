import { leadOf, NOT_REPRODUCED } from '../verdict/findings.js';

/**
 * Says whether a failure occurred again with its seed. Empty if that was not tried.
 *
 * @param beside the headline shown next to it, which may already say so
 */
export function describeReproduced(
  { reproduced }: { readonly reproduced?: boolean | undefined },
  beside = '',
): string[] {
  if (reproduced === undefined || beside.includes(NOT_REPRODUCED)) return [];
  return [reproduced ? 'This happened again with the same seed.' : NOT_REPRODUCED];
}

/** The sentences with which the report of a run opens. */
export function openingOf(run: Parameters<typeof leadOf>[0]): string[] {
  const lead = leadOf(run);
  return [...lead, ...describeReproduced(run, lead.join(' '))];
}
