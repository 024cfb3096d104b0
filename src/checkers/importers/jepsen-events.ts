import type { CompletionEvent, InvokeEvent, OperationEvent, Value } from '../../core/history/events.js';
import { count } from '../../core/kernel/count.js';
import { getOrAdd } from '../../core/kernel/maps.js';
import { unusedInputNote } from '../../core/kernel/notes.js';
import { type FilePosition, malformedAt } from '../../core/reading/malformed.js';
import { SkippedTextLimit } from '../../core/reading/skipped-text-limit.js';
import { CAS_MISMATCH, FINAL_READ, NIL_READ_ERROR } from '../models/history-words.js';
import { REWIND } from '../models/kafka-operations.js';
import { areCompletionsAlone, asConcurrent } from './completions-alone.js';
import { OpenConventions } from './conventions.js';
import {
  type Dialect,
  dialectOf,
  failureOf,
  firstOfOnlyPairs,
  foundNoKey,
  hidesReasons,
  isKeyedCas,
  isPair,
  isRead,
  mayBeMismatch,
} from './dialects.js';
import type { ImportOptions, UnorderedHistory } from './importer.js';
import { LateKeys } from './late-keys.js';
import { isTransaction, plainMicroOperations } from './micro-operations.js';
import { inTimeOrder, isConcatenatedHistory, isListOfOperations, OutOfOrderError, type RecordOrder } from './order.js';
import { QuotedNumbers } from './quoted-numbers.js';
import type { HistoryRecord } from './record-reader.js';

/** Number of leading records from which the dialect is detected. */
const HEAD = 2000;
/**
 * The size in characters that each record is charged in {@link SkippedTextLimit}. The filler check limits how many records of
 * non-clients, such as the nemesis, a file may have.
 */
const RECORD_SIZE = 512;
/** First number for processes that continue after an operation with an unknown outcome. */
const SUCCESSORS = 1_000_000_000;
/** The dequeues inside a drain get their own process number: the client's number plus this offset. */
const DRAINERS = 2 * SUCCESSORS;
/**
 * If two files use the same client numbers, the numbers in the n-th file (from 0) are shifted by n times this offset.
 */
const PER_FILE = 10_000_000;

/** About eleven days. Up to this time, a double can still distinguish times that differ by a nanosecond. */
const MAX_TIME_US = 1e12;
/** Time from one record to the next if none has a time, so that "0.012 s" is record 12. */
const UNTIMED_US = 1000;

interface OpenOperation {
  readonly record: HistoryRecord;
  readonly event: InvokeEvent;
  /** Whether its key was among `writtenKeys` when it began. */
  readonly followsWrite: boolean;
}

/** A record with its time in nanoseconds. */
type Dated = HistoryRecord & { readonly at: number };

/**
 * Converts the clients' records in a Jepsen-like history to events. The events keep the order of the file. If the
 * file's times go backwards, they are sorted by time instead.
 */
export class JepsenEventConverter {
  /**
   * The key of the records that follow, if each key has its own file. The records of such files are ordered by time.
   */
  keyOfFile: string | undefined;
  /** Set by `finish` if the history has completions alone. */
  unordered: UnorderedHistory | undefined;
  readonly conventions: OpenConventions;
  private readonly quoted: QuotedNumbers;
  /** Only for a history that has keys. */
  private lateKeys: LateKeys | undefined;
  private readonly order: RecordOrder;
  private readonly filler: SkippedTextLimit;
  private head: HistoryRecord[] | undefined = [];
  /** Whether the head has no invocation so far, although it is full. It then grows until one comes. */
  private lacksInvocations = false;
  private dialect: Dialect | undefined;
  private readonly open = new Map<number, OpenOperation>();
  private readonly successors = new Map<number, number>();
  /** The JavaScript type that was first seen for each key's text. It keeps the keys 1 and "1" apart. */
  private readonly keys = new Map<string, string>();
  private originNs: number | undefined;
  private latestNs = Number.NEGATIVE_INFINITY;
  private lastUs = -1;
  /** Whether records with equal times keep their order. */
  private strictly = true;
  private untimed = false;
  private bystanders = 0;
  private nilReads = 0;
  /** Which of the dialect's ambiguous cases have occurred. Used to report options that had no effect. */
  private readonly seen = { nilRead: false, failedCas: false, unkeyed: false, disorder: false };
  /** For each function, whether all its answers so far were pairs [key value]. */
  private readonly answersHaveKeys = new Map<string, boolean>();
  /** For each function, whether one of its requests has a key, and the requests that have none. */
  private readonly keysOfRequests = new Map<string, { hasKey: boolean; keyless: number; firstLine: number }>();
  private ignoredKeys = 0;
  private mismatches = 0;
  private hidesReasons = false;
  private initialReads = 0;
  /** The keys with an acknowledged update. Only kept if an initial value is given. */
  private readonly writtenKeys = new Set<string | undefined>();
  /** A nemesis shows that Jepsen wrote the history, whatever it was converted to. */
  private hasNemesis = false;
  private readonly remarks: string[] = [];

  constructor(
    private readonly file: string,
    private readonly options: ImportOptions,
  ) {
    this.order = options.order ?? 'written';
    this.conventions = new OpenConventions(options.otherwise);
    this.quoted = new QuotedNumbers(options.quotedNumbers, this.conventions);
    this.filler = new SkippedTextLimit(file);
  }

  push(records: readonly HistoryRecord[]): OperationEvent[] {
    for (const { process } of records) {
      if (process === undefined) this.filler.skip(RECORD_SIZE);
      else this.filler.keep(RECORD_SIZE);
      this.hasNemesis ||= process === undefined;
    }
    if (this.head === undefined) return this.convert(records);
    const key = this.keyOfFile;
    for (const record of records) this.head.push(key === undefined ? record : { key, ...record });
    if (this.head.length < HEAD || this.order === 'times') return [];
    this.lacksInvocations = this.lacksInvocations
      ? !records.some(({ type, process }) => type === 'invoke' && process !== undefined)
      : areCompletionsAlone(this.head);
    return this.lacksInvocations ? [] : this.decide();
  }

  finish(): OperationEvent[] {
    return [...this.decide(), ...this.eventsOf(this.lateKeys?.finish() ?? [])];
  }

  get isUntimed(): boolean {
    return this.untimed && this.originNs === undefined;
  }

  notes(): string[] {
    const notes = [...this.remarks];
    if (this.dialect?.independent && this.seen.unkeyed)
      notes.push('the values are pairs [key value]: each key is checked separately');
    if (this.bystanders > 0)
      notes.push(
        `skipped ${count(this.bystanders, 'record')} of the nemesis and of other processes that are not clients`,
      );
    if (this.nilReads > 0) {
      notes.push(
        `ignored ${count(this.nilReads, 'read')} that returned nil, as Knossos does; if nil means that the object was empty, pass --nil-read nothing`,
      );
    }
    if (this.initialReads > 0) {
      notes.push(
        `assumed that ${count(this.initialReads, 'read')} that returned nil found the initial value; if nil differs from it, pass --nil-read nothing`,
      );
    }
    if (this.mismatches > 0) {
      notes.push(
        `assumed that ${count(this.mismatches, 'failed compare-and-set')} found another value; if a failure means only that the operation had no effect, pass --failed-cas nothing`,
      );
    }
    for (const [f, { hasKey, keyless, firstLine }] of this.keysOfRequests) {
      if (!hasKey || keyless === 0) continue;
      const which =
        keyless === 1 ? `the request in line ${firstLine} has` : `${keyless} requests, from line ${firstLine} on, have`;
      notes.push(`${which} no key, unlike other requests to "${f}": such requests go to a separate object`);
    }
    if (this.ignoredKeys > 0) {
      notes.push(`ignored the key of ${count(this.ignoredKeys, 'completion')}: the first records have no keys`);
    }
    if (this.isUntimed) {
      notes.push('the records have no timestamps: each counts as one millisecond, so "0.012 s" is record 12');
    } else if (this.untimed) notes.push('some records have no time: each is placed directly after the previous record');
    return [...notes, ...this.unusedOptions()];
  }

  private unusedOptions(): string[] {
    const { nilRead, failedCas, independent, orderBy, quotedNumbers } = this.options;
    const { seen } = this;
    return [
      nilRead && !seen.nilRead && unusedInputNote('--nil-read', 'no read outside a transaction returned nil'),
      failedCas &&
        !seen.failedCas &&
        unusedInputNote('--failed-cas', 'the history has no failed compare-and-set that lacks an error'),
      independent && !seen.unkeyed && unusedInputNote('--independent', 'each record with a value already has a key'),
      orderBy && !seen.disorder && unusedInputNote('--order-by', 'the lines of no single file contradict their times'),
      quotedNumbers &&
        !this.quoted.isMixed &&
        unusedInputNote('--quoted-numbers', 'the history does not have numbers both with and without quotes'),
    ].filter((note) => typeof note === 'string');
  }

  /** @throws AssayError `bad-file` if the completion names another key than its invocation */
  private checkKey({ record: invoke, event }: OpenOperation, { key, type, value, place }: HistoryRecord): void {
    // Treat an empty key as absent: Go writes an empty string for a field that was not set.
    let other = key === '' ? undefined : key;
    if (event.key === undefined) {
      if (key !== undefined) this.ignoredKeys++;
      return;
    }
    const own = invoke.key ?? ((invoke.value as readonly Value[])[0] as Value);
    if (invoke.key === undefined && key === undefined && type === 'ok' && value !== null) {
      const { answersHaveKeys: haveKeys } = this;
      const first = isPair(value) || isKeyedCas(invoke.f, value) ? value[0] : undefined;
      if (first !== undefined && isSameKey(first, own)) {
        if (!haveKeys.has(event.f)) haveKeys.set(event.f, true);
        return;
      }
      const asked = JSON.stringify(event.value);
      // The answer is a pair whose first item is not the invoked key. Treat that item as a wrong key only if the second
      // item repeats the request, or if all earlier answers to this `f` began with their key.
      const repeats = isPair(value) && JSON.stringify(value[1]) === asked;
      if (first !== undefined && JSON.stringify(value) !== asked && (repeats || haveKeys.get(event.f))) {
        other = first;
      } else haveKeys.set(event.f, false);
    }
    if (other === undefined || isSameKey(other, own)) return;
    throw malformedAt(
      this.file,
      place,
      `process ${invoke.process} invoked "${event.f}" on the key ${plainKey(own)} in line ${invoke.place.line}, but the answer is about the key ${plainKey(other)}`,
      'Either the system answered another request, or the client recorded a wrong answer. Correct or remove the operation, then check again.',
    );
  }

  private decide(): OperationEvent[] {
    const head = this.head;
    if (head === undefined) return [];
    this.head = undefined;
    const { options } = this;
    const { hasKeys } = options;
    this.hidesReasons = hidesReasons(head);
    if (areCompletionsAlone(head)) {
      const ofClients = head.filter(({ process }) => process !== undefined);
      const { dialect, records, withoutRequest } = asConcurrent(ofClients, options, hasKeys);
      this.bystanders += head.length - ofClients.length;
      this.dialect = dialect;
      this.unordered = { withoutRequest: withoutRequest?.place };
      return this.convert(records);
    }
    const dialect = dialectOf(head, options, hasKeys);
    const pair = dialect.independent || options.independent === false ? undefined : firstOfOnlyPairs(head);
    const independent = pair ? this.conventions.meet('independent', pair.place) : dialect.independent;
    this.dialect = { ...dialect, independent };
    if (independent || head.some(({ key }) => key !== undefined)) this.lateKeys = new LateKeys(independent);
    return this.convert(this.order === 'times' ? this.inOrder(head) : head);
  }

  /** Sorts the records by time, unless their lines have the true order, as `:index` fields can confirm. */
  private inOrder(records: readonly HistoryRecord[]): HistoryRecord[] {
    const dated: Dated[] = [];
    let late = 0;
    let firstLate: FilePosition | undefined;
    let at = Number.MIN_SAFE_INTEGER;
    let latest = at;
    let counted = true;
    let previous = -1;
    for (const record of records) {
      if (record.process === undefined) {
        this.bystanders++;
        continue;
      }
      if (record.timeNs === undefined && record.place.file !== undefined) throw this.timeless(record.place);
      // A record without a time inherits the time of the previous record.
      at = record.timeNs ?? at;
      if (at < latest && late++ === 0) firstLate = record.place;
      latest = Math.max(latest, at);
      counted &&= record.index !== undefined && record.index > previous;
      previous = record.index ?? previous;
      dated.push({ ...record, at });
    }
    const who = `${count(late, 'record')} ${late === 1 ? 'is' : 'are'} older than the records before ${late === 1 ? 'it' : 'them'}`;
    const { orderBy } = this.options;
    const disorder = firstLate?.file === undefined ? firstLate : undefined;
    this.seen.disorder = disorder !== undefined;
    const mayKeepLines = !orderBy && !isConcatenatedHistory(dated);
    if (counted && mayKeepLines) {
      this.remarks.push(`${who}: ordered the records by :index, not by time`);
      return dated;
    }
    const isOpen = disorder && mayKeepLines && !isListOfOperations(dated);
    if (isOpen ? this.conventions.meet('orderBy', disorder) : disorder && orderBy === 'lines') {
      this.remarks.push(`${who}: kept the order of the lines`);
      return dated;
    }
    if (late > 0)
      this.remarks.push(`${who}: sorted all records by time; operations at the same time count as concurrent`);
    this.strictly = false;
    return inTimeOrder(withOwnNumbers(dated));
  }

  private convert(records: readonly HistoryRecord[]): OperationEvent[] {
    return this.eventsOf(this.lateKeys?.push(records) ?? records);
  }

  private eventsOf(records: readonly HistoryRecord[]): OperationEvent[] {
    const events: OperationEvent[] = [];
    for (const record of records) {
      const event = this.eventOf(record.process === undefined ? record : this.quoted.read(this.apartFromDrain(record)));
      if (event) events.push(event);
    }
    return events;
  }

  /**
   * Jepsen's older queue clients record each dequeue of a drain while the drain is still in flight. Moves such a
   * dequeue to a separate process.
   */
  private apartFromDrain(record: HistoryRecord): HistoryRecord {
    const { f, process } = record;
    if (f !== 'dequeue' || process === undefined || this.open.get(process)?.event.f !== 'drain') return record;
    return { ...record, process: DRAINERS + process };
  }

  private eventOf(record: HistoryRecord): OperationEvent | undefined {
    if (record.process === undefined) {
      this.bystanders++;
      return undefined;
    }
    const timeUs = this.tick(record);
    const open = this.open.get(record.process);
    if (record.type === 'invoke') {
      if (open) throw this.twiceAtWork(record, open.record);
      const event = this.invocation(record, timeUs);
      this.open.set(record.process, { record, event, followsWrite: this.writtenKeys.has(event.key) });
      return event;
    }
    if (open === undefined) {
      // Skip an `:info` without an invocation: workers also log `:info` about themselves.
      if (record.type === 'info') {
        this.bystanders++;
        return undefined;
      }
      throw this.malformed(
        record.place,
        `process ${record.process} has no open operation that could end with "${record.type}"`,
      );
    }
    if (record.f !== undefined && open.record.f !== undefined && record.f !== open.record.f) {
      throw this.malformed(
        record.place,
        `process ${record.process} invoked "${open.record.f}" in line ${open.record.place.line}, not "${record.f}"`,
      );
    }
    this.checkKey(open, record);
    this.open.delete(record.process);
    if (record.type === 'info') {
      this.successors.set(record.process, SUCCESSORS + this.successors.size);
    }
    return this.completion(open, record, timeUs);
  }

  private invocation(record: HistoryRecord, timeUs: number): InvokeEvent {
    const { refused } = this.options;
    if (refused?.timeUs === timeUs) throw malformedAt(this.file, record.place, refused.what, refused.wayOut);
    const { key, value: found } = this.keyed(record);
    if (key !== undefined) this.quoted.noteKey(record.key ?? ((record.value as readonly Value[])[0] as Value), record);
    const process = this.successors.get(record.process as number) ?? (record.process as number);
    // Recognize a transaction by its value, not its `:f`: Jepsen's long-fork test calls its transactions :read and
    // :write.
    const f = isTransaction(found) ? 'txn' : functionOf(record, () => this.nameless(record));
    const value = plainMicroOperations(found, key);
    const keys = getOrAdd(this.keysOfRequests, f, noRequests);
    if (key !== undefined) keys.hasKey = true;
    else if (keys.keyless++ === 0) keys.firstLine = record.place.line;
    const kind = 'invoke';
    // Avoids object spread, which is slow: there are millions of these objects.
    if (key === undefined) return value === null ? { kind, timeUs, process, f } : { kind, timeUs, process, f, value };
    return value === null ? { kind, timeUs, process, f, key } : { kind, timeUs, process, f, key, value };
  }

  private completion(open: OpenOperation, record: HistoryRecord, timeUs: number): CompletionEvent {
    const { record: invoke, event, followsWrite } = open;
    const { process, f, key } = event;
    if (record.type === 'fail') {
      const value = isRead(f) && foundNoKey(record) ? this.resultOfNilRead(record, followsWrite) : undefined;
      if (value !== undefined) return { kind: 'ok', timeUs, process, f, ...(key !== undefined && { key }), value };
      const error = f === 'cas' && this.foundOtherValue(invoke, record) ? CAS_MISMATCH : failureOf(record);
      return { kind: 'fail', timeUs, process, f, ...(key !== undefined && { key }), error };
    }
    if (record.type === 'info') {
      const { error: reason, value } = record;
      const error = String(reason ?? (typeof value === 'string' ? value : 'unknown'));
      return { kind: 'info', timeUs, process, f, ...(key !== undefined && { key }), error };
    }
    if (this.options.initial !== undefined && !isRead(f)) this.writtenKeys.add(key);
    const found = this.answer(record, key) ?? (isRead(f) ? this.resultOfNilRead(record, followsWrite) : null);
    if (found === undefined) {
      this.nilReads++;
      return { kind: 'fail', timeUs, process, f, ...(key !== undefined && { key }), error: NIL_READ_ERROR };
    }
    const value = plainMicroOperations(found, key);
    const kind = 'ok';
    return key === undefined ? { kind, timeUs, process, f, value } : { kind, timeUs, process, f, key, value };
  }

  /** What a read without a value has found. Undefined if that is not known. */
  private resultOfNilRead({ statesValue, type, place }: HistoryRecord, followsWrite: boolean): Value | undefined {
    this.seen.nilRead = true;
    const given = this.dialect?.nilRead;
    if (given) return given === 'nothing' ? null : undefined;
    if (type === 'ok' && statesValue && !this.hasNemesis) return null;
    if (this.conventions.meet('nilRead', place)) return undefined;
    // Knossos's registers begin with 0, although the store has no such key yet.
    const { initial = null } = this.options;
    if (followsWrite || (typeof initial !== 'number' && typeof initial !== 'string')) return null;
    this.initialReads++;
    return initial;
  }

  private foundOtherValue(invoke: HistoryRecord, fail: HistoryRecord): boolean {
    const given = this.dialect?.failedCas;
    if (failureOf(fail) === CAS_MISMATCH || !mayBeMismatch(invoke, fail, this.hidesReasons && !given)) return false;
    this.seen.failedCas = true;
    if (given === 'mismatch') this.mismatches++;
    return given ? given === 'mismatch' : !this.conventions.meet('failedCas', fail.place);
  }

  private keyed(record: HistoryRecord): { readonly key?: string; readonly value: Value } {
    if (record.key !== undefined) return { key: this.keyText(record.key), value: record.value };
    if (!this.dialect?.independent || record.value === null) return { value: record.value };
    const { f, value } = record;
    this.seen.unkeyed = true;
    if (isKeyedCas(f, value)) return { key: this.keyText(value[0]), value: value.slice(1) };
    if (!isPair(value)) {
      throw malformedAt(
        this.file,
        record.place,
        'this value is not a pair [key value], although the other values are pairs',
        'If the values are not pairs, pass --independent no.',
      );
    }
    return { key: this.keyText(value[0]), value: value[1] };
  }

  /** The returned value, without the key that some tools repeat in it. */
  private answer(record: HistoryRecord, key: string | undefined): Value {
    const { value } = record;
    if (record.key !== undefined || !this.dialect?.independent || key === undefined) return value;
    if (isKeyedCas(record.f, value)) return value.slice(1);
    return isPair(value) && this.keyText(value[0]) === key ? value[1] : value;
  }

  private keyText(key: Value): string {
    const text = typeof key === 'string' ? key : JSON.stringify(key);
    const type = typeof key;
    const first = this.keys.get(text);
    if (first === undefined) this.keys.set(text, type);
    return first === undefined || first === type ? text : `${text} (${type})`;
  }

  /**
   * The record's time in microseconds. If records keep their file order, equal times are spaced one nanosecond apart.
   */
  private tick({ timeNs, place }: HistoryRecord): number {
    if (timeNs === undefined) this.untimed = true;
    else {
      if (timeNs < this.latestNs && this.order === 'written') throw new OutOfOrderError(place);
      this.latestNs = timeNs;
      this.originNs ??= timeNs;
    }
    const timeUs = timeNs === undefined ? this.afterLastUs() : (timeNs - (this.originNs ?? 0)) / 1000;
    this.lastUs = Math.max(timeUs < MAX_TIME_US ? timeUs : 0, this.lastUs + (this.strictly ? 0.001 : 0));
    return this.lastUs;
  }

  /**
   * The time for a record that has none: a millisecond after the previous record if no record has a time, otherwise a
   * microsecond after it.
   */
  private afterLastUs(): number {
    return this.originNs === undefined ? Math.max(0, this.lastUs) + UNTIMED_US : this.lastUs + 1;
  }

  private nameless(record: HistoryRecord): never {
    throw this.malformed(record.place, 'the operation has no :f field, which names its function');
  }

  private twiceAtWork({ place, process, anonymous }: HistoryRecord, { place: begun }: HistoryRecord) {
    const first = `line ${begun.line}${begun.file === place.file ? '' : ` of ${begun.file}`}`;
    if (anonymous !== undefined) {
      return malformedAt(
        this.file,
        place,
        `an operation is invoked before the operation in ${first} has returned, and no "process" field tells their clients apart. The record has the fields ${anonymous}`,
        'Give each record the number of its client as "process".',
      );
    }
    if (!this.strictly) {
      return malformedAt(
        this.file,
        place,
        `according to the timestamps, process ${process} invokes an operation before its operation in ${first} has returned. The history probably mixes several runs, or several clients with the same number`,
        'Check each run separately. If each client of one run has its own file, pass all the files: assay check client-1.json client-2.json',
      );
    }
    return malformedAt(
      this.file,
      place,
      `process ${process} invokes an operation before its operation in ${first} has returned`,
      'A process may run only one operation at a time. Correct or remove the record. If several clients have the same number, as in joined logs, put each in its own file: assay check client-1.json client-2.json',
    );
  }

  private timeless(place: FilePosition) {
    return malformedAt(
      this.file,
      place,
      'the record has no time, so the records of several files cannot be ordered',
      'Give each record its :time. If each file is a history of its own, check them separately.',
    );
  }

  private malformed(place: FilePosition, what: string) {
    return malformedAt(
      this.file,
      place,
      what,
      'Each process invokes one operation at a time, which then ends with ok, fail or info. Correct or remove the record, then check again.',
    );
  }
}

/** Renumbers the clients of each file if several files use the same client number for overlapping operations. */
function withOwnNumbers(records: readonly Dated[]): readonly Dated[] {
  const files = [...new Set(records.map(({ place }) => place.file))];
  if (files.length < 2) return records;
  const open = new Map<number | undefined, string | undefined>();
  const collide = inTimeOrder(records).some(({ process, type, place }) => {
    const by = open.get(process);
    if (type === 'invoke') {
      open.set(process, place.file);
      return by !== undefined;
    }
    open.delete(process);
    return by !== place.file;
  });
  if (!collide) return records;
  return records.map((record) => ({
    ...record,
    process: (record.process as number) + PER_FILE * files.indexOf(record.place.file),
  }));
}

const noRequests = () => ({ hasKey: false, keyless: 0, firstLine: 0 });

const isSameKey = (one: Value, other: Value): boolean => one === other || plainKey(one) === plainKey(other);

/** A key as a string, because an answer may write a number or a keyword as a string. */
function plainKey(key: Value): string {
  return typeof key === 'string' ? key.replace(/^:/, '') : JSON.stringify(key);
}

function functionOf({ f, final, rewinds }: HistoryRecord, nameless: () => never): string {
  if (rewinds && f === 'assign') return REWIND;
  return final && f === 'read' ? FINAL_READ : (f ?? nameless());
}
