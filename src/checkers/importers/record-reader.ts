import type { Value } from '../../core/history/events.js';
import { getOrAdd } from '../../core/kernel/maps.js';
import { excerpt, type FilePosition } from '../../core/reading/malformed.js';
import type { Syntax } from './form-splitter.js';
import { TimestampParser } from './log-timestamps.js';

/** One record of a Jepsen history, before the dialect decides its meaning. */
export interface HistoryRecord {
  readonly place: FilePosition;
  readonly type: 'invoke' | 'ok' | 'fail' | 'info';
  /** Undefined if the record does not say, as in some of Elle's histories. */
  readonly f: string | undefined;
  /** The client's number. Undefined for the nemesis and other processes that are not clients. */
  readonly process: number | undefined;
  /** Set if the record has a field for the key, as in Porcupine's logs. */
  readonly key?: Value;
  readonly value: Value;
  /** Set if a user's JSON has written the value out. Unlike Jepsen's nil, a `null` there never stands for an unknown value. */
  readonly statesValue?: boolean;
  readonly error?: Value;
  readonly timeNs?: number;
  /** Marked `:final?`, as Maelstrom marks final reads, which come after all updates have had time to propagate. */
  readonly final?: boolean;
  /** Marked `:seek-to-beginning?`, as Jepsen marks an `assign` after which the client polls from the start. */
  readonly rewinds?: boolean;
  /** The record's number in the order in which all records were made. */
  readonly index?: number;
  /** Whether the line has the form of Jepsen's logs of 2014. */
  readonly of2014?: boolean;
  /** Set if no field identifies the process: the names of the record's fields, for the error message. */
  readonly anonymous?: string;
}

/** Names that other tools give to the process. */
const CLIENT_FIELD = /^(client|proc|pid$|thread|worker)/i;
/** Names that users' JSON gives to the key, and to the value of a request or of an answer. */
const OTHER_NAMES = {
  key: /^(k|register|reg|object|obj|variable|var)$/i,
  request: /^(v|val|arg|argument|input)$/i,
  answer: /^(v|val|result|res|ret|returned|output)$/i,
} as const;
/** Those that a record may have beside the `value` of its request. */
const RESULT_FIELD = /^(result|res|ret|returned|output)$/i;
const TIME_FIELDS = ['time', 'timestamp', 'ts'];
const FIELDS = new Set([
  'type',
  'f',
  'process',
  'key',
  'value',
  'error',
  'final?',
  'seek-to-beginning?',
  'index',
  ...TIME_FIELDS,
]);
/** Maximum number of ignored fields that a note lists. */
const MAX_IGNORED = 10;

/** Reads the records of one history: the maps that Jepsen, Knossos, Elle, Porcupine and many others write. */
export class RecordReader {
  /** Numbers for clients that have names. */
  private readonly names = new Map<string, number>();
  private clientField: string | undefined;
  private anonymous = false;
  /** Fields of clients' records that were ignored, because they are unknown or their value cannot be parsed. */
  private readonly ignored = new Set<string>();
  /** The fields that stood in for a missing `key` or `value`. */
  private readonly renamed = new Map<string, 'key' | 'value'>();
  /** The types and functions whose records have had a `value`, and whether one of those was not null. */
  private readonly valued = new Map<string, boolean>();

  constructor(private readonly syntax: Syntax) {}

  /**
   * Reads a record from a map in EDN or JSON: `{:process 0, :type :invoke, :f :read, :value nil, :time 12, :index 0}`.
   * Only the type is required. If no record has a process, all belong to one client.
   *
   * @returns the record, or a text that says what is wrong with the map
   */
  read(form: Value, place: FilePosition): HistoryRecord | string {
    if (typeof form !== 'object' || form === null || Array.isArray(form)) return 'an operation must be a map';
    const map = form as { readonly [key: string]: Value };
    const type = nameOf(map.type);
    if (type !== 'invoke' && type !== 'ok' && type !== 'fail' && type !== 'info') {
      return map.type === undefined
        ? 'an operation needs a type: invoke, ok, fail or info'
        : `an operation's type is invoke, ok, fail or info, not ${JSON.stringify(map.type).slice(0, 40)}`;
    }
    const client = this.clientOf(map);
    const timeNs = timeOf(TIME_FIELDS.map((field) => map[field]).find((time) => time !== undefined));
    const process = client === undefined ? 0 : this.processOf(client, type);
    // Jepsen's keywords keep their colon if its history is converted to JSON.
    const isUsers = this.syntax === 'json' && map.type === type && process !== undefined;
    const key = isUsers && map.key === undefined ? this.standIn(map, 'key', OTHER_NAMES.key) : (map.key ?? undefined);
    const { value, isStated } = isUsers ? this.usersValue(map, type) : { value: map.value, isStated: false };
    // A converter may also drop the colons. Jepsen gives each record these two fields.
    const statesValue = isStated && (map.index === undefined || map.time === undefined);
    if (process !== undefined) this.noteIgnored(map, timeNs);
    return {
      place,
      type,
      f: nameOf(map.f),
      process,
      value: value ?? null,
      ...(statesValue && { statesValue }),
      ...(key !== undefined && { key }),
      ...(map.error !== undefined && map.error !== null && { error: map.error }),
      ...(map['final?'] === true && { final: true }),
      ...(map['seek-to-beginning?'] === true && { rewinds: true }),
      ...(timeNs !== undefined && { timeNs }),
      ...(typeof map.index === 'number' && { index: map.index }),
      ...(client === undefined && { anonymous: Object.keys(map).join(', ') }),
    };
  }

  notes(): string[] {
    const unused = [...this.ignored].filter((name) => !this.renamed.has(name));
    const names = unused.slice(0, MAX_IGNORED).map((name) => `"${excerpt(name)}"`);
    const more = this.ignored.size > MAX_IGNORED ? ', …' : '';
    const ignored = `ignored the ${names.length === 1 ? 'field' : 'fields'} ${names.join(', ')}${more} of the records`;
    const renamed = [...this.renamed].map(
      ([name, own]) => `the field "${name}" is used where a record has no "${own}"`,
    );
    return [...this.notesOnClients(), ...renamed, ...(names.length > 0 ? [ignored] : [])];
  }

  /** Another field stands in for `value` only while no record of this type and function has had one. */
  private usersValue(
    map: { readonly [key: string]: Value },
    type: HistoryRecord['type'],
  ): { readonly value: Value | undefined; readonly isStated: boolean } {
    const kind = `${type} ${nameOf(map.f)}`;
    if (map.value !== undefined) {
      const isInUse = map.value !== null || this.valued.get(kind) === true;
      this.valued.set(kind, isInUse);
      const isStated = isInUse || !Object.keys(map).some((name) => map[name] !== null && RESULT_FIELD.test(name));
      return { value: map.value, isStated };
    }
    const names = type === 'invoke' ? OTHER_NAMES.request : type === 'ok' ? OTHER_NAMES.answer : undefined;
    if (!names || this.valued.has(kind)) return { value: undefined, isStated: false };
    return { value: this.standIn(map, 'value', names), isStated: Object.keys(map).some((name) => names.test(name)) };
  }

  private standIn(map: { readonly [key: string]: Value }, own: 'key' | 'value', names: RegExp): Value | undefined {
    for (const name in map) {
      if (FIELDS.has(name) || map[name] === null || !names.test(name)) continue;
      this.renamed.set(name, own);
      return map[name];
    }
    return undefined;
  }

  private noteIgnored(map: { readonly [key: string]: Value }, timeNs: number | undefined): void {
    for (const name in map) {
      const isUsed = FIELDS.has(name) ? timeNs !== undefined || !TIME_FIELDS.includes(name) : name === this.clientField;
      if (!isUsed && map[name] !== null && this.ignored.size <= MAX_IGNORED) this.ignored.add(name);
    }
  }

  private notesOnClients(): string[] {
    if (this.clientField !== undefined)
      return [`the records have no "process" field, so the field "${this.clientField}" is used instead`];
    return this.anonymous
      ? ['the records have no "process" field, so all operations are attributed to one client']
      : [];
  }

  private clientOf(map: { readonly [key: string]: Value }): Value | undefined {
    if (map.process !== undefined && map.process !== null) return map.process;
    const field = Object.keys(map).find((name) => CLIENT_FIELD.test(name) && map[name] !== null);
    if (field === undefined) this.anonymous = true;
    else this.clientField = field;
    return field === undefined ? undefined : map[field];
  }

  /** Gives a client that has a name a number. A keyword is a client only once it has invoked something. */
  private processOf(client: Value, type: HistoryRecord['type']): number | undefined {
    const number = processOf(client);
    if (number !== undefined) return number;
    const name = typeof client === 'string' ? client : JSON.stringify(client);
    if (/^:?nemesis/.test(name)) return undefined;
    if (name.startsWith(':') && type !== 'invoke') return this.names.get(name);
    return getOrAdd(this.names, name, () => this.names.size);
  }
}

/** Parses a client's number, which may be written as a string. Undefined for `:nemesis`. */
export function processOf(value: Value): number | undefined {
  const number = typeof value === 'string' && /^\d+$/.test(value) ? Number(value) : value;
  return typeof number === 'number' && Number.isSafeInteger(number) ? number : undefined;
}

/** Parses a time. A number (usually nanoseconds) is kept as it is; a date with a time is converted to nanoseconds. */
function timeOf(value: Value | undefined): number | undefined {
  if (typeof value === 'number') return Number.isFinite(value) ? value : undefined;
  if (typeof value !== 'string' || value === '') return undefined;
  const number = Number(value);
  return Number.isFinite(number) ? number : new TimestampParser().read(value);
}

/** A keyword without its colon, or a string as it is. */
function nameOf(value: Value | undefined): string | undefined {
  return typeof value === 'string' ? value.replace(/^:/, '') : undefined;
}
