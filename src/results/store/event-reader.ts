import { parseOperationLine } from '../../checkers/importers/operation-line.js';
import { EventScanner } from '../../core/history/event-scanner.js';
import type { FaultEvent, RunEvent } from '../../core/history/events.js';
import { AssayError } from '../../core/kernel/errors.js';
import { tryOrUndefined } from '../../core/kernel/thrown.js';
import { checkMemory } from '../../core/reading/memory-limit.js';
import { checkNesting } from '../../core/reading/nesting-limit.js';
import { readBytes } from '../../core/reading/read-bytes.js';
import { SkippedTextLimit } from '../../core/reading/skipped-text-limit.js';
import { upgradeEvent } from './upgrade/events.js';

export interface EventReaderOptions {
  /** Called if the last line is incomplete, as happens when the harness is killed. */
  readonly onTornTail?: (line: number) => void;
}

/**
 * Reads an NDJSON file of events, one at a time. A compressed file is decompressed on the way. If the last line is cut
 * off, it is skipped and reported to `onTornTail`; any other malformed line is an error.
 *
 * @throws AssayError `not-found` or `bad-file`, naming file and line
 */
export async function* readEvents(file: string, options: EventReaderOptions = {}): AsyncGenerator<RunEvent> {
  for await (const events of readEventBatches(file, options)) yield* events;
}

/** Like {@link readEvents}, but in batches, because a promise for each event would take longer than reading the event. */
export function readEventBatches(file: string, options: EventReaderOptions = {}): AsyncGenerator<RunEvent[]> {
  return eventBatches(readBytes(file), file, options);
}

type Codec = typeof import('../../core/history/codec.js');

const NEWLINE = 0x0a;
const CARRIAGE_RETURN = 0x0d;
/** Longest line in bytes. */
const MAX_LINE = 1 << 28;

/** Like {@link readEventBatches}, from the bytes of an open file. */
export async function* eventBatches(
  bytes: AsyncIterable<Uint8Array>,
  file: string,
  options: EventReaderOptions = {},
): AsyncGenerator<RunEvent[]> {
  const scanner = new EventScanner();
  const decoder = new TextDecoder();
  const filler = new SkippedTextLimit(file);
  let line = 0;
  /** The beginning of a line that continues in the next chunk. */
  let begun: Uint8Array[] = [];
  let begunLength = 0;
  // The decoder for malformed lines and for events other than client operations. It is loaded lazily, because its
  // schemas are slow to load, and cached, because an import per line would take twenty times as long as decoding the
  // line.
  let codec: Codec | undefined;
  const loadCodec = async (): Promise<Codec> => (codec ??= await import('../../core/history/codec.js'));
  const decode = (content: string, { decodeEvent }: Codec): RunEvent => {
    checkNesting(content, file, line);
    return upgradeEvent(decodeEvent(content, { file, line }));
  };
  const textOf = (piece: Uint8Array, start: number, end: number) =>
    decoder.decode(piece.subarray(start, piece[end - 1] === CARRIAGE_RETURN ? end - 1 : end));

  for await (let piece of bytes) {
    if (begunLength > 0) {
      const first = piece.indexOf(NEWLINE);
      if (first < 0) {
        begun.push(piece);
        begunLength += piece.length;
        if (begunLength > MAX_LINE) throw tooLong(file, line + 1);
        continue;
      }
      piece = Buffer.concat([...begun, piece]);
      begun = [];
      begunLength = 0;
    }
    checkMemory(file);
    const events: RunEvent[] = [];
    let start = 0;
    for (let end = piece.indexOf(NEWLINE); end >= 0; end = piece.indexOf(NEWLINE, start)) {
      line++;
      const scanned = scanner.scan(piece, start, end);
      if (scanned) {
        filler.keep(end - start);
        events.push(scanned);
      } else {
        const content = start === end ? '' : textOf(piece, start, end);
        const { length } = content.trim();
        filler.keep(length);
        filler.skipLine(content.length - length);
        if (length > 0) events.push(parseOperationLine(content) ?? decode(content, codec ?? (await loadCodec())));
      }
      start = end + 1;
    }
    if (start < piece.length) {
      begun.push(piece.slice(start));
      begunLength = piece.length - start;
    }
    if (events.length > 0) yield events;
  }
  const whole = Buffer.concat(begun);
  const rest = textOf(whole, 0, whole.length);
  if (rest.trim() === '') return;
  line++;
  let last: RunEvent;
  try {
    last = parseOperationLine(rest) ?? decode(rest, await loadCodec());
  } catch (error) {
    // Decide whether the last line was cut off. Assay ends every line with a newline, so a line without one was cut
    // off, unless it is complete JSON or does not begin like JSON.
    if (tryOrUndefined(() => JSON.parse(rest)) !== undefined || !rest.trimStart().startsWith('{')) throw error;
    options.onTornTail?.(line);
    return;
  }
  yield [last];
}

function tooLong(file: string, line: number): AssayError {
  return new AssayError('bad-file', `${file}, line ${line} is longer than ${MAX_LINE} bytes`, 'Is this a history?');
}

/** The faults in a history, whose last line may be cut off. */
export async function readFaults(file: string): Promise<FaultEvent[]> {
  const faults: FaultEvent[] = [];
  for await (const events of readEventBatches(file))
    for (const event of events) if (event.kind === 'fault') faults.push(event);
  return faults;
}
