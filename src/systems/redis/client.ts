import {
  type Address,
  attempt,
  type Client,
  type ClientContext,
  type Clock,
  connectedClient,
  type NodeId,
  type Operation,
  outcomes,
  sleep,
} from 'assay/plugin';
import type { Redis } from 'ioredis';
import { clientLibrary } from '../shared/client-library.js';
import { storedValue } from '../shared/stored-value.js';

/**
 * Runs one operation on the master. A replica refuses the script even for a read, because the script is not flagged
 * `no-writes`.
 */
const SCRIPT = `#!lua
local function held()
  if redis.call('type', KEYS[1]).ok ~= 'set' then return redis.call('get', KEYS[1]) or 'null' end
  return '[' .. table.concat(redis.call('smembers', KEYS[1]), ',') .. ']'
end
if ARGV[1] == 'read' then return held() end
if ARGV[1] == 'cas' and held() ~= ARGV[3] then return 'mismatch' end
redis.call(ARGV[1] == 'add' and 'sadd' or 'set', KEYS[1], ARGV[2])
return 'done'`;

/** Errors with which a server refuses a script before it runs (src/script.c and src/server.c of 7.0). */
const SURELY_NOT = ['READONLY', 'LOADING', 'MASTERDOWN', 'NOREPLICAS', 'MISCONF'];

const ASK_AGAIN_US = 100_000;

interface Options {
  /** Number of replicas that must have an update before it counts. */
  readonly wait: number;
  /** Whether a client uses its own node if that node is a master, and otherwise the master that its node names. */
  readonly staysLocal: boolean;
}

export async function connect(address: Address): Promise<Redis> {
  const { Redis } = await clientLibrary('ioredis', () => import('ioredis'));
  const redis = new Redis({ ...address, lazyConnect: true, retryStrategy: () => null, commandTimeout: 5000 });
  redis.on('error', () => undefined);
  await redis.connect();
  return redis;
}

/** The node's role. A replica also names its master. Undefined if the node does not answer. */
export async function roleOf(redis: Redis): Promise<{ isMaster: boolean; master: string | undefined } | undefined> {
  const role = (await redis.role().catch(() => undefined)) as [string, string] | undefined;
  return role && { isMaster: role[0] === 'master', master: role[0] === 'master' ? undefined : role[1] };
}

/** Waits until the node is a master, or a replica that has its master's data. */
export async function untilInSync(address: Address, clock: Clock): Promise<void> {
  const redis = await connect(address);
  try {
    while ((await redis.info('replication')).includes('master_link_status:down')) await sleep(clock, ASK_AGAIN_US);
  } finally {
    redis.disconnect();
  }
}

export function redisClient(context: ClientContext<unknown>, { wait, staysLocal }: Options): Client {
  return connectedClient(context, {
    connect: async (node) => new Connection(await connect(context.address(node)), staysLocal ? context : undefined),
    close: (connection) => connection.close(),
    surelyNot: SURELY_NOT,
    invoke: (connection, operation) => connection.execute((redis) => perform(redis, operation, wait)),
  });
}

async function perform(redis: Redis, { f, key = '', value = null }: Operation, wait: number) {
  const [expected, next] = f === 'cas' ? (value as [unknown, unknown]) : [null, value];
  const result = await (f === 'delete'
    ? redis.del(key)
    : redis.eval(SCRIPT, 1, key, f, JSON.stringify(next), JSON.stringify(expected)));
  if (f === 'read') return outcomes.ok(storedValue(String(result)));
  if (result === 'mismatch') return outcomes.casMismatch();
  if (wait === 0) return outcomes.ok();
  // Wrap WAIT in `attempt`, so that its errors give `info`: the update has already been executed.
  return attempt(async () => {
    const copies = await redis.wait(wait, 1000);
    return copies < wait ? outcomes.unknown(`only ${copies} replicas have it`) : outcomes.ok();
  });
}

/** A connection to one node and, while that is a replica, another to its master. */
class Connection {
  private master: { readonly node: NodeId; readonly redis: Redis } | undefined;

  /** @param cluster where to find the master; undefined if a replica's refusal is final */
  constructor(
    private readonly own: Redis,
    private readonly cluster: Pick<ClientContext<unknown>, 'nodes' | 'address'> | undefined,
  ) {}

  async execute<Result>(operation: (redis: Redis) => Promise<Result>): Promise<Result> {
    try {
      return await operation(this.own);
    } catch (refusal) {
      const isReplica = refusal instanceof Error && refusal.message.includes('READONLY');
      const master = isReplica && this.cluster ? await this.connectToMaster(this.cluster) : undefined;
      if (master === undefined) throw refusal;
      return await operation(master);
    }
  }

  close(): void {
    this.own.disconnect();
    this.master?.redis.disconnect();
  }

  private async connectToMaster({ nodes, address }: Pick<ClientContext<unknown>, 'nodes' | 'address'>) {
    const node = (await roleOf(this.own))?.master;
    if (node === undefined || !nodes.includes(node)) return undefined;
    if (this.master?.node !== node) {
      this.master?.redis.disconnect();
      this.master = undefined;
      const redis = await connect(address(node)).catch(() => undefined);
      this.master = redis && { node, redis };
    }
    return this.master?.redis;
  }
}
