import { LineSplitter } from '../kernel/line-splitter.js';
import { asUtf8 } from './encoding.js';
import { MAX_RECORD_LENGTH, rejectLongLine } from './malformed.js';
import { checkMemory } from './memory-limit.js';
import { decoded, readBytes } from './read-bytes.js';
import { SkippedTextLimit } from './skipped-text-limit.js';

export interface Line {
  readonly text: string;
  /** Starts at 1. */
  readonly number: number;
  /** Whether the line has no newline at its end. A killed process leaves such a last line. */
  readonly open: boolean;
}

/**
 * The lines of a text file, one at a time. A compressed file is decompressed on the way.
 *
 * @throws AssayError `not-found` or `bad-file`
 */
export async function* readLines(file: string): AsyncGenerator<Line> {
  for await (const lines of readLineBatches(file)) for (const line of lines) yield line;
}

/** Like {@link readLines}, but many lines at a time. Awaiting each line takes longer than reading it. */
export async function* readLineBatches(file: string, bytes = readBytes(file)): AsyncGenerator<readonly Line[]> {
  const filler = new SkippedTextLimit(file);
  const batch: Line[] = [];
  let number = 0;
  const onLine = (text: string) => {
    const { length } = text.trim();
    filler.keep(length);
    filler.skipLine(text.length - length);
    batch.push({ text, number: ++number, open: false });
  };
  const lines = new LineSplitter<string>(MAX_RECORD_LENGTH, onLine, () => rejectLongLine(file, number + 1));
  for await (const piece of decoded(bytes)) {
    checkMemory(file);
    lines.push(piece);
    yield batch.splice(0);
  }
  const rest = lines.unfinished(MAX_RECORD_LENGTH);
  if (rest !== '') yield [{ text: rest, number: number + 1, open: true }];
}

/** Like {@link readLineBatches}, for a trace that another program wrote: {@link asUtf8} checks its encoding. */
export function readTraceLines(file: string): AsyncGenerator<readonly Line[]> {
  return readLineBatches(file, asUtf8(readBytes(file), file));
}
