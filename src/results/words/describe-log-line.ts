import { stripVTControlCharacters } from 'node:util';

const MAX_LENGTH = 1000;

/** A line of a log for reading: without colours, and cut if it is long. A line of JSON becomes "warn: no leader term=3". */
export function describeLogLine(line: string): string {
  const text = stripVTControlCharacters(structured(line) ?? line);
  return text.length > MAX_LENGTH ? `${text.slice(0, MAX_LENGTH)} …` : text;
}

/** Undefined unless the line is JSON with a message. Its own time is left out, because the page shows the run's. */
function structured(line: string): string | undefined {
  if (!line.startsWith('{')) return undefined;
  try {
    const { level, time: _, ts: __, ...fields } = JSON.parse(line) as Record<string, unknown>;
    const { ['msg' in fields ? 'msg' : 'message']: message, ...rest } = fields;
    if (typeof message !== 'string') return undefined;
    const pairs = Object.entries(rest).map(([name, value]) => `${name}=${JSON.stringify(value)}`);
    return [level === undefined ? message : `${level}: ${message}`, ...pairs].join(' ');
  } catch {
    return undefined;
  }
}
