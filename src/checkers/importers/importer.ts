import type { RunEvent, Value } from '../../core/history/events.js';
import type { FilePosition } from '../../core/reading/malformed.js';
import type { ConventionName, OpenConvention } from './conventions.js';
import type { DialectOptions } from './dialects.js';
import type { RecordOrder } from './order.js';

/** What is known about a history besides its text. */
export interface ImportOptions extends DialectOptions {
  /** Default: `written`. */
  readonly order?: RecordOrder;
  /** The conventions that get their other reading, if the history leaves them open. Default: none. */
  readonly otherwise?: readonly ConventionName[];
  /** The objects' initial value, if the user has given one. */
  readonly initial?: Value;
  /** Whether the layout of the run's folder shows that it has independent keys (jepsen.independent). */
  readonly hasKeys?: boolean;
  /** Makes the import fail at the operation invoked at `timeUs`, so that the error can name its place in the file. */
  readonly refused?: { readonly timeUs: number; readonly what: string; readonly wayOut: string };
}

/** A history of completions alone. Its events are those of concurrent operations, each by a process of its own. */
export interface UnorderedHistory {
  /** The first operation that was left out, because its completion does not show what was requested. */
  readonly withoutRequest: FilePosition | undefined;
}

/**
 * A streaming parser for another tool's history: takes the text in chunks and returns events. It buffers only an
 * unfinished record and the operations in flight, never the whole text.
 */
export interface Importer {
  /**
   * Returns the events that this chunk completes, in the order of the history.
   *
   * @throws AssayError `bad-file`, naming file, line and column
   * @throws OutOfOrderError if the records are read in file order and their times go backwards
   */
  push(text: string): RunEvent[];
  /** Like `push`, for UTF-8 bytes. A chunk ends at the end of a line, or between two characters of a very long line. */
  pushBytes?(bytes: Uint8Array): RunEvent[];
  /**
   * Announces that the following text comes from another file of the same run.
   *
   * @param key the key of all operations in that file, if the run has a file for each key
   */
  nextFile?(file: string, key?: string): void;
  /** Returns the remaining events. Called once, after the last chunk. */
  finish(): RunEvent[];
  /** Remarks for the reader, after `finish`: what was skipped, cut off or assumed. */
  notes(): string[];
  /** After `finish`: the conventions that the history leaves open. */
  openConventions?(): OpenConvention[];
  /** After `finish`: true if no record has a time. */
  readonly isUntimed?: boolean;
  /** Set for a history of completions alone, whose events all come from `finish`. */
  readonly unordered?: UnorderedHistory | undefined;
}
