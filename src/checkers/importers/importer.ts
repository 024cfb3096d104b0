import type { RunEvent } from '../../core/history/events.js';
import type { DialectOptions } from './dialects.js';
import type { Order } from './order.js';

/** What is known about a history besides its text. */
export interface ImportOptions extends DialectOptions {
  /** Default: `written`. */
  readonly order?: Order;
  /** Whether the run's folder shows that it has independent keys. */
  readonly hasKeys?: boolean;
  /** An operation to refuse, by the time of its invocation. The error names its place in the file. */
  readonly refused?: { readonly timeUs: number; readonly what: string; readonly wayOut: string };
}

/**
 * Reads a history of another tool: takes the text in pieces and returns events. It keeps only an unfinished record and
 * the operations that have not returned, never the whole text.
 */
export interface Importer {
  /**
   * Returns the events that this piece completes, in the order of the history.
   *
   * @throws AssayError `bad-file`, naming file, line and column
   * @throws OutOfOrder if the records are read as written and their times go backwards
   */
  push(text: string): RunEvent[];
  /** Like `push`, for UTF-8. A piece ends at the end of a line, or between two characters of a very long line. */
  pushBytes?(bytes: Uint8Array): RunEvent[];
  /**
   * Announces that the text of another file of the same run follows.
   *
   * @param key the key of all its operations, if the run has a file for each key
   */
  nextFile?(file: string, key?: string): void;
  /** Returns the remaining events. Called once, after the last piece. */
  finish(): RunEvent[];
  /** Remarks for the reader, after `finish`: what was skipped, cut off or assumed. */
  notes(): string[];
}
