import { type ContainerNode, defineSystem, flag } from 'assay/plugin';
import basic, { ALWAYS_SYNC, BINARY, CONFIG_FILE, clusterFlags } from './nats/basic.js';
import { bucketQuorum, createBucket } from './nats/bucket.js';
import { natsClient } from './nats/client.js';
import { MAINTENANCE_ACTIONS, runMaintenance } from './nats/maintenance.js';
import { changeMembers, OPERATOR_LOGIN } from './nats/membership.js';
import { nameFile } from './nats/names.js';
import { createWithLibrary } from './nats/npm-client.js';
import { stepDown } from './nats/transfer.js';
import { BASIC, FIXED_MEMBERS } from './shared/basic-option.js';
import { DEBIAN, Releases, releaseOption } from './shared/releases.js';

/** Clients need no login as long as the system account is the only one. A reload forgets `--cluster_name`. */
const SETTINGS = `include name.conf
cluster { name: assay }
accounts { $SYS { users: [${JSON.stringify(OPERATOR_LOGIN)}] } }
`;

const releases = new Releases({
  program: { folder: 'nats', package: 'github.com/nats-io/nats-server/v2' },
  path: BINARY,
  needs: (path) => ({ run: [`${path} --version`] }),
  debian: () => ({ packages: ['nats-server'] }),
});

const release = releaseOption(
  "version of NATS to build with your Go, such as 2.15.3; the default is Debian's package of 2.9",
  { usual: DEBIAN, examples: ['2.15.3'] },
);

const fillsLog = flag(false).describe('pad 60 values with 500 kB each, so that the servers take snapshots sooner');

export default defineSystem({
  ...basic,
  description: 'The key-value store of NATS JetStream, from its Debian package or of any release.',
  options: basic.options.safeExtend({ basic: BASIC, release, fillsLog }),
  offers: [...basic.offers, 'delete', 'large-values'],
  node: {
    ...(basic.node as ContainerNode),
    image: (versions) => releases.image(versions),
    command(context) {
      if (Object(context.options).basic) return (basic.node as ContainerNode).command(context);
      const { id, nodes, options } = context;
      const program = releases.programOf(context, '/usr/sbin/nats-server');
      return {
        command: [program, ...clusterFlags(nodes), '--config', CONFIG_FILE],
        files: { [CONFIG_FILE]: SETTINGS + (Object(options).sync === 'always' ? ALWAYS_SYNC : ''), ...nameFile(id) },
      };
    },
    keepsConnections: (options) => !options.basic,
  },
  client: (context) => (context.options.basic ? basic.client : natsClient)(context),
  setUp: (context) => (context.options.basic ? createWithLibrary : createBucket)(context),
  // An election timeout lasts from 4 to 9 s.
  steadiness: (_options, nodes) => ({ quorum: bucketQuorum(nodes), electionMs: 9000 }),
  varies: ['history', 'fillsLog'],
  mayFailUnder: (options) => ({ ...basic.mayFailUnder?.(options), ...(options.basic && FIXED_MEMBERS) }),
  limits: {
    // A message may have 1 MiB, with its padding.
    mostValueBytes: ({ paddingBytes = 0 }) => Math.min(300_000, 1_040_000 - paddingBytes),
    usesOnlyRequests: (options) => !options.basic,
  },
  administration: {
    transferLeadership: stepDown,
    changeMembership: changeMembers,
    changeStages: [],
    maintenanceActions: (options) => (options.basic ? [] : MAINTENANCE_ACTIONS),
    runMaintenance,
    returnsEmpty: true,
    // JetStream's clustered mode needs a second server.
    leastMembers: 2,
    upgrades: releases.upgrades,
  },
});
