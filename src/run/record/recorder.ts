import { createHash } from 'node:crypto';
import type { Checker } from '../../core/contracts/checker.js';
import { eventBytes } from '../../core/history/codec.js';
import type { RunEvent } from '../../core/history/events.js';
import { areMembers } from '../../core/history/reported-members.js';
import { Timeline } from '../../core/history/timeline.js';
import type { TraceEvent } from '../../core/history/trace.js';
import type { Micros } from '../../core/kernel/units.js';
import { WriteBuffer } from '../../core/kernel/write-buffer.js';
import { isTwin } from '../../core/ports/traitors.js';
import { HISTORY_FILE, LineWriter, type RunFolder, TRACE_FILE } from '../../results/store/results.js';

interface RecorderOptions {
  readonly folder?: RunFolder | undefined;
  readonly hashed: boolean;
  /** Whether writes of the history are buffered, so that a killed harness may lose its end. */
  readonly buffered?: boolean;
  /** Whether the nodes' steps are those of a user's specification. */
  readonly hasOwnSteps?: boolean;
  readonly checkers: readonly Checker[];
  /** Observers that receive each event of the history before the checkers do. */
  readonly observers: readonly Pick<Checker, 'observe'>[];
  /** Receives every event, also those of the trace. */
  readonly onEvent?: ((event: RunEvent) => void) | undefined;
  /** Receives every event that was written to a file, with the length of its line. */
  readonly onStored?: (event: RunEvent, bytes: number) => void;
  /**
   * Receives the error of a failed write, after which no more events are stored. It is not thrown, because the caller
   * may be a node, which would seem to crash. Default: it is thrown.
   */
  readonly onWriteError?: (error: unknown) => void;
}

/** Passes each event of a run to the checkers, the run's files, and the hash of the event stream. */
export class Recorder {
  private readonly history: LineWriter | undefined;
  private readonly trace: LineWriter | undefined;
  private readonly hash = createHash('sha256');
  /** Buffers lines for the hash. Hashing them one by one takes several times as long. */
  private readonly unhashed: WriteBuffer | undefined;
  private readonly historyCheckers: readonly Checker[];
  private readonly traceCheckers: readonly Checker[];
  readonly timeline = new Timeline();
  private isHashEnded = false;
  private hasFailed = false;
  isClosed = false;
  traceEvents = 0;

  constructor(private readonly options: RecorderOptions) {
    if (options.folder) {
      this.history = new LineWriter(options.folder.file(HISTORY_FILE), options.buffered ? 'buffered' : 'immediate');
      this.trace = new LineWriter(options.folder.file(TRACE_FILE), 'buffered');
    }
    if (options.hashed) this.unhashed = new WriteBuffer((bytes) => this.hash.update(bytes));
    this.historyCheckers = options.checkers.filter((checker) => checker.reads === 'history');
    this.traceCheckers = options.checkers.filter((checker) => checker.reads === 'trace');
  }

  /**
   * Records an event of the history. Events after {@link close} are dropped: a slow client or probe may still deliver
   * some while the run is being judged.
   */
  record(event: Exclude<RunEvent, TraceEvent>): void {
    if (this.isClosed) return;
    this.timeline.observe(event);
    if (!this.timeline.isHearsay(event)) this.judge(event);
    this.write(event, this.history);
  }

  private judge(event: RunEvent): void {
    for (const observer of this.options.observers) observer.observe(event);
    for (const checker of this.historyCheckers) checker.observe(event);
    if (event.kind === 'fault') for (const checker of this.traceCheckers) checker.afterFault?.(event);
    for (const checker of this.traceCheckers) checker.observeHistory?.(event);
  }

  /** Records a trace event. It is a field, not a method, so that it can be passed as a callback. */
  readonly recordTrace = (event: TraceEvent): void => {
    if (this.isClosed) return;
    this.traceEvents++;
    for (const checker of this.traceCheckers) checker.observe(event);
    this.write(event, this.trace);
  };

  /**
   * Ends the hash as if the run ended now; later events are not hashed. Older versions of Assay gave up their final
   * reads and ended the run at this point, and their stored hashes must still match.
   */
  endHash(timeUs: Micros): void {
    this.unhashed?.add(eventBytes({ kind: 'phase', timeUs, phase: 'end' }));
    this.isHashEnded = true;
  }

  /** SHA-256 of all events in the order of recording, and of `more`; undefined unless `hashed`. May be called once only. */
  digest(more = ''): string | undefined {
    this.unhashed?.flush();
    return this.unhashed && this.hash.update(more).digest('hex');
  }

  close(): void {
    this.isClosed = true;
    for (const file of [this.history, this.trace]) {
      try {
        file?.close();
      } catch (error) {
        this.fail(error);
      }
    }
  }

  private fail(error: unknown): void {
    this.hasFailed = true;
    if (!this.options.onWriteError) throw error;
    this.options.onWriteError(error);
  }

  private write(event: RunEvent, file: LineWriter | undefined): void {
    this.options.onEvent?.(event);
    if (!file && !this.unhashed) return;
    const hashed = this.unhashed && this.asHashed(event);
    if (hashed && hashed !== event) this.unhashed?.add(eventBytes(hashed));
    const line = eventBytes(event, this.options.hasOwnSteps);
    if (hashed === event) this.unhashed?.add(line);
    if (!file) return;
    try {
      if (!this.hasFailed) file.write(line);
    } catch (error) {
      this.fail(error);
    }
    if (!this.hasFailed) this.options.onStored?.(event, line.length);
  }

  /**
   * The event without what older versions of Assay did not record, because their stored hashes must still match. The
   * events from which that is derived are still hashed.
   */
  private asHashed(event: RunEvent): RunEvent | undefined {
    if (this.isHashEnded) return undefined;
    if (event.kind === 'trace')
      return event.name === 'UseConfiguration' && !this.options.hasOwnSteps ? undefined : event;
    if (event.kind === 'note' && (event.excuse ?? event.crash) !== undefined)
      return isTwin(event.crash?.node ?? '') ? undefined : { kind: 'note', timeUs: event.timeUs, text: event.text };
    if (event.kind !== 'status' || !areMembers(event.status.members)) return event;
    const { members: _, ...status } = event.status;
    return { ...event, status };
  }
}
