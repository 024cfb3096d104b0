/** An estimate may be wrong by this factor, so a budget surely suffices only with that much to spare. */
export const ESTIMATE_MARGIN = 1.5;

/** The flag to advise for an estimated time: "--budget 40s", "--budget 4m". */
export function budgetFlagFor(neededMs: number): string {
  const seconds = Math.max(1, (ESTIMATE_MARGIN * neededMs) / 1000);
  const step = seconds <= 30 ? 5 : seconds <= 120 ? 10 : seconds <= 300 ? 30 : 60;
  const rounded = step * Math.ceil(seconds / step);
  return `--budget ${rounded % 60 === 0 ? `${rounded / 60}m` : `${rounded}s`}`;
}
