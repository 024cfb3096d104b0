import { hash53 } from '../../core/kernel/hash.js';
import { isBase64, isStackLine, readLogLine } from '../../core/kernel/log-lines.js';
import { wordsOf } from '../../core/ports/function-names.js';
import { hideSecrets } from '../../core/secrets/hide-secrets.js';
import { traitsOfOption } from './option-traits.js';

// The names under which signs are counted. Campaigns store them, so a change makes resumed ones see new signs.

const LINE = 'L ';
const FUNCTION = 'F ';

const MOST = { words: 18, characters: 400, remembered: 10_000 } as const;

/** The level of an entry that complains. */
const COMPLAINT = /^L (warn|error|fatal|panic):/;
/** Each fault of the network shows in many such errors. */
const OF_NETWORK = /time(d )?out|deadline|cancel|connect|closed|broken pipe|unreachable|no route|\bEOF\b/i;
/** A quotation, perhaps without its end, or any other word. */
const TOKEN = /"(?:[^"\\]|\\.)*"?|[^\s"]+/g;
/** Bytes that were printed as text, escaped or as odd characters in a quotation. The letters beside them are bytes too. */
const BYTES = /\\(x[\da-f]{2}|u[\da-f]{4}|[0-3][0-7]{2})|\uFFFD|^".*[^ -~]/i;
const NAME_OF_DATE = /^(Mon|Tue|Wed|Thu|Fri|Sat|Sun|Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec)$/;

/** Most lines differ from an earlier one only in digits, and looking that up is much cheaper than reading them. */
const remembered = new Map<string, string | undefined>();

/**
 * The kind of a line: its level, and the words of its message and its error, without numbers, ids, addresses, times,
 * bytes and base64. Undefined for a line of a stack, or without a word.
 *
 * The coverage of a hunt without episodes has the coarser `logLineTemplate`.
 */
export function signOfLine(line: string): string | undefined {
  if (line.length > MOST.characters) return readSign(line);
  const alike = line.replace(/\d[\da-f]*/g, '0');
  if (remembered.has(alike)) return remembered.get(alike);
  if (remembered.size >= MOST.remembered) remembered.clear();
  const sign = readSign(line);
  remembered.set(alike, sign);
  return sign;
}

function readSign(line: string): string | undefined {
  if (isStackLine(line)) return undefined;
  const { level, message, fields } = readLogLine(hideSecrets(line));
  const errors = fields.flatMap(([name, value]) => (/^err(or)?$/.test(name) && !OF_NETWORK.test(value) ? value : []));
  const names = message === '' ? fields.map(([name]) => name) : [];
  const text = [message, ...names, ...errors]
    .join(' ')
    .slice(0, MOST.characters)
    .replace(TOKEN, (token) => (BYTES.test(token) ? '' : token))
    // The package of a class, or a host's name.
    .replace(/\b(?:[a-z]+\.){2,}/g, '')
    .replace(/[A-Za-z\d+/]{2,}=*/g, (word) => (isBase64(word) ? '' : word));
  // A set, so that lists of any length are alike.
  const words = [...new Set(text.match(/[\p{L}\d_]+/gu))].filter((word) => !isData(word)).slice(0, MOST.words);
  return words.length === 0 ? undefined : `${LINE}${level ? `${level}: ` : ''}${words.join(' ')}`;
}

function isData(word: string): boolean {
  if (/\d|^[a-f]{7,}$|^[a-f]$/.test(word) || NAME_OF_DATE.test(word)) return true;
  // Random letters change their case more often than a name does.
  return word.length >= 6 && /^[A-Za-z]+$/.test(word) && word.length < 3 * wordsOf(word).split(' ').length;
}

/** A hash, because a program has thousands of long names. */
export function signOfFunction(name: string): string {
  return `${FUNCTION}${hash53(name).toString(36)}`;
}

/** Undefined for a duration or a large number, which no two runs share. */
export function signOfOption(name: string, value: unknown): string | undefined {
  const [exact, tiny] = traitsOfOption(name, value);
  return typeof value !== 'boolean' && Number.isFinite(Number(value)) ? tiny : exact;
}

export function isLogLineSign(sign: string): boolean {
  return sign.startsWith(LINE);
}

export function isLineOrFunctionSign(sign: string): boolean {
  return isLogLineSign(sign) || sign.startsWith(FUNCTION);
}

export function isWarningSign(sign: string): boolean {
  return COMPLAINT.test(sign);
}
