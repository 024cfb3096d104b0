import { type CommandContext, defineSystem, type NodeCommand, wholeNumber, z } from 'assay/plugin';
import { changedSettings } from '../shared/changed-settings.js';
import { installJava } from '../shared/java.js';
import { ONE_SERVER, ownImage, ownServerOptions } from '../shared/own-server.js';
import { npmClient } from './npm-client.js';
import { peerMessages } from './peer-messages.js';

/** Installs the server of Debian's `zookeeperd`. */
export const INSTALL_COMMAND = installJava('libzookeeper-java');
const JARS = ['zookeeper', 'slf4j-simple', 'servlet-api'].map((name) => `/usr/share/java/${name}.jar`);
const JAVA_FLAGS = ['-Xmx256m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1'];
/** The folder in the image to which `--bin` is copied. */
export const RELEASE_FOLDER = '/opt/zookeeper';
const SETTINGS = 'dataDir=/assay/data\nclientPort=2181\ntickTime=500\ninitLimit=10\nsyncLimit=4\n';
/** The options that campaigns vary, with their names in zoo.cfg. */
const VARIED = { snapCount: 'snapCount' } as const;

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

/**
 * @param members the lines of zoo.cfg that say who the members are
 * @param classPath undefined for Debian's jars
 */
export function serverCommand(
  { id, nodes, options }: CommandContext,
  members: string,
  classPath?: string,
): NodeCommand {
  const varied = changedSettings(optionsSchema, options, VARIED).map((setting) => `${setting.join('=')}\n`);
  const files = {
    '/assay/data/myid': `${nodes.indexOf(id) + 1}`,
    '/assay/data/zoo.cfg': SETTINGS + varied.join('') + members,
  };
  if (optionsSchema.parse(options).image !== undefined) {
    const env = { SERVER_JVMFLAGS: JAVA_FLAGS.join(' ') };
    return { command: ['zkServer.sh', 'start-foreground', '/assay/data/zoo.cfg'], env, files };
  }
  const java = ['java', ...JAVA_FLAGS, '-cp', classPath ?? JARS.join(':')];
  return { command: [...java, 'org.apache.zookeeper.server.quorum.QuorumPeerMain', '/assay/data/zoo.cfg'], files };
}

/** The part of the adapter that works however the servers are started. Users' adapters build on it. */
export default defineSystem({
  name: 'zookeeper',
  description: 'ZooKeeper from its Debian package.',
  options: optionsSchema,
  offers: ['read', 'write', 'cas'],
  defaultNodes: 3,
  node: {
    kind: 'container',
    image: ([options]) =>
      ownImage(options, RELEASE_FOLDER, { run: [INSTALL_COMMAND, `ls ${RELEASE_FOLDER}/lib/zookeeper*.jar`] }) ?? {
        run: [INSTALL_COMMAND],
      },
    command(context) {
      const servers = context.nodes.map((node, index) => `server.${index + 1}=${node}:2888:3888`).join('\n');
      return serverCommand(context, servers, optionsSchema.parse(context.options).bin && `${RELEASE_FOLDER}/lib/*`);
    },
    clientPort: 8080,
    ports: { zookeeper: 2181 },
    peerPorts: [2888, 3888],
    dataFolder: '/assay/data',
    immune: {},
  },
  client: npmClient,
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
    peerMessages,
    // A server notes the digest of its tree at every 128th transaction of an epoch.
    async stateDigest(requests, node) {
      const reply = await requests.request(node, { method: 'GET', path: '/commands/hash', timeoutMs: 1000 });
      const { digests = [] } = (reply.kind === 'answered' && digestsSchema.safeParse(reply.body).data) || {};
      return digests.slice(-MOST_DIGESTS).map(({ zxid, digest }) => ({ index: zxid, digest }));
    },
  },
});
