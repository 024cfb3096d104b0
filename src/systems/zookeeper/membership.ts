import { type MembershipChange, type MembershipReply, messageOf, type NodeId, type Requests } from 'assay/plugin';
import { type Configuration, configurationFile, readConfiguration, serverId, serverLine } from './configuration.js';
import { Session } from './session.js';

const TIMEOUT_MS = 3000;

/** Asks the leader to remove a server, to add it as an observer, or to give the observer a vote. */
export async function reconfigure(
  requests: Requests,
  leader: NodeId,
  wish: MembershipChange,
): Promise<MembershipReply> {
  const { change, node, wiped } = wish;
  try {
    const { voters, observers, version } = await carryOut(requests, leader, wish);
    const detail = `${leader} did ${change} ${node}`;
    if (!wiped) return { confirmed: true, detail };
    // An empty server adopts any configuration that it hears of. In an old one it has a vote, and could elect a server
    // that lacks committed transactions. So it starts only when no member has such a configuration.
    for (const voter of voters) {
      const known = (await readConfiguration(requests, voter))?.version ?? 0;
      if (known < version) return { confirmed: false, detail: `${detail}, but ${voter} does not list it yet` };
    }
    return { confirmed: true, detail, files: configurationFile(voters, observers) };
  } catch (error) {
    return { confirmed: false, detail: `${leader}, asked to ${change} ${node}: ${messageOf(error)}` };
  }
}

/** Returns a configuration in which the change is made. */
async function carryOut(
  requests: Requests,
  leader: NodeId,
  { change, node }: MembershipChange,
): Promise<Configuration> {
  // Opening a session commits a transaction, so a deposed leader cannot show an old configuration.
  const session = await Session.open(requests, leader, TIMEOUT_MS);
  try {
    for (let tries = 0; tries < 2; tries++) {
      const configuration = await readConfiguration(requests, leader);
      if (!configuration) throw new Error('it does not serve');
      const hasVote = configuration.voters.includes(node);
      const isMember = hasVote || configuration.observers.includes(node);
      if ({ remove: !isMember, add: isMember, promote: hasVote }[change]) return configuration;
      const joining = serverLine(node, change === 'add' ? 'observer' : 'participant');
      await session.reconfigure(change === 'remove' ? { leaving: serverId(node) } : { joining }, configuration.version);
    }
    throw new Error('its configuration does not show the change yet');
  } finally {
    session.close();
  }
}
