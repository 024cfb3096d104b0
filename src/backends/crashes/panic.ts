/**
 * - `whole-process`: it ends the process that prints it
 * - `thread`: it ends a thread or a request, and the process may live on
 * - `exception`: the same for an uncaught exception of Java or Python. A wrong command line causes one too.
 * - `fatal-line`: a message of the level "fatal", after which most loggers exit
 * - `recovered`: a panic of Go that the program has caught and logged. It may raise it again.
 * - `report`: an error that a sanitizer has found, after which the process may go on
 * - `unclassified`: any other stack trace or fatal line
 */
export type PanicKind =
  | 'whole-process'
  | 'thread'
  | 'exception'
  | 'fatal-line'
  | 'recovered'
  | 'report'
  | 'unclassified';

/** A panic found in a server's log. */
export interface Panic {
  /** Index of its first line. */
  readonly line: number;
  /** Its reason, in one line. */
  readonly reason: string;
  readonly kind: PanicKind;
  /** Present if it is one of the adapter's `fatalLines`. */
  readonly isNamed?: true;
  /** See `CrashEvent.complaint`. */
  readonly complaint?: readonly string[];
}
