import { AssayError } from '../core/kernel/errors.js';
import { unusedInputNote } from '../core/kernel/notes.js';
import { printable } from '../core/kernel/printable.js';
import { hideSecrets } from '../core/secrets/hide-secrets.js';
import { colours, showsColours } from '../results/report/terminal-colours.js';
import { asPluginError, withPluginStack } from '../run/catalogue/plugin-stack.js';
import { docsHintForError } from './docs/hints.js';
import { EXIT, exitCodeOfError } from './exit-codes.js';

/** Signals that come this close together count as one: npm and `timeout` pass on the one that a terminal has sent too. */
export const SIGNAL_DEBOUNCE_MS = 200;

/**
 * One invocation of `assay`: its output, its signals and its exit code. Results go to stdout; progress, hints and errors go
 * to stderr, so that `assay … --json | jq` and `assay … > file` hold nothing but the result.
 */
export class Session {
  /** One of {@link EXIT}, or that of a user's command that Assay has run. */
  exitCode: number = EXIT.valid;
  /** The working directory, which an archive replaces by its own. Plugins and results are found relative to it. */
  folder = process.cwd();
  private readonly abort = new AbortController();
  private readonly noted = new Set<string>();
  /** Whether results are printed with all details, as `--verbose` asks. */
  verbose = false;
  /** Whether anything has been printed to stderr. */
  hasNoted = false;
  /** When an earlier step of the command last wrote a progress line, on the clock `Date.now`. */
  progressWrittenMs = 0;
  /** Whether the output goes to a file on a full disk. The command still finishes, since it may find a violation. */
  hasLostOutput = false;
  /** Prints the result so far and sets the exit code, if a second signal ends the process. */
  lastWords: (() => void) | undefined;
  private wroteJson = false;
  private clearProgress: (() => void) | undefined;

  /** @param startedMs since when the user has waited, on the clock `performance.now`. A budget counts from then. */
  constructor(
    private readonly json: boolean,
    readonly startedMs = performance.now(),
  ) {
    // If nobody reads the output any more (`assay list | head -1`, a closed terminal), the command still finishes.
    for (const stream of [process.stdout, process.stderr]) stream.on('error', (error) => this.lostOutput(error));
  }

  /** Aborted by the first SIGINT, SIGTERM or SIGHUP: commands then end early and clean up. */
  get signal(): AbortSignal {
    return this.abort.signal;
  }

  /** Prints a line of the result. Prints nothing with `--json`, where the result is one document. */
  print(text = ''): void {
    if (!this.json) process.stdout.write(lineOf(text));
  }

  /** Prints the result as one JSON document, only with `--json`. Later calls print nothing. */
  printJson(document: unknown): void {
    if (!this.json || this.wroteJson) return;
    this.wroteJson = true;
    process.stdout.write(`${printable(JSON.stringify(document, null, 2), 'json')}\n`);
  }

  /** Prints a remark to stderr. */
  note(text: string): void {
    this.hasNoted = true;
    process.stderr.write(lineOf(text));
  }

  /** Prints a remark while a progress line may be shown. */
  noteBesideProgress(text: string): void {
    this.clearProgress?.();
    this.note(text);
  }

  /** Tells the user that something on the command line had no effect. */
  noteUnused(what: string, reason: string): void {
    this.note(unusedInputNote(what, reason));
  }

  /** Prints a remark unless it was printed before. */
  noteOnce(text: string): void {
    if (!this.noted.has(text)) this.noteBesideProgress(text);
    this.noted.add(text);
  }

  /** Ends the command early on a signal; a second one ends the process at once. */
  async interruptible<T>(work: (signal: AbortSignal) => Promise<T>): Promise<T> {
    let firstMs = Number.NEGATIVE_INFINITY;
    const stop = (name: NodeJS.Signals) => {
      if (performance.now() - firstMs < SIGNAL_DEBOUNCE_MS) return;
      this.clearProgress?.();
      if (this.abort.signal.aborted) {
        this.lastWords?.();
        this.note('Stopped at once. `assay clean` removes containers that may be left over.');
        process.exit(this.exitCode === EXIT.invalid ? EXIT.invalid : EXIT.harnessFailure);
      }
      firstMs = performance.now();
      this.note('Stopping and cleaning up. Press Ctrl-C again to stop at once.');
      this.abort.abort(new AssayError('harness', `stopped by ${name}`));
    };
    const signals: NodeJS.Signals[] = ['SIGINT', 'SIGTERM', 'SIGHUP'];
    for (const name of signals) process.on(name, stop);
    try {
      return await work(this.abort.signal);
    } finally {
      for (const name of signals) process.off(name, stop);
    }
  }

  /** Sets a function that clears the progress line before a remark, such as that about a signal, is printed. */
  beforeInterruptNote(clear: (() => void) | undefined): void {
    this.clearProgress = clear;
  }

  /** Tells the user what went wrong, in one message, and sets the exit code, unless a violation has set it. */
  fail(thrown: unknown): void {
    const error = asPluginError(thrown) ?? thrown;
    if (this.exitCode !== EXIT.invalid) this.exitCode = exitCodeOfError(error);
    this.printJson({
      error:
        error instanceof AssayError
          ? { code: error.code, message: hideSecrets(withPluginStack(error)), wayOut: error.wayOut }
          : { code: 'defect', message: hideSecrets(String(error)) },
    });
    this.noteError(error);
  }

  /** Tells the user what went wrong beside a result. */
  noteError(error: unknown): void {
    if (error instanceof AssayError) {
      this.note(`${colours.red('error:')} ${hideSecrets(withPluginStack(error))}`);
      if (error.wayOut !== undefined) this.note(error.wayOut);
      const pointer = docsHintForError(error.code);
      if (pointer !== undefined) this.note(pointer);
      if (process.env.ASSAY_DEBUG === '1') this.note(stackOf(error));
      return;
    }
    this.note(`${colours.red('This is a bug in Assay itself, not in the system under test:')}\n${stackOf(error)}`);
    this.note(`Please report it with the command, this text and these versions: ${versions()}`);
  }

  private lostOutput(error: NodeJS.ErrnoException): void {
    if (error.code === 'ENOSPC' || error.code === 'EDQUOT') this.hasLostOutput = true;
    else if (error.code !== 'EPIPE' && error.code !== 'EIO') throw error;
  }
}

function lineOf(text: string): string {
  return printable(`${text}\n`, showsColours() ? 'styled' : 'plain');
}

function stackOf(error: unknown): string {
  if (!(error instanceof Error)) return hideSecrets(String(error));
  const cause = error.cause === undefined ? '' : `\ncaused by ${stackOf(error.cause)}`;
  return `${hideSecrets(error.stack ?? error.message)}${cause}`;
}

function versions(): string {
  return `Node ${process.version}, ${process.platform} ${process.arch}`;
}
