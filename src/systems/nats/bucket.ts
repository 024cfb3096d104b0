// A key-value bucket, as NATS's own clients implement it: a stream with one subject for each key.
import { type Clock, majority, messageOf, type SetUpContext, sleep, usFromMs, z } from 'assay/plugin';
import { NatsConnection, NatsError } from './connection.js';

export const STREAM_NAME = 'KV_assay';
export const MAX_REPLICAS = 5;

const SUBJECTS = '$KV.assay';
const NO_MESSAGE = { code: 10037, status: 404 } as const;

export interface Entry {
  readonly text: string;
  readonly revision: number;
}

const storedSchema = z.object({ message: z.object({ seq: z.number(), data: z.string().default('') }) });

/** How many servers are sure to include a majority of the bucket's replicas, wherever NATS has placed them. */
export function bucketQuorum(servers: number): number {
  const replicas = Math.min(servers, MAX_REPLICAS);
  return servers - replicas + majority(replicas);
}

/**
 * Opens the set-up's connection, and tries for 20 s. A server counts as up when its monitoring port answers, but it
 * opens its client port only after JetStream has started.
 */
export async function whenListening<Connection>(clock: Clock, connect: () => Promise<Connection>): Promise<Connection> {
  for (const untilUs = clock.nowUs() + usFromMs(20_000); ; await sleep(clock, usFromMs(250))) {
    try {
      return await connect();
    } catch (error) {
      if (clock.nowUs() > untilUs) throw error;
    }
  }
}

/** Retries, because the servers refuse or ignore the request until they have found each other and elected a leader. */
export async function createBucket(context: SetUpContext<{ readonly history?: number }>): Promise<void> {
  const { requests, nodes, clock, options } = context;
  const body = {
    name: STREAM_NAME,
    subjects: [`${SUBJECTS}.>`],
    num_replicas: Math.min(nodes.length, MAX_REPLICAS),
    max_msgs_per_subject: options.history ?? 1,
    storage: 'file',
    discard: 'new',
    allow_direct: true,
    allow_rollup_hdrs: true,
  };
  for (;;) {
    try {
      const connection = await whenListening(clock, () => NatsConnection.open(requests, 'n1', 2000));
      await connection.call(`$JS.API.STREAM.CREATE.${STREAM_NAME}`, body).finally(() => connection.close());
      return;
    } catch (error) {
      if (!(error instanceof NatsError || messageOf(error).startsWith('no answer'))) throw error;
      await sleep(clock, usFromMs(250));
    }
  }
}

/** @param revision if given, the write succeeds only if that is the key's latest. A missing key has 0. */
export async function put(connection: NatsConnection, key: string, text: string, revision?: number): Promise<void> {
  const condition = revision === undefined ? undefined : `Nats-Expected-Last-Subject-Sequence: ${revision}`;
  await connection.call(subjectOf(key), text, condition);
}

/** Replaces all of the key's messages by a marker. Its body is that of a missing value, so no reader needs its headers. */
export async function purge(connection: NatsConnection, key: string): Promise<void> {
  await connection.call(subjectOf(key), 'null', 'KV-Operation: PURGE\r\nNats-Rollup: sub');
}

export async function getFromLeader(connection: NatsConnection, key: string): Promise<Entry | undefined> {
  try {
    const answer = await connection.call(`$JS.API.STREAM.MSG.GET.${STREAM_NAME}`, { last_by_subj: subjectOf(key) });
    const { seq, data } = storedSchema.parse(answer).message;
    return { text: Buffer.from(data, 'base64').toString(), revision: seq };
  } catch (error) {
    if (error instanceof NatsError && error.code === NO_MESSAGE.code) return undefined;
    throw error;
  }
}

export async function getFromAnyReplica(connection: NatsConnection, key: string): Promise<Entry | undefined> {
  const { status, headers, body } = await connection.request(`$JS.API.DIRECT.GET.${STREAM_NAME}.${subjectOf(key)}`);
  if (status === NO_MESSAGE.status) return undefined;
  if (status !== undefined) throw new NatsError(status, headers.trim());
  return { text: body, revision: Number(/^Nats-Sequence: (\d+)/m.exec(headers)?.[1]) };
}

function subjectOf(key: string): string {
  if (/^[-/=\w]+(\.[-/=\w]+)*$/.test(key)) return `${SUBJECTS}.${key}`;
  throw new Error(`not sent: NATS takes only letters, digits and -/=_. in a key, not ${JSON.stringify(key)}`);
}
