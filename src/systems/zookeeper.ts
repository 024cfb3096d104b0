import { connectedClient, defineSystem, type Operation, outcomes, type Value, wholeNumber, z } from 'assay/plugin';
import type { Client } from 'node-zookeeper-client';
import { changedSettings } from './shared/changed-settings.js';
import { clientLibrary } from './shared/client-library.js';
import { ONE_SERVER, ownImage, ownServerOptions } from './shared/own-server.js';
import { storedValue } from './shared/stored-value.js';

/** Installs the server of Debian's `zookeeperd`. Java's package needs a folder for manuals, which small images lack. */
const INSTALL = `mkdir -p /usr/share/man/man1 && apt-get update -q
apt-get install -q -y --no-install-recommends openjdk-17-jre-headless libzookeeper-java`;
const JARS = ['zookeeper', 'slf4j-simple', 'servlet-api'].map((name) => `/usr/share/java/${name}.jar`);
const JAVA_FLAGS = ['-Xmx256m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1'];
/** The folder in the image to which `--bin` is copied. */
const RELEASE = '/opt/zookeeper';
const SETTINGS = 'dataDir=/assay/data\nclientPort=2181\ntickTime=500\ninitLimit=10\nsyncLimit=4\n';
/** The options that campaigns vary, with their names in zoo.cfg. */
const VARIED = { snapCount: 'snapCount' } as const;
/** The library's internal connection, which we need because no option stops it from reconnecting forever. */
type Connection = { state: number; socket: { destroy(): void }; connect(): void; once: Client['once'] };
const connectionOf = (client: Client) => (client as unknown as { connectionManager: Connection }).connectionManager;
const CONNECTED = 2;
/**
 * ZooKeeper's error codes for a key that does not exist, has another version, or already exists. The request then
 * changed nothing.
 */
const REFUSALS: readonly unknown[] = [-101, -103, -110];

/** Calls the library. Returns undefined if ZooKeeper refused. */
function call(start: (done: (error: unknown, ...results: unknown[]) => void) => void): Promise<unknown[] | undefined> {
  return new Promise((resolve, reject) => {
    start((error, ...results) => {
      if (error && !REFUSALS.includes((error as { code?: unknown }).code)) reject(error);
      else resolve(error ? undefined : results);
    });
  });
}

async function execute(client: Client, { f, key, value = null }: Operation, localReads: boolean) {
  if (connectionOf(client).state !== CONNECTED) throw new Error('not connected');
  const bytes = (data: unknown) => Buffer.from(JSON.stringify(data));
  const create = (data: unknown) => call((done) => client.create(`/${key}`, bytes(data), done));
  const set = (data: unknown, version: number) => call((done) => client.setData(`/${key}`, bytes(data), version, done));
  if (f === 'write') {
    while (!((await set(value, -1)) ?? (await create(value)))) {}
    return outcomes.ok();
  }
  for (;;) {
    // Make the read linearizable by first committing a transaction that changes nothing, which a majority must accept.
    // A server answers a read from its own state, but only after the session's earlier transactions. ZooKeeper's `sync`
    // is not enough: it asks only the leader, which may not know yet that it is deposed.
    const isLocal = localReads && f === 'read';
    const barrier = isLocal ? undefined : call((done) => client.transaction().check('/').commit(done));
    const [found] = await Promise.all([call((done) => client.getData(`/${key}`, done)), barrier]);
    const [data, stat] = (found ?? []) as [Buffer?, { version: number }?];
    const held = stat ? storedValue(data?.toString() ?? '') : null;
    if (f === 'read') return outcomes.ok(held);
    const [expected, wanted] = value as readonly Value[];
    if (held !== expected) return outcomes.casMismatch();
    if (await (stat ? set(wanted, stat.version) : create(wanted))) return outcomes.ok();
  }
}

const reads = z.enum(['linearizable', 'local']).default('linearizable');
const optionsSchema = z
  .object({
    reads: reads.describe('consistency of reads; a local read asks only one server and may be stale'),
    snapCount: wholeNumber(100_000, { min: 4 }).describe('maximum number of transactions between snapshots'),
    ...ownServerOptions({
      image: 'zkServer.sh on its PATH',
      bin: 'ZooKeeper release folder (with lib/*.jar)',
    }),
  })
  .refine(...ONE_SERVER);

const digestsSchema = z.object({ digests: z.array(z.object({ zxid: z.number(), digest: z.number() })) });

const MOST_DIGESTS = 16;

export default defineSystem({
  name: 'zookeeper',
  description: 'ZooKeeper from its Debian package.',
  options: optionsSchema,
  offers: ['read', 'write', 'cas'],
  defaultNodes: 3,
  node: {
    kind: 'container',
    image: ([options]) =>
      ownImage(options, RELEASE, { run: [INSTALL, `ls ${RELEASE}/lib/zookeeper*.jar`] }) ?? { run: [INSTALL] },
    command({ id, nodes, options }) {
      const { image, bin } = optionsSchema.parse(options);
      const servers = nodes.map((node, index) => `server.${index + 1}=${node}:2888:3888`).join('\n');
      const varied = changedSettings(optionsSchema, options, VARIED).map((setting) => `${setting.join('=')}\n`);
      const files = {
        '/assay/data/myid': `${nodes.indexOf(id) + 1}`,
        '/assay/data/zoo.cfg': SETTINGS + varied.join('') + servers,
      };
      if (image !== undefined) {
        const env = { SERVER_JVMFLAGS: JAVA_FLAGS.join(' ') };
        return { command: ['zkServer.sh', 'start-foreground', '/assay/data/zoo.cfg'], env, files };
      }
      const java = ['java', ...JAVA_FLAGS, '-cp', bin === undefined ? JARS.join(':') : `${RELEASE}/lib/*`];
      return { command: [...java, 'org.apache.zookeeper.server.quorum.QuorumPeerMain', '/assay/data/zoo.cfg'], files };
    },
    clientPort: 8080,
    ports: { zookeeper: 2181 },
    peerPorts: [2888, 3888],
    dataFolder: '/assay/data',
    immune: {},
  },
  client: (context) =>
    connectedClient<Client>(context, {
      async connect(node) {
        const { host, port } = context.address(node, 'zookeeper');
        const library = await clientLibrary('node-zookeeper-client', () => import('node-zookeeper-client'));
        const client = library.default.createClient(`${host}:${port}`, { sessionTimeout: 5000 });
        client.connect();
        connectionOf(client).connect = () => undefined;
        const state = await new Promise((resolve) => connectionOf(client).once('state', resolve));
        if (state !== CONNECTED) throw new Error('not connected');
        return client;
      },
      invoke: (client, operation) => execute(client, operation, context.options.reads === 'local'),
      close: (client) => connectionOf(client).socket.destroy(),
      surelyNot: ['not connected'],
    }),
  async status(requests, node, nodes) {
    const reply = await requests.request(node, { method: 'GET', path: '/commands/leader', timeoutMs: 1000 });
    if (reply.kind !== 'answered' || reply.status !== 200) return { up: false };
    const leader = nodes[z.object({ leader_id: z.number().default(0) }).parse(reply.body).leader_id - 1];
    return { up: true, ...(leader && { leader, role: leader === node ? 'leader' : 'follower' }) };
  },
  promises: (options) => (options.reads === 'local' ? 'eventual' : 'linearizable'),
  limits: {
    varies: Object.keys(VARIED),
    leastNodes: 2,
  },
  observation: {
    // A server notes the digest of its tree at every 128th transaction of an epoch.
    async stateDigest(requests, node) {
      const reply = await requests.request(node, { method: 'GET', path: '/commands/hash', timeoutMs: 1000 });
      const { digests = [] } = (reply.kind === 'answered' && digestsSchema.safeParse(reply.body).data) || {};
      return digests.slice(-MOST_DIGESTS).map(({ zxid, digest }) => ({ index: zxid, digest }));
    },
  },
});
