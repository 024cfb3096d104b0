import { messageType } from './message-type.js';

// A guest has no trace. What it does shows in its messages, its log and its disk. These functions say which signs are alike.

/** The words of a log line that say what happened. Later ones are mostly data. */
const MOST_WORDS = 8;

/** The type, and the fields that are true: a granted vote is another kind of message than a refused one. */
export function kindOfMessage(message: unknown): string {
  let kind = messageType(message);
  if (typeof message !== 'object' || ArrayBuffer.isView(message)) return kind;
  const fields = message as Record<string, unknown>;
  for (const name in fields) if (fields[name] === true) kind += ` ${name}`;
  return kind;
}

/** The first words of the line, without those that have a digit: times, terms, names of nodes, hashes. */
export function kindOfLine(line: string): string {
  const words = line.slice(0, 300).match(/[\p{L}\d_]+/gu) ?? [];
  return words
    .filter((word) => !/\d/.test(word))
    .slice(0, MOST_WORDS)
    .join(' ');
}

/** "sync /assay/data/#.wal". Temporary files have random names, so each word with a digit is masked. */
export function kindOfStep(step: string, path: string): string {
  return `${step} ${path.replace(/[\p{L}\d]+/gu, (word) => (/\d/.test(word) ? '#' : word))}`;
}
