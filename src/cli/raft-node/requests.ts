import { z } from 'zod';
import type { Operation, Outcome, Value } from '../../core/history/events.js';
import { canonicalJson } from '../../core/kernel/canonical-json.js';
import type { Body } from '../../systems/maelstrom/message.js';

const CODES = {
  'not-supported': 10,
  'temporarily-unavailable': 11,
  'malformed-request': 12,
  crash: 13,
  abort: 14,
  'key-does-not-exist': 20,
  'precondition-failed': 22,
} as const;

export function errorBody(error: keyof typeof CODES, text: string): Body {
  return { type: 'error', code: CODES[error], text };
}

type Execute = (operation: Operation) => Promise<Outcome>;
type Handler = (body: Body, execute: Execute) => Promise<Body>;

/**
 * The key of the id generator. It and {@link SHARED} are not valid JSON, so they cannot collide with clients' keys,
 * which are stored as JSON.
 */
const IDS = 'ids';
/**
 * The key of the workload's single set or counter. A set's items are stored as `[field, item]`, where `field` names the
 * field in which `read_ok` returns them.
 */
const SHARED = 'shared';

const ANY = z.custom<Value>((value) => value !== undefined, 'is missing');
const KEY = ANY.transform((key) => canonicalJson(key));

const HANDLERS: Readonly<Record<string, Handler>> = {
  read: handler(z.object({ key: KEY.optional() }), async ({ key }, execute) =>
    answer(await execute({ f: 'read', key: key ?? SHARED }), (value) => {
      if (key === undefined) return sharedBody(value);
      return value === null ? errorBody('key-does-not-exist', 'not found') : { type: 'read_ok', value };
    }),
  ),
  write: handler(z.object({ key: KEY, value: ANY }), async ({ key, value }, execute) =>
    answer(await execute({ f: 'write', key, value }), () => ({ type: 'write_ok' })),
  ),
  cas: handler(z.object({ key: KEY, from: ANY, to: ANY }), async ({ key, from, to }, execute) => {
    const outcome = await execute({ f: 'cas', key, value: [from, to] });
    if (outcome.type !== 'fail' || outcome.error !== 'cas-mismatch') return answer(outcome, () => ({ type: 'cas_ok' }));
    // The store does not say why the CAS failed, so read the key. Keys are never deleted, so one that is missing now
    // was missing then.
    const found = await execute({ f: 'read', key });
    return found.type === 'ok' && found.value === null
      ? errorBody('key-does-not-exist', 'not found')
      : errorBody('precondition-failed', 'the key had another value');
  }),
  txn: handler(
    z.object({ txn: z.array(z.tuple([z.enum(['r', 'w', 'append']), ANY, ANY])) }),
    async ({ txn }, execute) =>
      answer(
        await execute({ f: 'txn', value: txn.map(([f, key, value]) => [f, canonicalJson(key), value]) }),
        (done) => ({
          type: 'txn_ok',
          txn: (done as [string, string, Value][]).map(([f, key, value]) => [f, JSON.parse(key), value]),
        }),
      ),
  ),
  generate: async (_body, execute) =>
    answer(await execute({ f: 'generate', key: IDS }), (id) => ({ type: 'generate_ok', id })),
  add: handler(z.union([z.object({ delta: z.number() }), z.object({ element: ANY })]), async (added, execute) => {
    const operation =
      'delta' in added ? { f: 'increment', value: added.delta } : { f: 'add', value: ['value', added.element] };
    return answer(await execute({ ...operation, key: SHARED }), () => ({ type: 'add_ok' }));
  }),
  topology: async () => ({ type: 'topology_ok' }),
  broadcast: handler(z.object({ message: ANY }), async ({ message }, execute) =>
    answer(await execute({ f: 'add', key: SHARED, value: ['messages', message] }), () => ({ type: 'broadcast_ok' })),
  ),
};

/** Answers a client's request by operations of the key-value store. */
export async function answerTo(request: Body, execute: Execute): Promise<Body> {
  const type = String(request.type);
  const handle = Object.hasOwn(HANDLERS, type) ? HANDLERS[type] : undefined;
  return handle ? handle(request, execute) : errorBody('not-supported', `the reference Raft does not offer ${type}`);
}

function handler<Fields>(
  schema: z.ZodType<Fields>,
  handle: (fields: Fields, execute: Execute) => Promise<Body>,
): Handler {
  return async (body, execute) => {
    const fields = schema.safeParse(body);
    return fields.success
      ? handle(fields.data, execute)
      : errorBody('malformed-request', z.prettifyError(fields.error));
  };
}

function answer(outcome: Outcome, success: (value: Value) => Body): Body {
  if (outcome.type === 'ok') return success(outcome.value ?? null);
  if (outcome.type === 'info') return errorBody('crash', outcome.error);
  return errorBody(outcome.error === 'no-leader' ? 'temporarily-unavailable' : 'abort', outcome.error);
}

/**
 * The answer to a `read` without a key. Three workloads send this same request and expect different answers, so the
 * shape of the stored value decides.
 */
function sharedBody(held: Value): Body {
  if (held === null) return errorBody('temporarily-unavailable', 'nothing was added yet');
  if (!Array.isArray(held)) return { type: 'read_ok', value: held };
  const items = held as [string, Value][];
  return { type: 'read_ok', [items[0]?.[0] ?? 'value']: items.map(([, item]) => item) };
}
