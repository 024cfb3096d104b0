import {
  type Address,
  connectedClient,
  defineSystem,
  type Operation,
  outcomes,
  type Random,
  type Value,
  wholeNumber,
  z,
} from 'assay/plugin';
import type { KV, NatsError } from 'nats';
import { readLogSteps } from './nats/log-steps.js';
import { clientLibrary } from './shared/client-library.js';
import { ONE_SERVER, ownImage, ownServerOptions } from './shared/own-server.js';
import { storedValue } from './shared/stored-value.js';

/** The server's error code for a conditional write whose revision is not the latest: it stored nothing. */
const WRONG_REVISION = 10071;
/** The same while another write of the key is not yet committed. On a leader that is cut off, that lasts. */
const KEY_IS_BUSY = 10164;
const CONFIG_FILE = '/assay/data/nats.conf';
const library = () => clientLibrary('nats', () => import('nats'));

const optionsSchema = z
  .object({
    reads: z
      .enum(['confirmed', 'leader', 'any'])
      .default('confirmed')
      .describe('how reads are served; the values "leader" and "any" may return stale data'),
    history: wholeNumber(1, { min: 1, max: 64 }).describe(
      'number of values that the bucket keeps for each key; a write deletes the oldest',
    ),
    sync: z
      .enum(['periodic', 'always'])
      .default('periodic')
      .describe(
        'when a write reaches the disk; the value `always` needs NATS 2.10, and lets campaigns inject power failures',
      ),
    paddingBytes: wholeNumber(0, { min: 0, max: 1_000_000 })
      .meta({ drawn: [0, 250_000] })
      .describe(
        'bytes of padding added to each value to trigger snapshots sooner; NATS takes a snapshot after 8 MiB of writes, or after two minutes',
      ),
    ...ownServerOptions({ image: 'nats-server', bin: 'nats-server binary' }),
  })
  .refine(...ONE_SERVER);

async function connectTo({ host, port }: Address) {
  const servers = `${host}:${port}`;
  const connection = await (await library()).connect({ servers, reconnect: false, ignoreClusterUpdates: true });
  return { connection, stores: connection.jetstream({ checkAPI: false }).views };
}

const PADDING = /\n.*/s;

/** A second line of random letters. NATS compresses its log, so blanks would not fill it. */
function randomPadding(bytes: number, random: Random): string {
  const letters = Uint8Array.from({ length: bytes }, (_, at) => (at === 0 ? 0x0a : random.int(0x61, 0x7a)));
  return new TextDecoder().decode(letters);
}

/**
 * Performs one operation. NATS promises linearizable writes, but a deposed leader answers reads until it notices that
 * it is deposed. So a confirmed read writes back the value that it found, on the condition that its revision is
 * still the latest. This confirms that the value was not stale. A compare-and-set that finds a different value does the
 * same.
 */
async function execute(bucket: KV, { f, key = '', value = null }: Operation, confirms: boolean, padding: string) {
  const padded = (stored: Value | undefined) => JSON.stringify(stored) + padding;
  if (f === 'write') {
    await bucket.put(key, padded(value));
    return outcomes.ok();
  }
  const [expected, wanted] = f === 'cas' ? (value as readonly Value[]) : [];
  for (;;) {
    const entry = await bucket.get(key);
    const held = entry ? storedValue(entry.string().replace(PADDING, '')) : null;
    if (f === 'read' && !confirms) return outcomes.ok(held);
    const swaps = f === 'cas' && held === expected;
    try {
      await bucket.put(key, padded(swaps ? wanted : held), { previousSeq: entry?.revision ?? 0 });
      if (f === 'read') return outcomes.ok(held);
      return swaps ? outcomes.ok() : outcomes.casMismatch();
    } catch (error) {
      if ((error as NatsError).api_error?.err_code !== WRONG_REVISION) throw error;
    }
  }
}

const streamSchema = z.object({ cluster: z.object({ leader: z.string().optional() }) });
const accountSchema = z.object({ stream_detail: z.array(streamSchema).default([]) });
const statusSchema = z.object({ account_details: z.array(accountSchema).default([]) });

export default defineSystem({
  name: 'nats',
  description: 'The key-value store of NATS JetStream, from its Debian package.',
  options: optionsSchema,
  offers: ['read', 'write', 'cas'],
  defaultNodes: 3,
  node: {
    kind: 'container',
    image: ([options]) =>
      ownImage(options, '/usr/local/bin/nats-server', { run: ['nats-server --version'] }) ?? {
        packages: ['nats-server'],
      },
    command({ id, nodes, options }) {
      const storage = ['--jetstream', '--store_dir', '/assay/data', '--http_port', '8222'];
      const cluster = ['--name', id, '--cluster_name', 'assay', '--cluster', 'nats://0.0.0.0:6222'];
      const routes = nodes.map((node) => `nats://${node}:6222`).join(',');
      // Start with `--debug`, because the elections of the Raft groups appear only in debug logs.
      const command = ['nats-server', '--debug', ...storage, ...cluster, '--routes', routes];
      if (Object(options).sync !== 'always') return { command };
      const files = { [CONFIG_FILE]: 'jetstream { sync_interval: always }\n' };
      return { command: [...command, '--config', CONFIG_FILE], files };
    },
    clientPort: 8222,
    ports: { nats: 4222 },
    peerPorts: [6222],
    dataFolder: '/assay/data',
    immune: {
      'clock-jump': 'NATS is a Go program: it reads the time from the kernel and bypasses every library',
      'disk-slow': 'NATS is a Go program: it asks the kernel for each sync and bypasses every library',
    },
  },
  client(context) {
    const { reads, paddingBytes } = context.options;
    const padding = randomPadding(paddingBytes, context.random);
    return connectedClient(context, {
      async connect(node) {
        const { connection, stores } = await connectTo(context.address(node, 'nats'));
        const settings = { bindOnly: true, allow_direct: reads === 'any' };
        return { connection, bucket: await stores.kv('assay', settings) };
      },
      invoke: ({ bucket }, operation) => execute(bucket, operation, reads === 'confirmed', padding),
      close: ({ connection }) => connection.close(),
      surelyNot(error) {
        const { code, api_error: refusal } = error as NatsError;
        // A 503 that is not an API error means that no server subscribes to the key, so no leader received the operation.
        return refusal ? refusal.err_code === KEY_IS_BUSY : code === '503';
      },
    });
  },
  async status(requests, node, nodes) {
    const reply = await requests.request(node, { method: 'GET', path: '/jsz?streams=true', timeoutMs: 1000 });
    if (reply.kind !== 'answered' || reply.status !== 200) return { up: false };
    const leader = statusSchema.parse(reply.body).account_details[0]?.stream_detail[0]?.cluster.leader;
    if (!leader) return { up: true };
    if (nodes.includes(leader)) return { up: true, leader, role: leader === node ? 'leader' : 'follower' };
    // The leader's name is not a node id, because a user's adapter may name the servers differently. Ask the server for
    // its own name.
    const own = await requests.request(node, { method: 'GET', path: '/varz', timeoutMs: 1000 });
    if (own.kind !== 'answered') return { up: false };
    return { up: true, role: Object(own.body).server_name === leader ? 'leader' : 'follower' };
  },
  promises: (options) => (options.reads === 'confirmed' ? 'linearizable' : 'eventual'),
  limits: {
    // `sync` is not varied, because NATS 2.9 does not start with that setting.
    varies: ['history', 'paddingBytes'],
    mayFailUnder: ({ sync }) => ({
      'disk-error': 'after a failed write, NATS stops the stream on that server until it is restarted',
      ...(sync !== 'always' && { power: 'without --sync always, NATS documents that acknowledged writes can be lost' }),
    }),
    leastNodes: 2,
  },
  administration: {
    async setUp({ nodes, address, options: { history = 1 } }) {
      const { delay } = await library();
      const { connection, stores } = await connectTo(address('n1', 'nats'));
      // Retry, because the servers refuse to create a bucket until they have found each other and elected a leader. A
      // bucket has at most 5 replicas.
      const create = () => stores.kv('assay', { replicas: Math.min(nodes.length, 5), history }).then(() => true);
      while (!connection.isClosed() && !(await create().catch(() => delay(250)))) {}
      await connection.close();
    },
  },
  observation: {
    // No digest: a replica reports its last sequence number, but only counts of its messages, and no hash of them.
    logSteps: readLogSteps,
  },
});
