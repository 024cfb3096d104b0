import type { Answer, Client, ClientContext, Operation, Reply, RequestOptions } from 'assay/plugin';
import { groupOf, type RangeMap, slotOf } from '../../consensus/multiraft/index.js';
import { RaftClient, type RaftClientOptions } from '../raft/client.js';

/**
 * A client that learns from the nodes which group serves which keys. It has one session per key, so that a session
 * moves with its key when the range moves to another group. A retry then still finds the outcome of the first attempt.
 */
export class MultiRaftClient implements Client {
  private readonly sessions = new Map<string, RaftClient>();
  private map: RangeMap | undefined;

  constructor(private readonly context: ClientContext<RaftClientOptions>) {}

  invoke(operation: Operation): Promise<Answer> {
    const key = operation.key ?? '';
    let session = this.sessions.get(key);
    if (session === undefined) {
      const { context } = this;
      const requests = { request: (node: string, request: RequestOptions) => this.request(key, node, request) };
      session = new RaftClient({ ...context, id: `${context.id}/${key}`, requests });
      this.sessions.set(key, session);
    }
    return session.invoke(operation);
  }

  /** Adds the client's route to a request, and takes a newer map from the answer. */
  private async request(key: string, node: string, request: RequestOptions): Promise<Reply> {
    const { map } = this;
    const extra = map && { group: groupOf(map, slotOf(key)), version: map.version };
    const body = extra ? { ...(request.body as object), extra } : request.body;
    const reply = await this.context.requests.request(node, { ...request, body });
    const newer = reply.kind === 'answered' && reply.status === 421 ? mapOf(reply.body) : undefined;
    if (newer !== undefined && newer.version > (this.map?.version ?? 0)) this.map = newer;
    return reply;
  }
}

function mapOf(body: unknown): RangeMap | undefined {
  const map = typeof body === 'object' && body !== null && 'map' in body ? body.map : undefined;
  return typeof map === 'object' && map !== null ? (map as RangeMap) : undefined;
}
