// What the last screens of campaigns share.
import { stripVTControlCharacters } from 'node:util';

export const COLUMNS = 80;

/** The most lines that the summary of a campaign takes. */
export const MOST_LINES = { valid: 24, invalid: 30 } as const;

/** A line, or nothing. */
export type Line = string | false | undefined;

export function texts(lines: readonly Line[]): string[] {
  return lines.filter((line) => typeof line === 'string');
}

/** How many lines of the screen these take, if the terminal breaks the long ones. */
export function heightOf(lines: readonly string[]): number {
  return lines
    .flatMap((text) => stripVTControlCharacters(text).split('\n'))
    .reduce((sum, { length }) => sum + Math.max(1, Math.ceil(length / COLUMNS)), 0);
}

/**
 * Renders a screen with as many of its optional parts as fit. A part is shown whole or not at all.
 *
 * @param parts the most important first
 */
export function fitted<Part>(
  parts: readonly Part[],
  mostLines: number,
  render: (shown: ReadonlySet<Part>) => string[],
): string[] {
  const all = render(new Set(parts));
  if (heightOf(all) <= mostLines) return all;
  const shown = new Set<Part>();
  for (const part of parts) if (heightOf(render(new Set([...shown, part]))) <= mostLines) shown.add(part);
  return render(shown);
}
