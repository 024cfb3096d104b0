import {
  AssayError,
  type Clock,
  type Deadlines,
  msFromUs,
  type NodeId,
  type NodeReply,
  type Request,
  type Requests,
  type Value,
  z,
} from 'assay/plugin';
import { storedValue } from '../shared/stored-value.js';

/** What is needed to send an operation's requests to a member. */
export interface MemberContext {
  readonly requests: Requests;
  readonly clock: Clock;
}

const keyValueSchema = z.object({
  key: z.string(),
  value: z.string().default(''),
  mod_revision: z.string().default('0'),
});
const headerSchema = z.object({ revision: z.string() });
// The schemas have defaults because proto3's JSON omits fields that are false, zero or empty.
export const rangeSchema = z.object({ kvs: z.array(keyValueSchema).default([]) });
export const txnSchema = z.object({
  succeeded: z.boolean().default(false),
  responses: z.array(z.object({ response_range: rangeSchema.optional() })).default([]),
});
/** The answer to a request whose only result is that it was executed. */
export const doneSchema = z.object({ header: headerSchema });

/** A message of a stream. An error is a message without a result. */
const messageSchema = z.object({ result: z.unknown() });

export type TxnAnswer = z.output<typeof txnSchema>;

/** An etcd transaction: executes `success` if all comparisons hold, and `failure` otherwise. */
export interface Txn {
  readonly compare: readonly unknown[];
  readonly success: readonly unknown[];
  /** Must contain only reads, because an operation whose comparison failed counts as not executed. */
  readonly failure?: readonly unknown[];
}

/**
 * Sends the requests of one operation to one member, as JSON over HTTP. It tracks whether any of them may have taken
 * effect, so that {@link replyTo} can report the outcome of the whole operation.
 */
export class MemberClient {
  /** Whether a request changed something, or may have done so. */
  private mayHaveWritten = false;
  private readonly shareUs: number;

  constructor(
    readonly id: NodeId,
    private readonly context: MemberContext,
    private readonly deadlines: Deadlines,
  ) {
    this.shareUs = deadlines.repeatableUs - context.clock.nowUs();
  }

  /** Whether the operation's time is up. */
  get isLate(): boolean {
    return this.context.clock.nowUs() >= this.deadlines.operationUs;
  }

  /** Sends a read-only request. If it fails, the operation can be retried on another member. */
  read<Schema extends z.ZodType>(path: string, body: unknown, schema: Schema): Promise<z.output<Schema>> {
    return this.send(path, body, schema, this.context.clock.nowUs() + this.shareUs);
  }

  /**
   * Sends messages to a stream, and returns the complete answers that arrive within `collectMs`. The messages must change
   * nothing.
   */
  async stream<Schema extends z.ZodType>(
    path: string,
    [body, ...moreBodies]: readonly unknown[],
    schema: Schema,
    timing: Pick<Request, 'collectMs' | 'bodyGapMs'>,
  ): Promise<z.output<Schema>[]> {
    const untilUs = this.context.clock.nowUs() + this.shareUs;
    const text = await this.send(path, body, z.string().default(''), untilUs, { moreBodies, ...timing });
    const lines = text.split('\n').slice(0, -1);
    return lines.map((line) => {
      const { result } = messageSchema.parse(JSON.parse(line));
      if (result === undefined) throw new RequestError('elsewhere', `the stream ended with ${line}`);
      return schema.parse(result);
    });
  }

  /** Sends a request that may change something. */
  async write<Schema extends z.ZodType>(path: string, body: unknown, schema: Schema): Promise<z.output<Schema>> {
    const hadWritten = this.mayHaveWritten;
    this.mayHaveWritten = true;
    try {
      return await this.send(path, body, schema, this.deadlines.operationUs);
    } catch (error) {
      if (error instanceof RequestError && error.kind !== 'unknown') this.mayHaveWritten = hadWritten;
      throw error;
    }
  }

  /** Executes a transaction. If `succeeded` is false, it surely changed nothing. */
  async txn(txn: Txn): Promise<TxnAnswer> {
    const hadWritten = this.mayHaveWritten;
    const answer = await this.write('/v3/kv/txn', txn, txnSchema);
    if (!answer.succeeded) this.mayHaveWritten = hadWritten;
    return answer;
  }

  /**
   * Converts the error of one request into the reply for the whole operation. The reply is `unknown` if any request of
   * the operation may have written.
   *
   * @throws the error itself if it is an `AssayError`, which points to a mistake in a plugin
   */
  replyTo(error: unknown): NodeReply {
    if (error instanceof AssayError) throw error;
    const text = error instanceof Error ? error.message : String(error);
    if (this.mayHaveWritten) return { kind: 'unknown', error: text };
    return error instanceof RequestError && error.kind === 'elsewhere'
      ? { kind: 'elsewhere', error: `${this.id} did not execute it: ${text}` }
      : { kind: 'unreachable', error: text };
  }

  private async send<Schema extends z.ZodType>(
    path: string,
    body: unknown,
    schema: Schema,
    untilUs: number,
    streaming: Pick<Request, 'moreBodies' | 'collectMs' | 'bodyGapMs'> = {},
  ): Promise<z.output<Schema>> {
    const { requests, clock } = this.context;
    const leftUs = Math.min(untilUs, this.deadlines.operationUs) - clock.nowUs();
    const timeoutMs = Math.max(1, Math.floor(msFromUs(leftUs)));
    const reply = await requests.request(this.id, { method: 'POST', path, body, timeoutMs, ...streaming });
    if (reply.kind === 'refused') throw new RequestError('unreachable', reply.error);
    if (reply.kind === 'lost') throw new RequestError('unknown', reply.error);
    if (reply.status !== 200) throw errorIn(reply.status, reply.body);
    const answer = schema.safeParse(reply.body);
    if (answer.success) return answer.data;
    throw new RequestError('unknown', `unexpected answer: ${JSON.stringify(reply.body)?.slice(0, 200)}`);
  }
}

/** A request that failed or got no answer. The kinds are those of {@link NodeReply}. */
class RequestError extends Error {
  override readonly name = 'RequestError';

  constructor(
    readonly kind: Exclude<NodeReply['kind'], 'answered'>,
    message: string,
  ) {
    super(message);
  }
}

/** Whether the member may have executed the request that ended with this error. */
export function mayHaveArrived(error: unknown): boolean {
  return !(error instanceof RequestError) || error.kind === 'unknown';
}

/**
 * Errors after which a request surely never takes effect (api/v3rpc/rpctypes/error.go of 3.4): etcd returns them
 * before it proposes the request, or when Raft dropped the proposal at once. After any other error, such as "request
 * timed out" or "leader changed", the proposal may still be committed. This includes "database space exceeded": a
 * member without free quota rejects new requests, but returns the same error for requests that it has just applied
 * (quotaApplierV3 in apply.go).
 */
const SURELY_NOT = [
  'etcdserver: too many requests',
  'etcdserver: request is too large',
  'etcdserver: not capable',
  'etcdserver: no leader',
  'etcdserver: rpc not supported for learner',
  'raft proposal dropped',
];

/** Reads the error text from `error` or from `message`. Since etcd 3.6, only `message` has it. */
const errorSchema = z.union([
  z.object({ error: z.string() }).transform(({ error }) => error),
  z.object({ message: z.string() }).transform(({ message }) => message),
]);

/** The error text of a response whose status is not 200. */
export function errorOf(status: number, body: unknown): string {
  const parsed = errorSchema.safeParse(body);
  return parsed.success ? parsed.data : `status ${status}: ${JSON.stringify(body)}`;
}

function errorIn(status: number, body: unknown): RequestError {
  const text = errorOf(status, body);
  const surelyNot = status === 400 || SURELY_NOT.some((each) => text.includes(each));
  return new RequestError(surelyNot ? 'elsewhere' : 'unknown', text);
}

/** A key or value as base64 of UTF-8. */
export function encodeText(text: string): string {
  return Buffer.from(text).toString('base64');
}

export function decodeText(base64: string): string {
  return Buffer.from(base64, 'base64').toString();
}

/** The range of all keys that begin with the prefix, which must not be empty. */
export function prefixRange(prefix: string): { readonly key: string; readonly range_end: string } {
  const end = prefix.slice(0, -1) + String.fromCharCode(prefix.charCodeAt(prefix.length - 1) + 1);
  return { key: encodeText(prefix), range_end: encodeText(end) };
}

/** A value as etcd stores it: JSON. */
export function encodeValue(value: Value): string {
  return encodeText(JSON.stringify(value));
}

export function decodeValue(base64: string): Value {
  return storedValue(decodeText(base64));
}
