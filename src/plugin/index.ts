/** Everything that workloads, nemeses and systems may import, both Assay's own and those of users. */

export { z } from 'zod';
export { availability } from '../checkers/availability.js';
export { goneAfterMs } from '../checkers/coordination/lease.js';
export { leasedLocks } from '../checkers/coordination/locks.js';
export { registrations } from '../checkers/coordination/registrations.js';
export { watchedEvents } from '../checkers/coordination/watches.js';
export { afterFinalReads } from '../checkers/guarantees/after-final-reads.js';
export { guarantee } from '../checkers/guarantees/checker.js';
export { drainedQueue } from '../checkers/guarantees/drained-queue.js';
export { lostElements } from '../checkers/guarantees/lost-elements.js';
export { survivingWrites } from '../checkers/guarantees/surviving-writes.js';
export { ledgers } from '../checkers/ledgers/checker.js';
export { linearizability } from '../checkers/linearizability/checker.js';
export { transactions } from '../checkers/transactions/index.js';
export { uniqueIds } from '../checkers/unique-ids.js';
export { attempt, type SurelyNot } from '../clients/attempt.js';
export { type ConnectedClientOptions, connectedClient } from '../clients/connected-client.js';
export { type AskNode, type Deadlines, failoverClient, type NodeReply } from '../clients/failover.js';
export { type HttpClientOptions, httpClient } from '../clients/http-client.js';
export { outcomes } from '../clients/outcomes.js';
export { pbftTraceSpecification } from '../conformance/pbft/trace-specification.js';
export { raftTraceSpecification } from '../conformance/raft/trace-specification.js';
export * from '../contracts/checker.js';
export type * from '../contracts/consistency.js';
export type * from '../contracts/coverage.js';
export * from '../contracts/isolation.js';
export * from '../contracts/nemesis.js';
export * from '../contracts/node-words.js';
export * from '../contracts/options.js';
export type * from '../contracts/own-steps.js';
export type * from '../contracts/program.js';
export type * from '../contracts/protocol.js';
export type * from '../contracts/server-logs.js';
export type * from '../contracts/steadiness.js';
export * from '../contracts/system.js';
export type * from '../contracts/system-groups.js';
export * from '../contracts/targets.js';
export type { BackendTraits } from '../contracts/traits.js';
export type * from '../contracts/upgrades.js';
export * from '../contracts/workload.js';
export { Arrivals } from '../generator/arrivals.js';
export { BoundaryValues } from '../generator/boundary-values.js';
export { mix } from '../generator/mix.js';
export { RandomTransactions, type TransactionOptions } from '../generator/random-transactions.js';
export { RotatingKeys } from '../generator/rotating-keys.js';
export type * from '../history/events.js';
export type * from '../history/trace.js';
export { AssayError } from '../kernel/errors.js';
export { majority, mostTraitors, type NodeId, nodeIds } from '../kernel/ids.js';
export { Random } from '../kernel/random.js';
export { formatDuration, type Micros, msFromUs, usFromMs } from '../kernel/units.js';
export { type Clock, sleep } from '../ports/clock.js';
export {
  allLinks,
  FAULT_KINDS,
  type Fault,
  type FaultKind,
  type Link,
  linksBetween,
  POWER_DAMAGES,
  type PowerDamage,
  type ProbeResult,
} from '../ports/faults.js';
export type { Identities, Keyring, Principal } from '../ports/keys.js';
export type { MembershipChange, MembershipReply } from '../ports/membership.js';
export type { Address, AddressOf, Reply, Request, Requests } from '../ports/requests.js';
export { BEHAVIOURS, type Behaviour, type TraitorPlan as Corruption } from '../ports/traitors.js';
export { defineSystem, type SystemDefinition } from './define-system.js';
export type { NamedSpecification } from './named-specification.js';
