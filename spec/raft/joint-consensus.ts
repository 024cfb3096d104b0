import { CHANGE_COMMITTED, changing, entryWith, withConfigurations } from './configurations.js';
import type { RaftAction, Setting } from './extend.js';
import type { RaftSpecification } from './raft.js';
import { range, sameServers } from './server.js';
import { serversInWords } from './words.js';

/**
 * Joint consensus allows a change to any configuration (§6, thesis §4.3). During the change, elections and commits need
 * a majority of both the old and the new configuration.
 */
export function jointConsensus(base: RaftSpecification, setting: Setting): RaftSpecification {
  const change = changing(setting, ({ configuration, learners }) =>
    subsets(setting.bounds.servers)
      .filter((next) => !sameServers(next, configuration))
      .map((next) => ({ configuration, next, learners, label: serversInWords(next) })),
  );

  const enterJoint: RaftAction = {
    name: 'EnterJointConsensus',
    section: '§6, thesis §4.3',
    statement:
      'Once a leader has committed the previous configuration and an entry of its own term, it may append a joint configuration. Decisions then need a majority of the old servers and a majority of the new servers.',
    ...change,
  };

  const leaveJoint: RaftAction = {
    name: 'LeaveJointConsensus',
    section: '§6, thesis §4.3',
    statement: 'When the joint configuration is committed, a leader of any term appends the new configuration.',
    choices: (node) => (node.next ? [entryWith(node, { configuration: node.next, learners: node.learners })] : []),
    guards: change.guards.map((guard) => (guard === CHANGE_COMMITTED ? { ...guard, name: 'JointCommitted' } : guard)),
    effect: change.effect,
  };

  return withConfigurations(base, setting, [enterJoint, leaveJoint]);
}

/** All sets of servers except the empty one. */
function subsets(servers: number): number[][] {
  return range(1, 2 ** servers - 1).map((bits) => range(0, servers - 1).filter((server) => (bits >> server) & 1));
}
