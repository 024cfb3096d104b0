import { fields, type OperationEvent, type Value } from '../../core/history/events.js';
import { excerpt, malformedAt } from '../../core/reading/malformed.js';
import { FormSplitter, type RecordText } from './form-splitter.js';
import type { Importer, ImportOptions } from './importer.js';
import { cutOffNotes, readValue } from './jepsen-forms.js';

interface EtcdOperation {
  /** Absent for a watch. */
  readonly client?: number;
  readonly f: string;
  readonly input: Value;
  readonly output: Value;
  readonly callUs: number;
  /** Absent if the outcome is unknown. */
  readonly returnUs?: number;
  /** Set if the request certainly had no effect: the reason why etcd refused it. */
  readonly refused?: string;
}

/**
 * Reads `operations.json` and `watch.json` of etcd's robustness tests: sequences of JSON objects, with times in
 * nanoseconds (etcd-io/etcd, tests/robustness/report/client.go and model/types.go). Each operation becomes an invocation,
 * with the type of the request as `f` and the request as value, and a completion with the response. A watch becomes an
 * operation `watch` from its first response to its last, whose answer is the list of its responses.
 *
 * If a response has an `Error`, it is unknown whether the request took effect, and the time of return has no meaning. The
 * operations are not in a common order, so they are sorted at the end.
 */
export class EtcdImporter implements Importer {
  private splitter: FormSplitter;
  private readonly operations: EtcdOperation[] = [];
  private readonly cut: string[] = [];
  private readonly unused = new Set<string>();

  constructor(
    private file: string,
    private readonly options: ImportOptions = {},
  ) {
    this.splitter = new FormSplitter(file, 'json');
  }

  nextFile(file: string): void {
    this.cut.push(...cutOffNotes(this.splitter));
    this.file = file;
    this.splitter = new FormSplitter(file, 'json');
  }

  push(text: string): OperationEvent[] {
    for (const form of this.splitter.push(text)) this.add(form);
    return [];
  }

  finish(): OperationEvent[] {
    this.cut.push(...cutOffNotes(this.splitter));
    return inOrder(this.operations.splice(0));
  }

  notes(): string[] {
    const unused = [...this.unused].sort().join(', ');
    return [...this.cut, ...(unused === '' ? [] : [`did not use these fields of the records: ${unused}`])];
  }

  private add(form: RecordText): void {
    const record = fields(readValue(this.file, form, 'json'));
    // A record with `Events` is a watch too: the oldest format of watch.json records responses without their request.
    const isWatch = 'Responses' in record || 'Request' in record || 'Events' in record;
    const operation = isWatch ? watchOf(record, `${shortName(this.file)}:${form.line}`) : operationOf(record);
    if (typeof operation === 'string') throw malformedAt(this.file, form, `${operation}: ${excerpt(form.text)}`, FORMS);
    const { refused } = this.options;
    if (refused?.timeUs === operation.callUs) throw malformedAt(this.file, form, refused.what, refused.wayOut);
    this.operations.push(operation);
    if ('Events' in record) return;
    for (const field in record) if (record[field] !== null && !FIELDS.includes(field)) this.unused.add(field);
  }
}

const FIELDS = ['ClientId', 'ClientID', 'Input', 'Call', 'Output', 'Return', 'Request', 'Responses'];
const FORMS =
  'Each operation of an operations.json is {"ClientId":1,"Input":{…},"Call":1,"Output":{…},"Return":2}, and each watch of a watch.json is {"Request":{…},"Responses":[…]}.';

/**
 * The reason why etcd refused the requested revision, if it did. `binding` is true if the refusal is a `ClientError`,
 * which etcd's tests judge like any answer, and false if it is an `Error`, which they ignore.
 */
export function revisionErrorIn(
  response: Value | undefined,
): { readonly reason: 'compacted' | 'future'; readonly binding: boolean } | undefined {
  const { Error: error, ClientError: clientError } = fields(response);
  const said = String(clientError || error);
  const reason = /has been compacted/.test(said) ? 'compacted' : /future rev/.test(said) ? 'future' : undefined;
  return reason && { reason, binding: Boolean(clientError) };
}

/** The operation, or why it cannot be read. */
function operationOf(record: Fields): EtcdOperation | string {
  const { ClientId, ClientID, Input: input, Call: call, Output: output, Return: returned } = record;
  const client = ClientId ?? ClientID;
  if (typeof client !== 'number' || !Number.isSafeInteger(client)) return 'an operation needs a ClientId';
  const callUs = microseconds(call);
  if (callUs === undefined) return 'an operation needs a Call in nanoseconds';
  const { Type: f } = fields(input);
  if (typeof f !== 'string') return 'an operation needs an Input with a Type';
  const read = { client, f, input: input as Value, output: output ?? null, callUs };
  const returnUs = microseconds(returned);
  const hasReturn = returnUs !== undefined && returnUs >= callUs;
  const refusal = revisionErrorIn(output);
  if (refusal && hasReturn && (f === 'range' || (f === 'compact' && refusal.binding))) {
    return { ...read, returnUs, refused: refusal.reason };
  }
  const { Error: error, ClientError: clientError, Err: oldError } = fields(output);
  if (error || clientError || oldError || read.output === null) return read;
  return hasReturn ? { ...read, returnUs } : 'an operation needs a Return that is not earlier than its Call';
}

function watchOf(record: Fields, file: string): EtcdOperation | string {
  const responses = 'Events' in record ? [record] : (record.Responses ?? []);
  if (!Array.isArray(responses)) return 'the Responses of a watch must be a list';
  const [callUs = 0, lastUs = 0] = [responses[0], responses.at(-1)].map((each) => microseconds(fields(each).Time));
  const input = { Type: 'watch', Request: record.Request ?? null, File: file };
  return { f: 'watch', input, output: responses, callUs, returnUs: Math.max(callUs, lastUs) };
}

/** The file's name with its parent folder, such as "client-3/watch.json". */
function shortName(file: string): string {
  return file.split(/[\\/]/).slice(-2).join('/');
}

type Fields = { readonly [key: string]: Value };

function microseconds(nanoseconds: Value | undefined): number | undefined {
  const number = typeof nanoseconds === 'string' && nanoseconds !== '' ? Number(nanoseconds) : nanoseconds;
  return typeof number === 'number' && Number.isFinite(number) ? number / 1000 : undefined;
}

/**
 * Converts the operations to events in time order, with calls before returns at equal times. A process can have only
 * one operation in flight. So a client gets a new process number if its operations overlap, as in concatenated files,
 * or if it continues after an unknown outcome. Each watch also gets its own number.
 */
function inOrder(operations: EtcdOperation[]): OperationEvent[] {
  const events: OperationEvent[] = [];
  const busyUntil = new Map<number, number>();
  const successors = new Map<number, number>();
  let next = operations.reduce((largest, { client = 0 }) => Math.max(largest, client), 0) + 1;
  for (const { client, f, input, output, callUs, returnUs, refused } of operations.sort(
    (a, b) => a.callUs - b.callUs,
  )) {
    let process = client === undefined ? next++ : (successors.get(client) ?? client);
    if (client !== undefined && (busyUntil.get(process) ?? Number.NEGATIVE_INFINITY) >= callUs) {
      process = next++;
      successors.set(client, process);
    }
    busyUntil.set(process, returnUs ?? Number.POSITIVE_INFINITY);
    events.push({ kind: 'invoke', timeUs: callUs, process, f, value: input });
    if (returnUs === undefined) continue;
    const completion = { timeUs: returnUs, process, f, value: output };
    events.push(
      refused === undefined ? { kind: 'ok', ...completion } : { kind: 'fail', ...completion, error: refused },
    );
  }
  const rank = (event: OperationEvent) => (event.kind === 'invoke' ? 0 : 1);
  return events.sort((left, right) => left.timeUs - right.timeUs || rank(left) - rank(right));
}
