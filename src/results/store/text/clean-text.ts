import { asUtf8 } from '../../../core/reading/encoding.js';
import { MIN_SKIPPED_LINE_COST, SkippedTextLimit } from '../../../core/reading/skipped-text-limit.js';
import { NEWLINE, newlinesIn } from '../../../core/reading/whole-lines.js';
import { DecorationStripper } from './decoration.js';

/** How many bytes are read to detect a text's format and its decoration (see {@link DecorationStripper}). */
const HEAD = 64 * 1024;
const LONGEST_INDENT = 256;
const TAB = 0x09;
const CARRIAGE_RETURN = 0x0d;
const SPACE = 0x20;
const ESCAPE = 0x1b;

/** A text without the artefacts of copying, saving or printing it. */
export interface CleanText {
  /** The beginning of the text, from its first line that is not blank. */
  readonly head: string;
  /** The whole text as UTF-8. Pieces end at line ends, except within very long lines. Can be read only once. */
  readonly pieces: AsyncIterable<Uint8Array>;
  /** What was skipped, in sentences. Complete once the text is read. */
  notes(): string[];
}

/**
 * Cleans the text of a foreign history: converts it to UTF-8, and removes byte order marks, terminal
 * colours, log prefixes and lines above the records. Values stay unchanged, and lines keep their numbers.
 */
export async function cleanText(bytes: AsyncIterable<Uint8Array>, file: string): Promise<CleanText> {
  const lines = asUtf8(bytes, file);
  const begun: Uint8Array[] = [];
  let length = 0;
  const filler = new SkippedTextLimit(file);
  /** Number of leading chunks that contain only whitespace. */
  let blank = 0;
  while (length < HEAD) {
    const next = await lines.next();
    if (next.done) break;
    begun.push(next.value);
    length += length > 0 ? next.value.length : withoutLeadingBlanks(next.value).length;
    if (length > 0) continue;
    blank++;
    filler.skip(Math.max(next.value.length, MIN_SKIPPED_LINE_COST * newlinesIn(next.value)));
  }
  const decoder = new TextDecoder();
  const headOf = (pieces: readonly Uint8Array[]) =>
    decoder.decode(withoutLeadingBlanks(Buffer.concat(pieces.slice(blank))).subarray(0, HEAD));
  const blankLines = begun.slice(0, blank + 1).reduce((sum, piece) => sum + leadingNewlines(piece), 0);
  const decoration = new DecorationStripper(headOf(begun), blankLines);
  const cleaned = (utf8: Uint8Array): Uint8Array => {
    const clean =
      decoration.isPresent || utf8.includes(ESCAPE)
        ? new TextEncoder().encode(decoration.remove(decoder.decode(utf8)))
        : utf8;
    if (decoration.isPresent) decoration.countLines(newlinesIn(utf8));
    filler.keep(clean.length);
    filler.skip(utf8.length - clean.length);
    return clean;
  };
  const head = begun.map(cleaned);
  async function* pieces(): AsyncGenerator<Uint8Array> {
    yield* head.splice(0);
    for await (const piece of lines) yield cleaned(piece);
  }
  return { head: headOf(head), pieces: pieces(), notes: () => decoration.notes() };
}

/** Skips leading blank lines, and also a very long indentation of the first other line. */
function withoutLeadingBlanks(bytes: Uint8Array): Uint8Array {
  let first = 0;
  while (first < bytes.length && isBlank(bytes[first] as number)) first++;
  if (first === bytes.length) return bytes.subarray(first);
  return bytes.subarray(Math.max(bytes.lastIndexOf(NEWLINE, first) + 1, first - LONGEST_INDENT));
}

const isBlank = (byte: number): boolean => byte === SPACE || (byte >= TAB && byte <= CARRIAGE_RETURN);

function leadingNewlines(bytes: Uint8Array): number {
  return newlinesIn(bytes.subarray(0, bytes.length - withoutLeadingBlanks(bytes).length));
}
