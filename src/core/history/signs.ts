import { hideSecrets } from '../secrets/hide-secrets.js';
import { messageType } from './message-type.js';

// A guest has no trace, so its behaviour shows only in its messages, its log and its disk operations. These functions
// reduce each of those to a kind, so that similar ones compare equal.

/** How many leading words of a log line determine its kind. Later words are mostly data. */
const MOST_WORDS = 8;

/** A message's kind: its type plus the fields that are true, so that a granted vote differs from a refused one. */
export function kindOfMessage(message: unknown): string {
  let kind = messageType(message);
  if (typeof message !== 'object' || ArrayBuffer.isView(message)) return kind;
  const fields = message as Record<string, unknown>;
  for (const name in fields) if (fields[name] === true) kind += ` ${name}`;
  return kind;
}

/** The type of the bytes that a guest sends over TCP. Their first byte stands in for it, because most protocols put the type first. */
export function guessPayloadType(bytes: Uint8Array): string {
  return `bytes from ${bytes[0]}`;
}

/** No protocol uses more types of messages in a short run. */
const MOST_FIRST_BYTES = 24;

/** Removes the signs that name a first byte, if that is a length or random. They would make every run look new. */
export function withoutRandomByteTypes(signs: readonly string[]): string[] {
  const firstBytesIn = (sign: string) => sign.match(/\bbytes from \d+/g) ?? [];
  const isNoise = new Set(signs.flatMap(firstBytesIn)).size > MOST_FIRST_BYTES;
  return signs.filter((sign) => !isNoise || firstBytesIn(sign).length === 0);
}

/** The first words of the line, without those that have a digit: times, terms, names of nodes, hashes. */
export function logLineTemplate(line: string, mostWords: number = MOST_WORDS): string {
  // Templates are stored, as coverage and as the names of crashes.
  const words =
    hideSecrets(line.slice(0, 1000))
      .slice(0, 300)
      .match(/[\p{L}\d_]+/gu) ?? [];
  return words
    .filter((word) => !/\d/.test(word))
    .slice(0, mostWords)
    .join(' ');
}

/** Most steps are on the same file as the one before. */
let latest = { path: '', masked: '' };

/**
 * The kind of a disk operation: "sync /assay/data/#.wal". Temporary files have random names, so each word with a digit
 * is masked.
 */
export function kindOfDiskStep(step: string, path: string): string {
  if (path !== latest.path)
    latest = { path, masked: path.replace(/[\p{L}\d]+/gu, (word) => (/\d/.test(word) ? '#' : word)) };
  return `${step} ${latest.masked}`;
}
