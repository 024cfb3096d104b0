/**
 * `assay/systems`: the built-in systems.
 *
 * ```ts
 * import { etcd } from 'assay/systems';
 *
 * export default { ...etcd, name: 'my-etcd', defaultNodes: 5 };
 * ```
 */

import builtInEtcd from './etcd.js';
import builtInEtcdRaft from './etcd-raft.js';
import builtInHashicorpRaft from './hashicorp-raft.js';
import builtInNats from './nats.js';
import builtInOpenraft from './openraft.js';
import builtInRatis from './ratis.js';
import builtInRedis from './redis.js';
import builtInZookeeper from './zookeeper.js';

export { default as liferaft } from './liferaft.js';
export { default as maelstrom } from './maelstrom.js';
export { default as mariadb } from './mariadb.js';
export { default as multiraft } from './multiraft.js';
export { default as nats } from './nats/basic.js';
export { default as parallelRaft } from './parallel-raft.js';
export { default as pbft } from './pbft.js';
export { default as pysyncobj } from './pysyncobj.js';
export { default as raft } from './raft.js';
export { electionTimeoutUnfit } from './shared/election-timeout.js';
export { releaseOption } from './shared/releases.js';
export { default as zookeeper } from './zookeeper/basic.js';

/** An adapter that builds on ours may have another client or server, so it must list these offers itself. */
const NOT_INHERITED = ['delete', 'large-values', 'ended-leases'];

function asBase<BuiltIn extends { readonly offers: readonly string[] }>(system: BuiltIn): BuiltIn {
  return { ...system, offers: system.offers.filter((offer) => !NOT_INHERITED.includes(offer)) };
}

export const etcd = asBase(builtInEtcd);
export const etcdRaft = asBase(builtInEtcdRaft);
export const fullNats = asBase(builtInNats);
export const fullZookeeper = asBase(builtInZookeeper);
export const hashicorpRaft = asBase(builtInHashicorpRaft);
export const openraft = asBase(builtInOpenraft);
export const ratis = asBase(builtInRatis);
export const redis = asBase(builtInRedis);
