import { resolve } from 'node:path';
import { decodeEvent } from '../../core/history/codec.js';
import { IgnoredCounts } from '../../core/history/ignored.js';
import type { TraceEvent } from '../../core/history/trace.js';
import { TRACE_LIMITS, traceLimitError } from '../../core/history/trace-limits.js';
import { grouped } from '../../core/kernel/count.js';
import { AssayError } from '../../core/kernel/errors.js';
import { cutOffNote } from '../../core/kernel/notes.js';
import { tryOrUndefined } from '../../core/kernel/thrown.js';
import { isFile } from '../../core/reading/files.js';
import { type Line, readTraceLines } from '../../core/reading/line-reader.js';
import { checkNesting } from '../../core/reading/nesting-limit.js';
import { SkippedTextLimit } from '../../core/reading/skipped-text-limit.js';

/** Reads one line, and returns whether it had a step. It throws if the line is malformed. */
type LineReader = (text: string, file: string, line: number) => boolean;

/** The files of one trace. They can be read more than once, even if they are pipes. */
export class TraceFiles {
  /** What was skipped or ignored. It is a set, because each pass adds the same notes. */
  readonly notes: Set<string>;
  private readonly piped = new Map<string, readonly (readonly Line[])[]>();

  constructor(
    readonly names: readonly string[],
    notes: readonly string[] = [],
  ) {
    const twice = names.find((file, index) => names.findIndex((other) => resolve(other) === resolve(file)) < index);
    if (twice !== undefined) {
      throw new AssayError(
        'bad-argument',
        `${twice} is named twice`,
        'Name each file once: otherwise its steps would count twice.',
      );
    }
    this.notes = new Set(notes);
  }

  /**
   * Passes each line to `read`. A last line that is cut off is skipped, with a note.
   *
   * @throws AssayError `not-found` or `bad-file`, and what `read` throws
   */
  async eachLine(read: LineReader): Promise<void> {
    for (const file of this.names) {
      const filler = new SkippedTextLimit(file);
      for await (const lines of this.piped.get(file) ?? this.batchesOf(file)) {
        for (const { text, number, open } of lines) {
          checkNesting(text, file, number);
          let isStep = false;
          try {
            isStep = read(text, file, number);
          } catch (error) {
            if (!open || number === 1 || tryOrUndefined(() => JSON.parse(text)) !== undefined) throw error;
            this.notes.add(cutOffNote(file, number));
          }
          if (isStep) filler.keep(text.length);
          else filler.skipLine(text.length);
        }
      }
    }
  }

  /**
   * Passes each event of a complete trace to `take`.
   *
   * @param hasHeader whether the lines may include headers, which the caller has read
   * @throws AssayError `not-found` or `bad-file`, naming file and line
   */
  async eachEvent(take: (event: TraceEvent, file: string, line: number) => void, hasHeader = false): Promise<void> {
    const others = new IgnoredCounts();
    await this.eachLine((text, file, line) => {
      if (text.trim() === '') return false;
      if (
        hasHeader &&
        text.includes('"header"') &&
        tryOrUndefined<{ kind?: unknown }>(() => JSON.parse(text))?.kind === 'header'
      )
        return false;
      const event = decodeEvent(text, { file, line });
      if (event.kind === 'trace') take(event, file, line);
      else others.add(event.kind, file, line);
      return event.kind === 'trace';
    });
    for (const note of others.notes('skipped lines whose kind is not "trace"')) this.notes.add(note);
  }

  private async *batchesOf(file: string): AsyncGenerator<readonly Line[]> {
    if (isFile(file)) {
      yield* readTraceLines(file);
      return;
    }
    const kept: (readonly Line[])[] = [];
    let size = 0;
    for await (const lines of readTraceLines(file)) {
      // Count at least 100 characters per line, because even an empty line takes memory.
      for (const { text } of lines) size += Math.max(text.length, 100);
      if (size > TRACE_LIMITS.piped) {
        const most = grouped(TRACE_LIMITS.piped / 1024 / 1024);
        throw traceLimitError(
          `${file} is a pipe with more than ${most} MB`,
          'Save the trace to a file, and pass that file.',
        );
      }
      kept.push(lines);
      yield lines;
    }
    this.piped.set(file, kept);
  }
}
