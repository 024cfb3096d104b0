/** "statesVisited" → "states visited". The name of a property, such as "ElectionSafety", stays as it is. */
export function camelCaseToWords(name: string): string {
  if (/^[A-Z]/.test(name)) return name;
  return name
    .replace(/([a-z0-9])([A-Z])/g, (_, before: string, after: string) => `${before} ${after.toLowerCase()}`)
    .replace(/[-_]/g, ' ');
}
