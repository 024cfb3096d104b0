import { isFrame } from '../../../core/history/stack-frames.js';
import type { Crash } from './brief-crash-signature.js';

/** A word of hexadecimal digits that has no decimal one, and is no part of a name or a path. */
const LETTERS_ONLY = /(?<=^|[\s,:=([])(?:[a-f]+|[A-F]+)(?=$|[\s,:;)\]]|\.(?:$|\s))/g;

const WORD = /^(add|added|bad|dead|face|faced|fed|feed|decade|aead|abc)$/i;
const ABBREVIATION = /^(db|fd|ca|cf|dc|ec)$/i;
const BEFORE_NUMBER = /\b(epoch|term|index|z?x?id|ballot|round|view|offset|version|hash|crc|checksum|got|than)\W+$/i;
const AFTER_NUMBER = /^(\W*$|[,:;.)\]]| [<>=!]| (is|was|has|does|and|but|or|to|of|for|from|in|at|on|than|vs|with)\b)/;
const BEFORE_BE = /\b(to|not|cannot|must|should|can|could|will|would|may|might|never|always|only|n't|t) $/i;

/** The letters in a failed condition are variables. */
const CONDITION = /assert|check failed|==> /i;

/** Turns "The current epoch, c, is older" into "The current epoch, 0, is older". Names leave out words with digits. */
export function maskHexNumbers(line: string): string {
  return line.replace(LETTERS_ONLY, (word, at: number) =>
    isNumber(word, line.slice(Math.max(0, at - 20), at), line.slice(at + word.length)) ? '0' : word,
  );
}

/** The crash with {@link maskHexNumbers} applied to its messages. */
export function withoutHexNumbers(crash: Crash): Crash {
  const masked = (line: string): string =>
    /^\s/.test(line) || CONDITION.test(line.replace(/AssertionError: /, '')) || isFrame(line)
      ? line
      : maskHexNumbers(line);
  const { log, reason, exception } = crash;
  return {
    ...crash,
    log: log.map(masked),
    ...(reason !== undefined && { reason: masked(reason) }),
    ...(exception && { exception: exception.map(masked) }),
  };
}

function isNumber(word: string, before: string, after: string): boolean {
  if (/^a$/i.test(word)) return AFTER_NUMBER.test(after);
  if (/^be$/i.test(word)) return !BEFORE_BE.test(before);
  return ABBREVIATION.test(word) ? BEFORE_NUMBER.test(before) : !WORD.test(word);
}
