/**
 * `assay/systems`: the built-in systems, and the parts that they share.
 *
 * ```ts
 * import { etcd } from 'assay/systems';
 *
 * export default { ...etcd, name: 'my-etcd', defaultNodes: 5 };
 * ```
 */

export { default as etcd } from './etcd.js';
export { default as etcdRaft } from './etcd-raft.js';
export { default as hashicorpRaft } from './hashicorp-raft.js';
export { administration as libraryAdministration } from './libraries/administration.js';
export { libraryClient } from './libraries/client.js';
export { libraryNode, scriptNode } from './libraries/node.js';
export { default as liferaft } from './liferaft.js';
export { ASK, MaelstromExchange, type Order, type Question } from './maelstrom/exchange.js';
export type { Observer } from './maelstrom/observer.js';
export { type Options as MaelstromOptions, optionsSchema as maelstromOptions } from './maelstrom/options.js';
export { raftJudges } from './maelstrom/raft/judges.js';
export { type RaftContext, raftObserver } from './maelstrom/raft/observer.js';
export { default as maelstrom } from './maelstrom.js';
export { default as mariadb } from './mariadb.js';
export { default as multiraft } from './multiraft.js';
export { default as nats } from './nats/basic.js';
export { default as fullNats } from './nats.js';
export { default as openraft } from './openraft.js';
export { default as parallelRaft } from './parallel-raft.js';
export { default as pbft } from './pbft.js';
export { default as pysyncobj } from './pysyncobj.js';
export { default as raft } from './raft.js';
export { default as ratis } from './ratis.js';
export { default as redis } from './redis.js';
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
export { default as fullZookeeper } from './zookeeper.js';
