import type { z } from 'assay/plugin';
import type { RequestResult } from './dialect.js';
import type { Body } from './message.js';
import { quoted } from './violations.js';

/** Errors after which an operation definitely has no effect. After any other error, its outcome is unknown. */
const DEFINITE: ReadonlyMap<unknown, string> = new Map([
  [1, 'node-not-found'],
  [10, 'not-supported'],
  [11, 'temporarily-unavailable'],
  [12, 'malformed-request'],
  [14, 'abort'],
  [20, 'key-does-not-exist'],
  [21, 'key-already-exists'],
  [22, 'precondition-failed'],
  [30, 'txn-conflict'],
]);

const INDEFINITE: ReadonlyMap<unknown, string> = new Map([
  [0, 'timeout'],
  [13, 'crash'],
]);

/** An answer that the protocol does not allow. `problem` completes the sentence "answered `read` with …". */
export interface MalformedAnswer {
  readonly type: 'malformed';
  readonly problem: string;
}

/** Interprets the answer to a request of type `asked`. */
export function readAnswer<Fields>(
  asked: string,
  body: Body,
  schema: z.ZodType<Fields>,
): RequestResult<Fields> | MalformedAnswer {
  const { type, msg_id: _id, in_reply_to: _request, ...fields } = body;
  if (type === 'error') return errorOf(body);
  if (type !== `${asked}_ok`) {
    return { type: 'malformed', problem: `${type === undefined ? 'no' : 'another'} type in place of \`${asked}_ok\`` };
  }
  const parsed = schema.safeParse(fields);
  if (parsed.success) return { type: 'ok', fields: parsed.data };
  return { type: 'malformed', problem: problemOf(parsed.error.issues[0], fields) };
}

function errorOf({ code, text }: Body): RequestResult<never> {
  const name =
    DEFINITE.get(code) ?? INDEFINITE.get(code) ?? (Number.isInteger(code) ? `error ${code}` : 'error without a code');
  return {
    type: DEFINITE.has(code) ? 'fail' : 'info',
    error: typeof text === 'string' && text !== '' ? `${name}: ${quoted(text)}` : name,
    ...(typeof code === 'number' && { code }),
  };
}

function problemOf(issue: z.core.$ZodIssue | undefined, fields: Readonly<Record<string, unknown>>): string {
  if (issue?.code === 'unrecognized_keys')
    return `a field \`${quoted(`${issue.keys[0]}`)}\` that the answer must not have`;
  const field = issue?.path[0];
  if (typeof field !== 'string') return `wrong fields (${issue?.message})`;
  return field in fields ? `a wrong \`${field}\` (${issue?.message})` : `no \`${field}\``;
}
