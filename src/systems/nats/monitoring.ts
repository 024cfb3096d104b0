// What a server's monitoring port says about two Raft groups: that of the bucket, and the meta group of all servers.
import { type NodeId, type Reply, type Requests, z } from 'assay/plugin';
import { STREAM_NAME } from './bucket.js';

const groupSchema = z.object({
  /** Absent in 2.9. */
  raft_group: z.string().optional(),
  leader: z.string().optional(),
  /** The other members. `active` is the time since the last message, in nanoseconds, or 0 if there was none. */
  replicas: z.array(z.object({ name: z.string(), current: z.boolean(), active: z.number() })).default([]),
});
const streamSchema = z.object({ name: z.string(), cluster: groupSchema.optional() });
const jetStreamSchema = z.object({
  now: z.string(),
  meta_cluster: groupSchema.optional(),
  account_details: z.array(z.object({ stream_detail: z.array(streamSchema).default([]) })).default([]),
});

const raftSchema = z.object({
  state: z.string(),
  term: z.number(),
  applied: z.number(),
  pindex: z.number(),
  leader: z.string().default(''),
  /** The other members by id. A member is `known` once its addition is committed. */
  peers: z.record(z.string(), z.object({ name: z.string(), known: z.boolean() })),
});
const accountsSchema = z.object({ $G: z.record(z.string(), raftSchema).default({}) });

export type RaftGroupInfo = z.output<typeof groupSchema>;
export type RaftState = z.output<typeof raftSchema>;

interface Groups {
  /** The server's time. */
  readonly now: string;
  /** Only its leader lists the members. */
  readonly meta: RaftGroupInfo | undefined;
  readonly bucket: RaftGroupInfo | undefined;
}

/** Undefined if the server does not answer. */
export async function readGroups(requests: Requests, node: NodeId): Promise<Groups | undefined> {
  const reply = await get(requests, node, '/jsz?streams=true');
  if (reply.kind !== 'answered' || reply.status !== 200) return undefined;
  const { now, meta_cluster: meta, account_details: accounts } = jetStreamSchema.parse(reply.body);
  const streams = accounts.flatMap((account) => account.stream_detail);
  // A user's adapter may bring its own stream.
  return { now, meta, bucket: (streams.find(({ name }) => name === STREAM_NAME) ?? streams[0])?.cluster };
}

/**
 * The Raft state of the only stream in the default account. It is `untold` if there is no such stream, or if the release
 * lacks `/raftz`, as 2.9 does.
 */
export async function readRaftState(requests: Requests, node: NodeId): Promise<RaftState | 'untold' | 'silent'> {
  const reply = await get(requests, node, '/raftz?acc=%24G');
  if (reply.kind !== 'answered') return 'silent';
  const [only, other] = Object.values(accountsSchema.safeParse(reply.body).data?.$G ?? {});
  return only && !other ? only : 'untold';
}

export async function readOwnName(requests: Requests, node: NodeId): Promise<string | undefined> {
  const reply = await get(requests, node, '/varz');
  return reply.kind === 'answered' ? Object(reply.body).server_name : undefined;
}

function get(requests: Requests, node: NodeId, path: string): Promise<Reply> {
  return requests.request(node, { method: 'GET', path, timeoutMs: 1000 });
}
