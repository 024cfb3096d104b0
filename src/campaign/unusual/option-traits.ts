/** A numeric option up to this value counts as tiny: a short run reaches such a limit. */
const TINY = 16;

/** The option's value, and then whether it is tiny. A duration has no traits. */
export function traitsOfOption(name: string, value: unknown): string[] {
  if (/^[\d.]+ms$/.test(String(value))) return [];
  return [`--${name}=${value}`, ...(Number(value) <= TINY ? [`--${name} is tiny`] : [])];
}
