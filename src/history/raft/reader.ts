import { count } from '../../kernel/count.js';
import { AssayError, messageOf } from '../../kernel/errors.js';
import type { NodeId } from '../../kernel/ids.js';
import { EtcdTrace, isEtcdLine } from './etcd.js';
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
  assay: `${TRACE_FORMAT}: spec/trace/README.md`,
  etcd: 'the state_trace of etcd-io/raft, as its logger writes it',
} as const;
export type TraceFormat = keyof typeof TRACE_FORMATS;

/** Kinds of Assay's events that are not trace events. They are skipped, so that a run's folder can be read as a whole. */
const OTHER_KINDS = new Set(['invoke', 'ok', 'fail', 'info', 'fault', 'status', 'crash', 'phase', 'note']);

/**
 * Reads a recorded trace line by line. The first event decides the format. Files of several nodes may be read one after
 * another.
 */
export class TraceFileReader {
  /** Undefined before the first event. */
  format: TraceFormat | undefined;
  header: TraceHeader | undefined;
  /** Whether every event had all fields that Assay's own events have. */
  whole = true;
  /** Number of events with unknown names, and the nodes that recorded them. */
  foreign = 0;
  readonly foreignNodes = new Set<NodeId>();
  private others = 0;
  /** Unknown fields of events, as `name.field`: how often they occurred, and where first. */
  private readonly unknownFields = new Map<string, { times: number; readonly place: string }>();
  /** The first error before the format was known. */
  private unread: AssayError | undefined;
  /** The place of the first header. */
  private place = '';
  private readonly etcd = new EtcdTrace();

  /**
   * Reads the events of one line.
   *
   * @throws AssayError `bad-file`, naming file and line
   */
  read(text: string, file: string, line: number): PartialTraceEvent[] {
    // A logger may write something before the JSON.
    const start = this.format === 'assay' ? 0 : text.indexOf('{');
    if (text.trim() === '') return [];
    // A failing `JSON.parse` is slow, and a log may have millions of lines without any JSON.
    if (start < 0 && (this.format === 'etcd' || this.unread !== undefined) && !/"(tag|nid)"\s*:/.test(text)) {
      this.others++;
      return [];
    }
    let json: unknown;
    try {
      json = JSON.parse(text.slice(Math.max(0, start)));
    } catch (error) {
      // Another message of the log, not a broken trace event.
      if (this.format === 'etcd' && !/"(tag|nid)"\s*:/.test(text)) {
        this.others++;
        return [];
      }
      const what = malformed(file, line, `is not JSON (${messageOf(error)})`);
      return this.passOver(start < 0 || !/"(kind|tag|nid)"\s*:/.test(text), what);
    }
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

  /** Throws the first error if the format was never recognized. */
  finish(): void {
    if (this.unread !== undefined) throw this.unread;
  }

  /** Skips a line before the first event. Only a log with a trace of etcd-io/raft may begin with other lines. */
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
    const unknown = [...this.unknownFields].map(
      ([field, { times, place }]) => `${field} (${place}; ${times} in total)`,
    );
    if (unknown.length > 0) notes.push(`ignored fields that ${TRACE_FORMAT} does not have: ${unknown.join(', ')}`);
    return notes;
  }

  private ownLine(json: unknown, file: string, line: number): PartialTraceEvent[] {
    if (typeof json === 'object' && json !== null && 'kind' in json && OTHER_KINDS.has(String(json.kind))) return [];
    const read = parseTraceLine(json);
    this.finish();
    if (read.is === 'malformed') {
      throw isEtcdLine(json)
        ? malformed(file, line, `is an event of etcd-io/raft among lines of ${TRACE_FORMAT}`)
        : malformed(file, line, `is not a line of ${TRACE_FORMAT}: ${read.what}`);
    }
    if (read.is === 'header') {
      this.addHeader(read.header, file, line);
      return [];
    }
    this.format = 'assay';
    this.whole &&= isWholeEvent(json);
    this.noteUnknown(json as object, read.event, `${file}, line ${line}`);
    return [{ ...read.event, file, line }];
  }

  /** Notes unknown fields, which may be misspelt. Messages may have any additional fields. */
  private noteUnknown(json: object, event: PartialStep, place: string): void {
    for (const field of Object.keys(json)) {
      if (field in event) continue;
      const name = `${event.name}.${field}`;
      const known = this.unknownFields.get(name);
      if (known === undefined) this.unknownFields.set(name, { times: 1, place });
      else known.times++;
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

  private etcdLine(json: unknown, file: string, line: number): PartialTraceEvent[] {
    this.whole = false;
    if (isOwn(json)) throw malformed(file, line, `is a line of ${TRACE_FORMAT} among events of etcd-io/raft`);
    const read = this.etcd.read(json);
    if (read.is === 'malformed') throw malformed(file, line, `is not an event of etcd-io/raft: ${read.what}`);
    if (read.is === 'other') this.others++;
    if (read.is === 'foreign') {
      this.foreign++;
      this.foreignNodes.add(read.node);
    }
    return read.is === 'steps' ? read.steps.map((step) => ({ ...step, node: read.node, file, line })) : [];
  }
}

/** Whether the line is one of Assay's files, or is meant to be. */
function isOwn(json: unknown): boolean {
  return typeof json === 'object' && json !== null && 'kind' in json && !('tag' in json);
}

function malformed(file: string, line: number, what: string): AssayError {
  return new AssayError(
    'bad-file',
    `${file}, line ${line} ${what}`,
    'spec/trace/README.md describes the format. Correct that line, then check again.',
  );
}
