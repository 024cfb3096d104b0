import { defineSystem, flag, z } from 'assay/plugin';
import type { RowDataPacket } from 'mysql2/promise';
import { CREATE_TABLE, connect, mariadbClient } from './mariadb/client.js';
import { MAINTENANCE_ACTIONS, runMaintenance } from './mariadb/maintenance.js';
import { ONE_SERVER, ownImage, ownServerOptions } from './shared/own-server.js';

const DATA = '/var/lib/mysql';
/** Reads from InnoDB's log which transactions the node has, as Debian's service does. The other nodes then send the rest. */
const START = 'exec mariadbd $(galera_recovery)';
const DEBIAN = { packages: ['mariadb-server', 'galera-4', 'rsync'], run: [`chown -R 10001:10001 ${DATA}`] };
/**
 * The start script for a user's image. It creates the database if the image has none. It also copies the settings,
 * because Assay's files in such an image are world-writable and MariaDB ignores world-writable settings.
 */
const START_OF_IMAGE = `set -e
install -m 644 /assay/data/settings $MYSQL_HOME/my.cnf
[ -d ${DATA}/mysql ] || mariadb-install-db --no-defaults --datadir=${DATA} --innodb-log-file-size=8M
[ "$(id -u)" != 0 ] || chown -R mysql ${DATA}
${START} --user=mysql`;
/**
 * Galera's options. It evicts a silent node after 2 s instead of the default 5 s, and a node that starts without a
 * majority waits for one.
 */
const PROVIDER = 'evs.keepalive_period=PT0.5S;evs.suspect_timeout=PT2S;pc.wait_prim_timeout=PT1H;gcache.size=16M';
const SETTINGS = `[mysqld]
bind-address=0.0.0.0
socket=/assay/data/socket
pid-file=/assay/data/pid
skip-grant-tables
skip-name-resolve
innodb_buffer_pool_size=32M
innodb_log_file_size=8M
innodb_autoinc_lock_mode=2
binlog_format=ROW
wsrep_on=ON
wsrep_provider=/usr/lib/galera/libgalera_smm.so
wsrep_provider_options="${PROVIDER}"
`;

/**
 * The files in which a node remembers its cluster. With them, all nodes form the cluster together, as after a
 * cluster-wide power failure: no node has to bootstrap it, and none copies the whole database.
 */
function clusterFiles(id: string, nodes: readonly string[]) {
  const uuid = (index: number) => `a55a0000-0000-11f0-8000-${String(index).padStart(12, '0')}`;
  const members = nodes.map((_, index) => `member: ${uuid(index + 1)} 0\n`).join('');
  const view = `#vwbeg\nview_id: 3 ${uuid(1)} 1\nbootstrap: 0\n${members}#vwend\n`;
  return {
    [`${DATA}/grastate.dat`]: `version: 2.1\nuuid: ${uuid(0)}\nseqno: 0\nsafe_to_bootstrap: 0\n`,
    [`${DATA}/gvwstate.dat`]: `my_uuid: ${uuid(nodes.indexOf(id) + 1)}\n${view}`,
  };
}

const optionsSchema = z
  .object({
    flush: flag(false).describe('whether a commit waits for the disk; MariaDB recommends false for Galera'),
    syncWait: flag(true).describe('whether a read waits for all earlier commits (wsrep_sync_wait)'),
    isolation: z
      .enum(['repeatable-read', 'snapshot-isolation', 'serializable'])
      .default('snapshot-isolation')
      .describe(
        'isolation level of transactions; snapshot-isolation is repeatable-read with innodb_snapshot_isolation',
      ),
    ...ownServerOptions({
      image: 'mariadbd and Galera, as in the official image',
      bin: "mariadbd binary (same version as Debian's package)",
    }),
  })
  .refine(...ONE_SERVER);

export default defineSystem({
  name: 'mariadb',
  description: 'MariaDB Galera Cluster from its Debian packages.',
  options: optionsSchema,
  offers: ['read', 'write', 'cas', 'txn'],
  node: {
    kind: 'container',
    image: ([options]) =>
      ownImage(options, '/usr/sbin/mariadbd', { ...DEBIAN, run: [...DEBIAN.run, 'mariadbd --version'] }) ?? DEBIAN,
    command({ id, nodes, options }) {
      const own = [
        `wsrep_cluster_address=gcomm://${nodes.join(',')}\nwsrep_node_address=${id}\nwsrep_node_name=${id}`,
        `innodb_flush_log_at_trx_commit=${optionsSchema.parse(options).flush ? 1 : 0}\n`,
      ];
      if (optionsSchema.parse(options).image !== undefined) {
        const files = { '/assay/data/settings': SETTINGS + own.join('\n'), ...clusterFiles(id, nodes) };
        return { command: ['sh', '-c', START_OF_IMAGE], env: { MYSQL_HOME: '/assay/data' }, files };
      }
      const files = { '/etc/mysql/mariadb.conf.d/99-assay.cnf': SETTINGS + own.join('\n'), ...clusterFiles(id, nodes) };
      return { command: ['sh', '-c', START], files };
    },
    clientPort: 3306,
    peerPorts: [4567, 4568, 4444],
    dataFolder: DATA,
    immune: {},
  },
  client: mariadbClient,
  async status(_, node, _nodes, address) {
    const sql = await connect(address(node)).catch(() => undefined);
    const ready = sql?.query<RowDataPacket[]>({ sql: "SHOW STATUS LIKE 'wsrep_ready'", timeout: 1000 });
    const [[row]] = (await ready?.catch(() => undefined)) ?? [[]];
    sql?.destroy();
    return { up: row?.Value === 'ON' };
  },
  promises: {
    consistency: ({ syncWait }) => (syncWait ? 'linearizable' : 'eventual'),
    isolation: ({ isolation }) => isolation,
  },
  administration: {
    maintenanceActions: MAINTENANCE_ACTIONS,
    runMaintenance: (_, node, action, address) => runMaintenance(address(node), action),
    async setUp({ execute }) {
      const { exitCode, output } = await execute('n1', ['mariadb', '--socket=/assay/data/socket', '-e', CREATE_TABLE]);
      if (exitCode !== 0) throw new Error(output);
    },
  },
  observation: {
    // No digest: `wsrep_last_committed` is part of no snapshot, and a lock that holds it still would desync the node.
    leaderless: true,
  },
});
