import {
  type ClientResponse,
  defineSystem,
  type Effect,
  httpClient,
  type Input,
  type NodeId,
  type Outcome,
  outcomes,
  type Protocol,
  type ProtocolStatus,
  type Value,
  z,
} from 'assay/plugin';

/** Null deletes the key. */
type Entry = readonly [key: string, value: Value];

interface Pull {
  readonly since: number;
  /** The request that waits for the answer. */
  readonly read?: { readonly id: number; readonly key: string };
}

type Message = Pull & { readonly news?: { entries: Entry[]; version: number; isSnapshot: boolean } };

const options = z.object({ bug: z.enum(['none', 'merges-snapshot', 'cuts-values']).default('none') });

/** A backup that lacks more entries gets a snapshot. */
const TRAILING = 15;
const TICK: Effect<Message> = { kind: 'set-timer', timer: 'pull', afterUs: 100_000 };

/** n1 takes all updates. The others pull them regularly, and before each read. Nothing is stored on disk. */
class Node implements Protocol<Message> {
  private readonly values = new Map<string, Value>();
  private readonly log: Entry[] = [];
  private version = 0;

  constructor(
    private readonly id: NodeId,
    private readonly bug: z.output<typeof options>['bug'],
  ) {}

  start(): Effect<Message>[] {
    return this.id === 'n1' ? [] : [TICK];
  }

  step(input: Input<Message>): Effect<Message>[] {
    const since = this.version;
    if (input.kind === 'timer') return [TICK, { kind: 'send', to: 'n1', message: { since } }];
    if (input.kind === 'receive') return this.receive(input.from, input.message);
    if (input.kind !== 'request') return [];
    const { id } = input;
    const { f, key = '', value = null } = input.request.operation;
    if (f === 'read' && this.id !== 'n1') return [{ kind: 'send', to: 'n1', message: { since, read: { id, key } } }];
    if (f === 'read') return reply(id, outcomes.ok(this.values.get(key) ?? null));
    if (this.id !== 'n1') return reply(id, { type: 'redirect', leader: 'n1' });
    this.version = this.log.push([key, value]);
    this.apply([key, value]);
    return reply(id, outcomes.ok());
  }

  status(): ProtocolStatus {
    return { up: true, metrics: {} };
  }

  private receive(from: NodeId, message: Message): Effect<Message>[] {
    const { since, read, news } = message;
    const { version, values } = this;
    if (!news) {
      const isSnapshot = version - since > TRAILING;
      const entries = isSnapshot ? [...values] : this.log.slice(since);
      return [{ kind: 'send', to: from, message: { ...message, news: { entries, version, isSnapshot } } }];
    }
    if (news.version > version) {
      if (news.isSnapshot && this.bug !== 'merges-snapshot') values.clear();
      const cuts = news.isSnapshot && this.bug === 'cuts-values';
      for (const [key, value] of news.entries)
        this.apply([key, cuts && typeof value === 'string' ? value.slice(0, 4096) : value]);
      this.version = news.version;
    }
    return read ? reply(read.id, outcomes.ok(values.get(read.key) ?? null)) : [];
  }

  private apply([key, value]: Entry): void {
    if (value === null) this.values.delete(key);
    else this.values.set(key, value);
  }
}

function reply(id: number, response: ClientResponse): Effect<Message>[] {
  return [{ kind: 'reply', id, response }];
}

export default defineSystem({
  name: 'pulling-backups',
  options,
  offers: ['read', 'write', 'delete', 'large-values'],
  node: { kind: 'hosted', create: (context) => new Node(context.id, options.parse(context.options).bug) },
  client: (context) =>
    httpClient(context, {
      request: (operation) => ({ path: '/operation', body: { operation } }),
      outcome: (status, body) => (status === 200 ? (body as Outcome) : 'elsewhere'),
    }),
  mostValueBytes: 20_000,
  leaderless: true,
});
