import type { OpenConvention } from '../../checkers/importers/conventions.js';
import { createImporter, detectFormat, type HistoryFormat } from '../../checkers/importers/formats.js';
import type { Importer, ImportOptions, UnorderedHistory } from '../../checkers/importers/importer.js';
import { inTimeOrder, OutOfOrderError, type RecordOrder } from '../../checkers/importers/order.js';
import type { RunEvent } from '../../core/history/events.js';
import { AssayError } from '../../core/kernel/errors.js';
import { cutOffNote } from '../../core/kernel/notes.js';
import { checkMemory } from '../../core/reading/memory-limit.js';
import { unreadableFileError } from '../../core/reading/read-error.js';
import { eventBatches } from './event-reader.js';
import { type ByteSource, fileSource } from './sources/source.js';
import { type CleanText, cleanText } from './text/clean-text.js';

export interface HistoryReaderOptions extends ImportOptions {
  /** Default: detected from the beginning of the file. */
  readonly format?: HistoryFormat;
}

export interface OpenHistory {
  readonly format: HistoryFormat;
  /** The events in batches, in time order. Can be read only once. */
  readonly batches: AsyncIterable<RunEvent[]>;
  /** What was skipped, cut off or assumed, in sentences. Complete once all batches are read. */
  notes(): string[];
  /** The conventions that the history leaves open. Complete once all batches are read. */
  openConventions(): OpenConvention[];
  /** Whether the events' times are the file's, and not just their places in it. Known once all batches are read. */
  isTimed(): boolean;
  /** Defined for a history of completions alone, once its only batch is read. */
  unordered(): UnorderedHistory | undefined;
}

/** Where the events of a checked history can be read again. */
export type HistorySource =
  | { readonly kind: 'run'; readonly folder: string }
  | { readonly kind: 'files'; readonly open: () => Promise<OpenHistory> };

interface Opened {
  readonly file: string;
  readonly key: string | undefined;
  readonly text: CleanText;
}

/**
 * Opens a history in any known format, from one file or from several files of the same run. Compressed files are
 * decompressed on the way.
 *
 * @throws AssayError `not-found` or `bad-file`, naming the file, and while reading also line and column
 * @throws OutOfOrderError while reading, if `order` is `written` and a record is older than the one before it
 */
export async function openHistory(
  from: string | readonly ByteSource[],
  options: HistoryReaderOptions = {},
): Promise<OpenHistory> {
  const sources = typeof from === 'string' ? [sourceOf(from)] : from;
  const files: Opened[] = [];
  for (const { name: file, key, bytes } of sources) files.push({ file, key, text: await cleanText(bytes(), file) });
  const empty = files.filter(({ text }) => /^(nil|null)?$/.test(text.head.trim()));
  const [first, ...others] = files.filter((file) => !empty.includes(file));
  if (first === undefined) {
    throw new AssayError(
      'bad-file',
      `${sources[0]?.name} is empty: it holds no operation`,
      'The run may have ended before any client began, or the test tool may have failed. Check the log of that run.',
    );
  }
  const { format = detectFormat(first.text.head, first.file), ...importing } = options;
  for (const { file, text } of others) {
    const other = options.format ?? detectFormat(text.head, file);
    if (other !== format) throw mixed(first.file, format, file, other);
  }
  const order = others.length > 0 ? 'times' : (options.order ?? 'written');
  const hasKeys = sources.some((source) => source.hasKeys);
  const notes = empty.map(({ file }) => `${file} is empty`);
  const filled = [first, ...others];
  const reader = format === 'assay' ? undefined : createImporter(format, first.file, { ...importing, order, hasKeys });
  return {
    format,
    batches: reader ? importedEvents(filled, reader, notes) : ownEvents(filled, { order }, notes),
    notes: () => [...files.flatMap(({ text }) => text.notes()), ...notes],
    openConventions: () => reader?.openConventions?.() ?? [],
    isTimed: () => !reader?.unordered && !reader?.isUntimed,
    unordered: () => reader?.unordered,
  };
}

async function* importedEvents(
  files: readonly Opened[],
  reader: Importer,
  notes: string[],
): AsyncGenerator<RunEvent[]> {
  const decoder = new TextDecoder('utf-8', { ignoreBOM: true });
  for (const { file, key, text } of files) {
    if (files.length > 1) reader.nextFile?.(file, key);
    for await (const piece of text.pieces) {
      checkMemory(file);
      const events = reader.pushBytes?.(piece) ?? reader.push(decoder.decode(piece));
      if (events.length > 0) yield events;
    }
  }
  yield reader.finish();
  notes.push(...reader.notes());
}

async function* ownEvents(
  files: readonly Opened[],
  { order }: { readonly order: RecordOrder },
  notes: string[],
): AsyncGenerator<RunEvent[]> {
  const all: RunEvent[] = [];
  let latestUs = 0;
  let line = 0;
  for (const { file, text } of files) {
    const onTornTail = (torn: number) => notes.push(cutOffNote(file, torn));
    for await (const events of eventBatches(text.pieces, file, { onTornTail })) {
      if (order === 'times') {
        for (const event of events) all.push(event);
        continue;
      }
      for (const { timeUs } of events) {
        line++;
        if (timeUs < latestUs) throw new OutOfOrderError({ line, column: 1 });
        latestUs = timeUs;
      }
      yield events;
    }
  }
  if (order === 'written') return;
  notes.push('events are ordered by their times; events with the same time count as concurrent');
  const moments = all.map((event) => ({
    event,
    at: event.timeUs,
    type: event.kind,
    process: 'process' in event ? event.process : undefined,
  }));
  yield inTimeOrder(moments).map(({ event }) => event);
}

function sourceOf(file: string): ByteSource {
  try {
    return fileSource(file);
  } catch (error) {
    throw unreadableFileError(file, error);
  }
}

function mixed(first: string, format: HistoryFormat, second: string, other: HistoryFormat): AssayError {
  return new AssayError(
    'bad-file',
    `${first} is in the format ${format}, ${second} in ${other}: files of one run must have the same format`,
    'Several files are joined into one history. Check each file by itself, or name the common format with --format.',
  );
}
