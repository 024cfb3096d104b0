import { type ContainerNode, defineSystem } from 'assay/plugin';
import { BASIC, FIXED_MEMBERS } from './shared/basic-option.js';
import { DEBIAN, Releases, releaseOption } from './shared/releases.js';
import basic, { INSTALL_COMMAND, RELEASE_FOLDER, serverCommand } from './zookeeper/basic.js';
import { zookeeperClient } from './zookeeper/client.js';
import { configurationFile, FIRST_CONFIGURATION, readMembers } from './zookeeper/configuration.js';
import { takeSnapshot } from './zookeeper/maintenance.js';
import { reconfigure } from './zookeeper/membership.js';

/** Without `skipACL`, only a superuser may reconfigure. */
const RECONFIGURABLE = `reconfigEnabled=true
standaloneEnabled=false
skipACL=yes
4lw.commands.whitelist=conf,srvr
dynamicConfigFile=${FIRST_CONFIGURATION}
`;

const releases = new Releases({
  program: { folder: 'zookeeper', package: 'org.apache.zookeeper:zookeeper' },
  path: RELEASE_FOLDER,
  needs: (path) => ({
    run: [INSTALL_COMMAND, `ls ${path}/zookeeper*.jar 2>/dev/null || ls ${path}/lib/zookeeper*.jar`],
  }),
  debian: () => ({ run: [INSTALL_COMMAND] }),
});

const release = releaseOption(
  "version of ZooKeeper to fetch with your Maven, such as 3.9.6; the default is Debian's package of 3.8",
  { usual: DEBIAN, examples: ['3.9.6'] },
);

export default defineSystem({
  ...basic,
  description: 'ZooKeeper, from its Debian package or of any release.',
  options: basic.options.safeExtend({ basic: BASIC, release }),
  offers: [...basic.offers, 'delete', 'large-values'],
  node: {
    ...(basic.node as ContainerNode),
    image: (versions) => releases.image(versions),
    command(context) {
      if (Object(context.options).basic && Object(context.options).release === DEBIAN)
        return (basic.node as ContainerNode).command(context);
      const path = releases.pathOf(context);
      // Maven's jars are in the folder itself, and those of an unpacked release in `lib`.
      const server = serverCommand(context, RECONFIGURABLE, path && `${path}/*:${path}/lib/*`);
      return { ...server, files: { ...server.files, ...configurationFile(context.nodes, []) } };
    },
    keepsConnections: (options) => !options.basic,
  },
  client: (context) => (context.options.basic ? basic.client : zookeeperClient)(context),
  async status(requests, node, nodes, address) {
    const status = await basic.status(requests, node, nodes, address);
    const members = status.leader && (await readMembers(requests, node));
    return { ...status, ...(members && { members }) };
  },
  limits: {
    usesOnlyRequests: (options) => !options.basic,
    mayFailUnder: (options) => (options.basic ? FIXED_MEMBERS : {}),
  },
  observation: {
    // ZooKeeper throws these to refuse a client while it has no leader, and to begin anew after a change of members.
    harmlessLines: ['ZooKeeperServer not running', 'changes proposed in reconfig'],
  },
  administration: {
    changeMembership: reconfigure,
    maintenanceActions: ({ release, image, bin }) => (release === DEBIAN && !image && !bin ? [] : ['snapshot']),
    runMaintenance: takeSnapshot,
    changeStages: ['learner'],
    // A server does not start with a configuration that lacks it.
    returnsEmpty: true,
    // An observer gets a vote only if the voters alone are a majority of the new configuration.
    leastMembers: 2,
    upgrades: releases.upgrades,
  },
});
