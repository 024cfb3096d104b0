import { relative, sep } from 'node:path';

const WIDTH = 120;

/** Source text that {@link literal} leaves as it is. */
export class RawSource {
  constructor(readonly text: string) {}
}

/** The key of a field whose value {@link literal} spreads into the object. */
export const SPREAD = '...';

export function quoted(text: string): string {
  return `'${JSON.stringify(text)
    .slice(1, -1)
    .replace(/\\(.)|'/g, (all, sign) => (sign === '"' ? '"' : all === "'" ? "\\'" : all))}'`;
}

/** The URL of a file, for a module in `folder`. */
export function urlFrom(folder: string, path: string): RawSource {
  const parts = relative(folder, path).split(sep);
  const escaped = parts.map((part) => part.replace(/[%#?\\\t\n\r]/g, encodeURIComponent)).join('/');
  return new RawSource(`new URL(${quoted(escaped.startsWith('..') ? escaped : `./${escaped}`)}, import.meta.url)`);
}

/** A value as TypeScript, on one line if it fits. Fields that are undefined are left out. */
export function literal(value: unknown, indent: string, used = indent.length + 12): string {
  if (value instanceof RawSource) return value.text;
  if (typeof value === 'string') return quoted(value);
  if (typeof value !== 'object' || value === null) return String(value);
  const inner = `${indent}  `;
  const items = Array.isArray(value)
    ? value.map((item) => literal(item, inner))
    : Object.entries(value).flatMap(([name, field]) => {
        if (name === SPREAD) return [SPREAD + literal(field, inner)];
        const key = /^[a-z_]\w*$/i.test(name) ? name : quoted(name);
        return field === undefined ? [] : [`${key}: ${literal(field, inner, inner.length + key.length + 3)}`];
      });
  const line = Array.isArray(value) ? `[${items.join(', ')}]` : items.length === 0 ? '{}' : `{ ${items.join(', ')} }`;
  if (used + line.length <= WIDTH && !line.includes('\n')) return line;
  const lines = Array.isArray(value) ? flagsWithValues(items) : items;
  return `${line[0]}\n${lines.map((item) => `${inner}${item},\n`).join('')}${indent}${line.at(-1)}`;
}

/** Keeps `'--name', 'n1'` on one line. */
function flagsWithValues(items: readonly string[]): string[] {
  const lines: string[] = [];
  for (const [index, item] of items.entries()) {
    const isValue = /^'-[^=]*$/.test(items[index - 1] ?? '') && !item.startsWith("'-");
    lines.push(isValue ? `${lines.pop()}, ${item}` : item);
  }
  return lines;
}

/** Begins the comment above each line that only the user can write. */
export const TODO = '// TODO: ';
