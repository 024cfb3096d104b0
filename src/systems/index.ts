/**
 * `assay/systems`: the built-in systems, and the parts that they share.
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

export { administration as libraryAdministration } from './libraries/administration.js';
export { libraryClient } from './libraries/client.js';
export { libraryNode, scriptNode } from './libraries/node.js';
export { default as liferaft } from './liferaft.js';
export { ASK, MaelstromExchange, type Order, type Question } from './maelstrom/exchange.js';
export type { Observer } from './maelstrom/observer.js';
export { type Options as MaelstromOptions, optionsSchema as maelstromOptions } from './maelstrom/options.js';
export { raftJudges } from './maelstrom/raft/judges.js';
export { default as maelstrom } from './maelstrom.js';
export { default as mariadb } from './mariadb.js';
export { default as multiraft } from './multiraft.js';
export { default as nats } from './nats/basic.js';
export { default as parallelRaft } from './parallel-raft.js';
export { default as pbft } from './pbft.js';
export { default as pysyncobj } from './pysyncobj.js';
export { default as raft } from './raft.js';
export { type RaftContext, raftObserver } from './raft-messages/observer.js';
export * from './shared/basic-option.js';
export * from './shared/changed-settings.js';
export * from './shared/client-library.js';
export * from './shared/election-timeout.js';
export * from './shared/hosted-membership.js';
export * from './shared/hosted-status.js';
export * from './shared/hosted-transfer.js';
export * from './shared/java.js';
export * from './shared/late-duplicates.js';
export * from './shared/own-server.js';
export * from './shared/raft-steadiness.js';
export * from './shared/releases.js';
export * from './shared/stored-value.js';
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
