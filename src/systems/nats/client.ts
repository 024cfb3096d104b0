import {
  type Client,
  type ClientContext,
  connectedClient,
  type Operation,
  type Outcome,
  outcomes,
  type Value,
} from 'assay/plugin';
import { storedValue } from '../shared/stored-value.js';
import { type Entry, getFromAnyReplica, getFromLeader, purge, put } from './bucket.js';
import { NatsConnection, NatsError, NO_RESPONDERS } from './connection.js';
import { Padding, type PaddingOptions, withoutPadding } from './padding.js';

/** The server's error code for a conditional write whose revision is not the latest that it knows. */
const WRONG_REVISION = 10071;
/** The same while another write of the key is not yet committed. On a leader that is cut off, that lasts. */
export const KEY_IS_BUSY = 10164;
/** The answer to a read while the server knows no leader. */
const UNAVAILABLE = 10008;

/** Its functions throw a {@link NatsError} for a server's refusal. */
export interface Bucket {
  get(key: string): Promise<Entry | undefined>;
  put(key: string, text: string, revision?: number): Promise<unknown>;
  purge(key: string): Promise<void>;
}

export interface Options extends PaddingOptions {
  readonly reads: 'confirmed' | 'leader' | 'any';
}

export function natsClient(context: ClientContext<Options>): Client {
  const { options, requests, timeoutMs } = context;
  const padding = new Padding(context);
  const get = options.reads === 'any' ? getFromAnyReplica : getFromLeader;
  const bucketAt = (connection: NatsConnection): Bucket => ({
    get: (key) => get(connection, key),
    put: (...args) => put(connection, ...args),
    purge: (key) => purge(connection, key),
  });
  return connectedClient(context, {
    connect: (node) => NatsConnection.open(requests, node, timeoutMs),
    invoke: (connection, operation) => execute(bucketAt(connection), operation, options.reads, padding),
    close: (connection) => connection.close(),
    refusals: (error) => error instanceof NatsError && [NO_RESPONDERS, KEY_IS_BUSY, UNAVAILABLE].includes(error.code),
    surelyNot: ['not sent'],
  });
}

/**
 * Performs one operation. NATS promises linearizable writes, but a deposed leader answers reads until it notices that
 * it is deposed. So a confirmed read writes back the value that it found, on the condition that its revision is
 * still the latest. This confirms that the value was not stale. A compare-and-set that finds a different value does the
 * same.
 */
export async function execute(
  bucket: Bucket,
  { f, key = '', value = null }: Operation,
  reads: Options['reads'],
  padding: Pick<Padding, 'ofEachValue' | 'next'>,
): Promise<Outcome> {
  if (f === 'delete') {
    await bucket.purge(key);
    return outcomes.ok();
  }
  if (f === 'write') {
    await bucket.put(key, JSON.stringify(value) + padding.ofEachValue);
    return outcomes.ok();
  }
  const [expected, wanted] = f === 'cas' ? (value as readonly Value[]) : [];
  for (;;) {
    const entry = await bucket.get(key);
    const held = entry ? storedValue(withoutPadding(entry.text)) : null;
    if (f === 'read' && reads !== 'confirmed') return outcomes.ok(held);
    const swaps = f === 'cas' && held === expected;
    const revision = entry?.revision ?? 0;
    try {
      await bucket.put(key, JSON.stringify(swaps ? wanted : held) + padding.next(), revision);
      if (f === 'read') return outcomes.ok(held);
      return swaps ? outcomes.ok() : outcomes.casMismatch();
    } catch (error) {
      if (!(error instanceof NatsError)) throw error;
      if (swaps && !rulesOutWrite(error, revision)) return outcomes.unknown(error.message);
      if (error.code !== WRONG_REVISION) throw error;
    }
  }
}

/**
 * Whether no server stores the write. It goes to every server that believes it leads, and a deposed one may refuse it
 * before the true leader accepts it. So a refusal counts only if it names a later revision.
 */
function rulesOutWrite({ code, message }: NatsError, revision: number): boolean {
  return code === NO_RESPONDERS || (code === WRONG_REVISION && Number(/\d+$/.exec(message)?.[0]) > revision);
}
