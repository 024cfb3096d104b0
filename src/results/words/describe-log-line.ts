import { stripVTControlCharacters } from 'node:util';
import { structuredLine } from '../../core/kernel/log-lines.js';

const MAX_LENGTH = 1000;

/** A line of a log for reading: without colours, and cut if it is long. A line of JSON becomes "warn: no leader term=3". */
export function describeLogLine(line: string): string {
  const whole = structuredLine(line) ?? line;
  const text = /\p{Cc}/u.test(whole) ? stripVTControlCharacters(whole) : whole;
  return text.length > MAX_LENGTH ? `${text.slice(0, MAX_LENGTH)} …` : text;
}
