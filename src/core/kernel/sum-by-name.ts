/** Adds up the numbers that have the same name. */
export function sumByName(all: readonly (Readonly<Record<string, number>> | undefined)[]): Record<string, number> {
  const sums: Record<string, number> = {};
  for (const [name, number] of all.flatMap((each) => Object.entries(each ?? {})))
    sums[name] = (sums[name] ?? 0) + number;
  return sums;
}
