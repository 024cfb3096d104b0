import type { OperationEvent, Value } from '../../core/history/events.js';
import { count } from '../../core/kernel/count.js';
import { LineSplitter } from '../../core/kernel/line-splitter.js';
import {
  excerpt,
  type FilePosition,
  MAX_RECORD_LENGTH,
  malformedAt,
  rejectLongLine,
} from '../../core/reading/malformed.js';
import { SkippedTextLimit } from '../../core/reading/skipped-text-limit.js';
import type { OpenConvention } from './conventions.js';
import type { Importer, ImportOptions, UnorderedHistory } from './importer.js';
import { JepsenEventConverter } from './jepsen-events.js';
import { TimestampParser } from './log-timestamps.js';
import { readFirstForm } from './read-form.js';
import { type HistoryRecord, processOf } from './record-reader.js';

/** Matches an operation of a client or of the nemesis anywhere in a line. */
const LOG_OPERATION = /(?:^|\s)-?\d+\s*:(?:invoke|ok|fail|info)\s+:|(?:^|[:-] ):nemesis\s+:info\s+:/;
/** Matches a line of one of Jepsen's loggers. */
const LOGGER = /^.{0,80}\b(?:INFO|WARN|ERROR|DEBUG)\b.{0,120}\b(?:jepsen|maelstrom)\.[a-z]/;
/** Matches a map that records an operation. */
const RECORD = /[:"]type"?:?\s*"?:?(?:invoke|ok)\b/;
/**
 * Matches `0 :invoke :cas [1 2]`, with tabs or spaces, anywhere in a line. A logger writes its time and name before it:
 * `INFO  jepsen.util - 0	:invoke	:read	nil`.
 */
const LOG_LINE = /(?:^|\s)(-?\d+|:[\w-]+)\s*:(invoke|ok|fail|info)\s+:(\S+)(.*)$/;
/** Matches the beginning of a {@link LOG_LINE}. If only this matches, the line was cut off. */
const LOG_LINE_FRONT = /(?:^|\s)(?:-?\d+|:[\w-]+)\s+:(?:invoke|ok|fail|info)(?:\s|$)/;
/**
 * A cheap prefilter: every line that matches {@link LOG_LINE}, {@link LOG_LINE_FRONT} or {@link RUN_BEGINS} matches
 * this too.
 */
const MAY_MATTER = /:(?:invoke|ok|fail|info)|jepsen\.core/;
/** Each run logs this before its first operation. */
const RUN_BEGINS = /\bjepsen\.core\b.*\b(?:Running test|Relative time begins)\b/;
/** Matches the text before the operation in Jepsen's logs of 2014. Later logs name the thread there. */
const OF_2014 = /\bjepsen\.util -\s*$/;

/**
 * Whether a text begins like a Jepsen log. Such a log may have many lines before its first operation, or no operation
 * at all.
 */
export function isJepsenLog(head: string): boolean {
  const lines = head.split('\n');
  if (lines.some((line) => LOG_OPERATION.test(line))) return true;
  const logged = lines.filter((line) => LOGGER.test(line));
  // If the log has "Running test", look for records only in the logger's lines. Jepsen then prints the test's
  // definition over many other lines, and its generator contains operation maps that were never invoked.
  const mayBeRecords = logged.some((line) => line.includes('Running test')) ? logged : lines;
  return logged.length > 0 && !mayBeRecords.some((line) => RECORD.test(line));
}

/** Reads `jepsen.log` and `history.txt`: lines with process, type, function, value and sometimes an error. */
export class JepsenLogImporter implements Importer {
  private lines = this.newLines();
  /** The records of the piece that is being read. */
  private readonly records: HistoryRecord[] = [];
  private readonly events: JepsenEventConverter;
  private readonly filler: SkippedTextLimit;
  private line = 0;
  private others = 0;
  /** The number of the first line with an operation. */
  private begun: number | undefined;
  private readonly stamps = new TimestampParser();
  /** The current file, if the history has several. */
  private among: string | undefined;
  private readonly cut: string[] = [];

  constructor(
    private file: string,
    options: ImportOptions,
  ) {
    this.filler = new SkippedTextLimit(file);
    this.events = new JepsenEventConverter(file, options);
  }

  push(text: string): OperationEvent[] {
    this.lines.push(text);
    return this.events.push(this.records.splice(0));
  }

  nextFile(file: string, key?: string): void {
    this.events.push(this.last());
    this.events.keyOfFile = key;
    this.lines = this.newLines();
    this.line = 0;
    this.begun = undefined;
    this.file = file;
    this.among = file;
  }

  finish(): OperationEvent[] {
    return [...this.events.push(this.last()), ...this.events.finish()];
  }

  get isUntimed(): boolean {
    return this.events.isUntimed;
  }

  get unordered(): UnorderedHistory | undefined {
    return this.events.unordered;
  }

  openConventions(): OpenConvention[] {
    return this.events.conventions.list();
  }

  notes(): string[] {
    const others = this.others > 0 ? [`skipped ${count(this.others, 'line')} without an operation`] : [];
    return [...this.cut, ...others, ...this.events.notes()];
  }

  private newLines(): LineSplitter<string> {
    const onLine = (line: string) => {
      const record = this.record(line);
      if (record === undefined) return this.filler.skipLine(line.length);
      this.filler.keep(line.length);
      this.records.push(record);
    };
    return new LineSplitter(MAX_RECORD_LENGTH, onLine, () => rejectLongLine(this.file, this.line + 1));
  }

  /** The record of the last line. If it has no newline and cannot be read, it was cut off. */
  private last(): HistoryRecord[] {
    const rest = this.lines.unfinished(MAX_RECORD_LENGTH);
    if (rest.trim() === '') return [];
    try {
      const record = this.record(rest);
      return record ? [record] : [];
    } catch {
      this.cut.push(`skipped the last line (${this.line}): it is cut off`);
      return [];
    }
  }

  private record(line: string): HistoryRecord | undefined {
    this.line++;
    // Skip irrelevant lines with a cheap test first, because most lines of a long log hold no operation.
    if (!MAY_MATTER.test(line)) {
      if (line.trim() !== '') this.others++;
      return undefined;
    }
    const found = LOG_LINE.exec(line);
    const { among } = this;
    const place = { line: this.line, column: 1 + (found?.index ?? 0), ...(among !== undefined && { file: among }) };
    if (found === null) {
      if (LOG_LINE_FRONT.test(line)) throw this.malformed(place, `the operation has no function: ${excerpt(line, 60)}`);
      if (this.begun !== undefined && RUN_BEGINS.test(line)) throw this.secondRun(place);
      this.others++;
      return undefined;
    }
    const [, name = '', type, f, rest = ''] = found;
    const process = processOf(name);
    if (process !== undefined) this.begun ??= this.line;
    const front = line.slice(0, found.index + 1);
    const timeNs = this.stamps.read(front);
    return {
      place,
      type: type as HistoryRecord['type'],
      f,
      process,
      // The values of non-clients, such as the nemesis, are only for human readers, so they are not parsed.
      ...(process === undefined ? { value: null } : this.columns(rest, type === 'invoke' || type === 'ok', place)),
      ...(timeNs !== undefined && { timeNs }),
      ...(OF_2014.test(front) && { of2014: true }),
    };
  }

  /**
   * Parses the value, which is EDN, and the error, which is free text and may contain unquoted maps or unbalanced
   * brackets. A failed operation may have an error in place of its value.
   */
  private columns(
    rest: string,
    valued: boolean,
    place: FilePosition,
  ): { readonly value: Value; readonly error?: Value } {
    const text = rest.trim();
    if (text === '' || text === 'nil') return { value: null };
    // Keep an error in plain words, such as `connection refused`, as a string.
    if (/^[a-z]+ (?!\s*[:[{("\d-])/i.test(text)) return { value: text };
    try {
      const { value, end } = readFirstForm(text);
      const error = text.slice(end).trim();
      return { value: value ?? null, ...(error !== '' && { error }) };
    } catch {
      if (!valued || !/^[[{("]/.test(text)) return { value: text };
      throw this.malformed(place, `the value cannot be read: ${excerpt(text, 60)}`);
    }
  }

  private secondRun(place: FilePosition) {
    return malformedAt(
      this.file,
      place,
      `a second run begins here; the first one began with line ${this.begun}`,
      'Check each run separately: use the history.edn or jepsen.log in its folder, or split this file here.',
    );
  }

  private malformed(place: FilePosition, what: string) {
    return malformedAt(
      this.file,
      place,
      what,
      'An operation is written as process, type, function and value: 0 :invoke :cas [1 2]. Correct or remove the line, then check again.',
    );
  }
}
