import { type LogLine, MESSAGE_LOG_FORMAT } from '../../contracts/message-log.js';
import { count } from '../../kernel/count.js';
import { AssayError, messageOf } from '../../kernel/errors.js';
import type { NodeId } from '../../kernel/ids.js';
import { IgnoredCounts } from '../ignored.js';
import { protocolStartedBy } from '../trace-vocabulary.js';
import { EtcdTraceConverter, isEtcdLine } from './etcd.js';
import { LogConverter } from './network-trace.js';
import {
  isWholeEvent,
  type PartialStep,
  type PartialTraceEvent,
  parseTraceLine,
  TRACE_FORMAT,
  type TraceHeader,
} from './schema.js';

/** The trace formats that can be read, with their descriptions. */
export const TRACE_FORMATS = {
  assay: `${TRACE_FORMAT}: \`assay docs traces\``,
  etcd: 'the state_trace of etcd-io/raft, as its logger writes it',
} as const;
export type TraceFormat = keyof typeof TRACE_FORMATS;

/** Kinds of Assay's events that are not trace events. They are skipped, so that a run's folder can be read as a whole. */
const OTHER_KINDS = new Set([
  'invoke',
  'ok',
  'fail',
  'info',
  'fault',
  'status',
  'digest',
  'crash',
  'assertion',
  'phase',
  'note',
]);

/** Message fields that Assay's own nodes add to those of the format. Only complete traces need them. */
const OWN_FIELDS = new Set([
  ...['round', 'sentAtUs', 'conflictTerm', 'conflictIndex'],
  ...['offset', 'data', 'done', 'nextOffset'],
]);

/**
 * Reads a recorded trace line by line. The first event decides the format. Files of several nodes may be read one after
 * another.
 */
export class TraceFileReader {
  /** Undefined before the first event. */
  format: TraceFormat | undefined;
  header: TraceHeader | undefined;
  /** Whether every event so far had all the fields that Assay's own events have. */
  whole = true;
  /** Events in etcd's format that upstream etcd-io/raft does not define, and the nodes that recorded them. */
  readonly foreignEvents = new IgnoredCounts();
  readonly foreignNodes = new Set<NodeId>();
  private others = 0;
  private servesReads = false;
  private lacksRounds = false;
  private readonly otherKinds = new IgnoredCounts();
  /** Unknown fields, as `name.field`. */
  private readonly unknownFields = new IgnoredCounts();
  /**
   * Events, message types and roles that Assay's format does not have. `firstUnknown` is the error for the first of
   * them.
   */
  private readonly unknownWords = new IgnoredCounts();
  private firstUnknown: AssayError | undefined;
  /** The first error before the format was known. */
  private unread: AssayError | undefined;
  /** File and line of the first header, for error messages. */
  private place = '';
  private readonly etcd = new EtcdTraceConverter();
  private log: LogConverter | undefined;

  /** Number of {@link foreignEvents}. */
  get foreign(): number {
    return this.foreignEvents.total;
  }

  /**
   * Reads the events of one line.
   *
   * @throws AssayError `bad-file`, naming file and line
   */
  read(text: string, file: string, line: number): PartialTraceEvent[] {
    // Skip any prefix, such as a timestamp, that a logger wrote before the JSON. Assay's own format has none.
    const start = this.format === 'assay' ? 0 : text.indexOf('{');
    if (text.trim() === '') return [];
    // Skip lines without JSON before parsing them: a failing `JSON.parse` is slow, and a log may have millions of such
    // lines.
    if (start < 0 && (this.format === 'etcd' || this.unread !== undefined) && !/"(tag|nid)"\s*:/.test(text)) {
      this.others++;
      return [];
    }
    let json: unknown;
    try {
      json = JSON.parse(text.slice(Math.max(0, start)));
    } catch (error) {
      // Skip the line if it has none of the trace's fields: it is an ordinary log message, not a malformed trace event.
      if (this.format === 'etcd' && !/"(tag|nid)"\s*:/.test(text)) {
        this.others++;
        return [];
      }
      const what = malformed(file, line, `is not JSON (${messageOf(error)})`);
      return this.passOver(start < 0 || !/"(kind|tag|nid)"\s*:/.test(text), what);
    }
    if (Object(json).format === MESSAGE_LOG_FORMAT) this.log = new LogConverter();
    if (this.log) return this.logLine(this.log, json, file, line);
    if (this.format === undefined && this.header === undefined && isEtcdLine(json)) {
      this.format = 'etcd';
      this.unread = undefined;
    }
    if (this.format === 'etcd') return this.etcdLine(json, file, line);
    if (this.format === undefined && this.header === undefined && !isOwn(json)) {
      return this.passOver(
        true,
        malformed(file, line, `is neither a line of ${TRACE_FORMAT} nor an event of etcd-io/raft`),
      );
    }
    return this.ownLine(json, file, line);
  }

  /**
   * Call this after the last line. If the format was never recognized, it throws the first error. If the trace used
   * names that the format does not define, it throws one error that lists them all.
   */
  finish(): void {
    if (this.unread !== undefined) throw this.unread;
    if (this.firstUnknown === undefined) return;
    throw new AssayError(
      'bad-file',
      `${this.firstUnknown.message}. Unknown names in the trace: ${this.unknownWords.inWords()}`,
      'Remove these lines, or use the names listed in `assay docs traces`. Give any other message the type "Other".',
    );
  }

  /**
   * Skips an unreadable line before the first event, because a log with a trace of etcd-io/raft may begin with ordinary
   * messages. The error is kept, in case no such trace follows. It is thrown at once if `perhaps` is false, or the
   * trace is in Assay's format.
   */
  private passOver(perhaps: boolean, error: AssayError): [] {
    if (!perhaps || this.format === 'assay' || this.header !== undefined) throw this.unread ?? error;
    this.unread ??= error;
    this.others++;
    return [];
  }

  /** Remarks for the reader. */
  notes(): string[] {
    const notes: string[] = [];
    if (this.format === 'etcd') notes.push(`read as ${TRACE_FORMATS.etcd}`);
    if (this.others > 0) notes.push(`skipped ${count(this.others, 'line')} of the log without a trace event`);
    // Do not claim that etcd-io/raft lacks a field: its versions and forks differ in their fields.
    const why = this.format === 'etcd' ? 'Assay does not know' : `${TRACE_FORMAT} does not have`;
    return [
      ...notes,
      ...this.otherKinds.notes('skipped lines that are not trace events'),
      ...this.unknownFields.notes(`ignored fields that ${why}`),
    ];
  }

  private ownLine(json: unknown, file: string, line: number): PartialTraceEvent[] {
    const { kind, name } = (json ?? {}) as { readonly kind?: unknown; readonly name?: unknown };
    if (typeof kind === 'string' && OTHER_KINDS.has(kind)) {
      this.otherKinds.add(kind, file, line);
      return [];
    }
    const read = parseTraceLine(json);
    if (this.unread !== undefined) throw this.unread;
    if (read.is === 'malformed') {
      if (isEtcdLine(json))
        throw malformed(file, line, `is an event of etcd-io/raft, but earlier lines have the format ${TRACE_FORMAT}`);
      const protocol = protocolStartedBy(name) ?? 'raft';
      if (protocol !== 'raft') throw otherProtocolError(file, line, protocol, 'raft');
      const error = malformed(file, line, `is not a line of ${TRACE_FORMAT}: ${read.what}`);
      if (read.unknown === undefined) throw this.firstUnknown ?? error;
      // Keep reading, so that one error can list all unknown names.
      this.firstUnknown ??= error;
      this.unknownWords.add(read.unknown, file, line);
      return [];
    }
    if (read.is === 'header') {
      this.noteUnknown('header', json, read.header, file, line);
      this.addHeader(read.header, file, line);
      return [];
    }
    this.format = 'assay';
    this.whole &&= isWholeEvent(json) && this.hasOwnFields(read.event, json);
    this.noteUnknown(read.event.name, json, read.event, file, line);
    return [{ ...read.event, file, line }];
  }

  /** Whether the messages so far have the {@link OWN_FIELDS} that are needed to check snapshots and reads. */
  private hasOwnFields(event: PartialStep, json: unknown): boolean {
    const { message = {} } = json as { readonly message?: Readonly<Record<string, unknown>> };
    this.servesReads ||= event.name === 'ServeRead' && event.how !== 'follower';
    this.lacksRounds ||= message.type === 'AppendEntries' && message.round === undefined;
    return (
      !(this.servesReads && this.lacksRounds) && (message.type !== 'InstallSnapshot' || message.data !== undefined)
    );
  }

  /**
   * Notes the fields that the schema dropped (those of `given` that `kept` lacks), also inside messages and entries.
   * They may be misspelt.
   */
  private noteUnknown(owner: string, given: unknown, kept: unknown, file: string, line: number): void {
    if (typeof kept !== 'object' || kept === null) return;
    const [all, known] = [given, kept] as [Record<string, unknown>, Record<string, unknown>];
    if (Array.isArray(kept)) {
      for (const [position, item] of kept.entries()) this.noteUnknown(owner, all[position], item, file, line);
      return;
    }
    const type = typeof known.type === 'string' ? known.type : undefined;
    if (type === 'Other') return;
    for (const field of Object.keys(all)) {
      const name = `${type ?? owner}.${field}`;
      if (Object.hasOwn(known, field)) this.noteUnknown(name, all[field], known[field], file, line);
      else if (type === undefined || !OWN_FIELDS.has(field)) this.unknownFields.add(name, file, line);
    }
  }

  /** Merges headers: each file may have one, and each start of a process may write one. */
  private addHeader(header: TraceHeader, file: string, line: number): void {
    const known = this.header;
    if (known === undefined) {
      this.header = header;
      this.place = `${file}, line ${line}`;
      return;
    }
    const sorted = ({ recorded }: TraceHeader) =>
      recorded === undefined ? 'nothing' : [...new Set(recorded)].sort().join(', ');
    if (sorted(known) !== sorted(header)) {
      throw malformed(
        file,
        line,
        `says that ${sorted(header)} is recorded completely, but ${this.place} says ${sorted(known)}`,
      );
    }
    const nodes = [...new Set([...(known.nodes ?? []), ...(header.nodes ?? [])])];
    this.header = { ...known, ...(nodes.length > 0 && { nodes }) };
  }

  private logLine(log: LogConverter, json: unknown, file: string, line: number): PartialTraceEvent[] {
    let converted: object | undefined;
    try {
      converted = log.convert(json as LogLine);
    } catch {
      throw malformed(file, line, `is not a line of ${MESSAGE_LOG_FORMAT}`);
    }
    const { protocol = 'raft' } = Object(converted);
    if (protocol !== 'raft') throw malformed(file, line, `begins the messages of ${protocol}, not those of Raft`);
    return converted ? this.ownLine(converted, file, line) : [];
  }

  private etcdLine(json: unknown, file: string, line: number): PartialTraceEvent[] {
    this.whole = false;
    if (isOwn(json))
      throw malformed(file, line, `has the format ${TRACE_FORMAT}, but earlier lines are events of etcd-io/raft`);
    const read = this.etcd.read(json, (field) => this.unknownFields.add(field, file, line));
    if (read.is === 'malformed') throw malformed(file, line, `is not an event of etcd-io/raft: ${read.what}`);
    if (read.is === 'other') this.others++;
    if (read.is === 'foreign') {
      this.foreignEvents.add(read.name, file, line);
      this.foreignNodes.add(read.node);
    }
    return read.is === 'steps' ? read.steps.map((step) => ({ ...step, node: read.node, file, line })) : [];
  }
}

/** Whether the line is in Assay's own format, or is meant to be. */
function isOwn(json: unknown): boolean {
  return typeof json === 'object' && json !== null && 'kind' in json && !('tag' in json);
}

/** The error for a trace whose beginning suggests a different protocol from the specification's. */
export function otherProtocolError(file: string, line: number, protocol: string, spec: string): AssayError {
  const flag = protocol === 'raft' || protocol === 'pbft' ? '--spec' : '--system';
  return new AssayError(
    'bad-file',
    `${file}, line ${line} is a step of ${protocol}, so the specification of ${spec} cannot check the trace`,
    `Check it with ${flag} ${protocol}.`,
  );
}

function malformed(file: string, line: number, what: string): AssayError {
  return new AssayError(
    'bad-file',
    `${file}, line ${line} ${what}`,
    '`assay docs traces` describes the format. Correct that line, then check again.',
  );
}
