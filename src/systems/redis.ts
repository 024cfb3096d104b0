import { defineSystem, flag, LEADER_WORDS, type NodeId, wholeNumber, z } from 'assay/plugin';
import { connect, redisClient, roleOf, untilInSync } from './redis/client.js';
import { MAINTENANCE_ACTIONS, runMaintenance } from './redis/maintenance.js';
import { readStateDigest } from './redis/state-digest.js';
import { FAILOVER_SCRIPT } from './redis/watchdog.js';
import { changedSettings } from './shared/changed-settings.js';
import { ONE_SERVER, ownImage, ownServerOptions } from './shared/own-server.js';

const PORT = 6379;
const SENTINEL_PORT = 26379;
const DEBIAN = { packages: ['redis-server', 'redis-sentinel'] };

/** The options that campaigns vary, with their names in redis.conf. */
const SETTINGS = { rewriteBytes: 'auto-aof-rewrite-min-size', disklessSync: 'repl-diskless-sync' } as const;

const optionsSchema = z
  .object({
    failover: z
      .enum(['sentinel', 'watchdog', 'none'])
      .default('sentinel')
      .describe(
        'how a replica becomes master: sentinel (a majority of Sentinels promotes it), watchdog (it promotes itself when it reaches no master, and clients prefer their own node), or none (no failover)',
      ),
    sentinel: flag(true).describe('whether automatic failover is enabled; false is the same as --failover none'),
    replicas: z.coerce
      .number()
      .int()
      .min(0)
      .default(0)
      .describe('min-replicas-to-write: a master with fewer replicas than this refuses writes'),
    appendfsync: z
      .enum(['always', 'everysec'])
      .default('always')
      .describe('when a write reaches the disk: before Redis replies, or up to a second later'),
    wait: z.coerce
      .number()
      .int()
      .min(0)
      .default(0)
      .describe('number of replicas that must acknowledge a write before it counts as successful (WAIT)'),
    rewriteBytes: wholeNumber(64 * 2 ** 20, { min: 1024 }).describe(
      'Redis rewrites (compacts) its append-only file only after the file has grown to this many bytes',
    ),
    disklessSync: z
      .enum(['yes', 'no'])
      .default('yes')
      .describe('whether a master sends a full copy of its data to a replica without writing the copy to disk first'),
    ...ownServerOptions({ image: 'redis-server', bin: 'redis-server binary' }),
  })
  .refine(...ONE_SERVER);

type Options = z.output<typeof optionsSchema>;

const failoverOf = ({ failover, sentinel }: Options) => (sentinel || failover !== 'sentinel' ? failover : 'none');

/** It names all replicas and Sentinels. A new Sentinel would need up to 10 s to find them, and could not fail over until then. */
function sentinelConfig(id: NodeId, nodes: readonly NodeId[]): string {
  const runId = (node: NodeId) => String(nodes.indexOf(node) + 1).padStart(40, '0');
  const others = nodes.filter((node) => node !== id);
  return [
    `port ${SENTINEL_PORT}\nbind 0.0.0.0\nprotected-mode no\ndir /tmp\nsentinel announce-ip ${id}`,
    `sentinel resolve-hostnames yes\nsentinel announce-hostnames yes`,
    `sentinel monitor assay n1 ${PORT} ${Math.floor(nodes.length / 2) + 1}`,
    `sentinel myid ${runId(id)}`,
    ...nodes.slice(1).map((node) => `sentinel known-replica assay ${node} ${PORT}`),
    ...others.map((node) => `sentinel known-sentinel assay ${node} ${SENTINEL_PORT} ${runId(node)}`),
    `sentinel down-after-milliseconds assay 1000\nsentinel failover-timeout assay 3000\n`,
  ].join('\n');
}

/**
 * Redis with replicas and Sentinel, from Debian's packages (7.0 in bookworm). By default, every write is synced to disk before
 * its answer; a failover can still lose writes, because replication is asynchronous.
 */
export default defineSystem({
  name: 'redis',
  description: 'Redis with replicas and Sentinel, from its Debian packages.',
  options: optionsSchema,
  offers: ['read', 'write', 'cas', 'add', 'delete', 'large-values'],
  defaultNodes: 3,
  node: {
    kind: 'container',
    image: ([options]) =>
      ownImage(options, '/usr/local/bin/redis-server', { ...DEBIAN, run: ['redis-server --version'] }) ?? DEBIAN,
    clientPort: PORT,
    peerPorts: [PORT, SENTINEL_PORT],
    dataFolder: '/assay/data',
    command({ id, nodes, options }) {
      const parsed = optionsSchema.parse(options);
      const redis = [
        `port ${PORT}\nbind 0.0.0.0\nprotected-mode no\ndir /assay/data\nappendonly yes\nappendfsync ${parsed.appendfsync}`,
        `replica-announce-ip ${id}\nmin-replicas-to-write ${parsed.replicas}\nrepl-timeout 5\nrepl-diskless-sync-delay 0`,
        ...changedSettings(optionsSchema, options, SETTINGS).map((setting) => setting.join(' ')),
        id === 'n1' ? '' : `replicaof n1 ${PORT}\n`,
      ];
      const common = { command: ['redis-server', '/assay/data/redis.conf'] };
      const files = { '/assay/data/redis.conf': redis.join('\n') };
      switch (failoverOf(parsed)) {
        case 'sentinel': {
          const path = '/assay/data/sentinel.conf';
          const beside = { sentinel: ['redis-server', path, '--sentinel'] };
          return { ...common, files: { ...files, [path]: sentinelConfig(id, nodes) }, beside };
        }
        case 'watchdog': {
          const path = '/assay/data/watchdog.sh';
          return {
            ...common,
            files: { ...files, [path]: FAILOVER_SCRIPT },
            beside: { watchdog: ['sh', path, id, ...nodes] },
          };
        }
        case 'none':
          return { ...common, files };
      }
    },
    immune: {},
  },
  client: (context) =>
    redisClient(context, { wait: context.options.wait, staysLocal: failoverOf(context.options) === 'watchdog' }),
  async status(_, node, nodes, address) {
    const redis = await connect(address(node)).catch(() => undefined);
    const role = redis && (await roleOf(redis));
    redis?.disconnect();
    if (role === undefined) return { up: false };
    if (role.isMaster) return { up: true, role: 'leader', leader: node };
    const { master } = role;
    return { up: true, role: 'follower', ...(master !== undefined && nodes.includes(master) && { leader: master }) };
  },
  limits: {
    varies: Object.keys(SETTINGS),
    ignores: ({ failover }) => ({ sentinel: failover !== 'sentinel' && `--failover is ${failover}` }),
  },
  administration: {
    maintenanceActions: MAINTENANCE_ACTIONS,
    runMaintenance: (_, node, action, address) => runMaintenance(address(node), action),
    // Sentinel promotes no replica that has never had the master's data.
    async setUp({ nodes, address, clock }) {
      for (const node of nodes) await untilInSync(address(node), clock);
    },
  },
  observation: {
    stateDigest: (_, node, _index, address) => readStateDigest(address(node)),
    words: { ...LEADER_WORDS, leader: 'master', follower: 'replica', term: 'epoch', change: 'failover' },
  },
});
