/** Everything that workloads, nemeses and systems may import, both Assay's own and those of users. */

export { z } from 'zod';
export { endedLeases } from '../../checkers/history/coordination/ended-leases.js';
export { goneAfterMs } from '../../checkers/history/coordination/lease.js';
export { leasedLocks } from '../../checkers/history/coordination/locks.js';
export { registrations } from '../../checkers/history/coordination/registrations.js';
export { watchedEvents } from '../../checkers/history/coordination/watches.js';
export { afterFinalReads } from '../../checkers/history/guarantees/after-final-reads.js';
export { guarantee } from '../../checkers/history/guarantees/checker.js';
export { drainedQueue } from '../../checkers/history/guarantees/drained-queue.js';
export { echoes } from '../../checkers/history/guarantees/echo.js';
export { lostElements } from '../../checkers/history/guarantees/lost-elements.js';
export { survivingWrites } from '../../checkers/history/guarantees/surviving-writes.js';
export { uniqueIds } from '../../checkers/history/guarantees/unique-ids.js';
export { kafkaLogs } from '../../checkers/history/kafka/checker.js';
export { ledgers } from '../../checkers/history/ledgers/checker.js';
export { linearizability } from '../../checkers/history/linearizability/checker.js';
export { transactions } from '../../checkers/history/transactions/index.js';
export { availability } from '../../checkers/liveness/availability.js';
export { FINAL_READ } from '../../checkers/models/history-words.js';
export { FINAL_POLL, type Pair } from '../../checkers/models/kafka-operations.js';
export type { StateMachine } from '../../checkers/models/state-machine.js';
export { pbftTraceSpecification } from '../../conformance/pbft/trace-specification.js';
export { raftTraceSpecification } from '../../conformance/raft/trace-specification.js';
export type * from '../../core/contracts/checker.js';
export { LIKELY_CAUSE, markedIn } from '../../core/contracts/checker.js';
export type * from '../../core/contracts/consistency.js';
export type * from '../../core/contracts/coverage.js';
export type * from '../../core/contracts/isolation.js';
export { ISOLATION_LEVELS } from '../../core/contracts/isolation.js';
export { WELL_FORMED_MESSAGES } from '../../core/contracts/judged-properties.js';
export { patchOf } from '../../core/contracts/mutant.js';
export * from '../../core/contracts/nemesis.js';
export type * from '../../core/contracts/node-words.js';
export { LEADER_WORDS } from '../../core/contracts/node-words.js';
export * from '../../core/contracts/options.js';
export type * from '../../core/contracts/own-steps.js';
export type * from '../../core/contracts/peer-messages.js';
export type * from '../../core/contracts/program.js';
export { RAFT_MESSAGES } from '../../core/contracts/program.js';
export { VERSION } from '../../core/contracts/program-options.js';
export type { JudgedProperty, Property } from '../../core/contracts/property.js';
export type * from '../../core/contracts/protocol.js';
export type { Epoch, FactLines, QuorumFacts } from '../../core/contracts/quorum-facts.js';
export type { QuorumRule } from '../../core/contracts/quorum-properties.js';
export type { QuorumSizes } from '../../core/contracts/quorums.js';
export {
  BY_LOT,
  faultsOfScript,
  parseScripts,
  RAFT_STEPS,
  raftSteps,
  SCRIPT_FAULTS,
  SCRIPT_RULES,
  type ScriptSettings,
} from '../../core/contracts/raft-steps.js';
export type * from '../../core/contracts/scenario.js';
export { CLUSTER_TRAITS, defineScenario } from '../../core/contracts/scenario.js';
export * from '../../core/contracts/scenario-steps.js';
export type * from '../../core/contracts/server-logs.js';
export type * from '../../core/contracts/steadiness.js';
export { parseVariation, type StepVariation } from '../../core/contracts/step-variation.js';
export type * from '../../core/contracts/system.js';
export { imageOf, smallCluster } from '../../core/contracts/system.js';
export type {
  Administration,
  AfterStartContext,
  ByOptions,
  CommandResult,
  Limits,
  LogContext,
  Observation,
  PromisedGuarantees,
  RunBounds,
  SetUpContext,
  SlowApplyReply,
  UnfitOption,
  Weakness,
} from '../../core/contracts/system-groups.js';
export type * from '../../core/contracts/targets.js';
export { chooseTargets, inTurn, servingNodes, targetOption } from '../../core/contracts/targets.js';
export type { Tolerance } from '../../core/contracts/tolerance.js';
export type { PartialTraceChecker } from '../../core/contracts/trace-specification.js';
export type { BackendTraits } from '../../core/contracts/traits.js';
export type * from '../../core/contracts/upgrades.js';
export type * from '../../core/contracts/workload.js';
export { defineWorkload } from '../../core/contracts/workload.js';
export { arbitraryOperations, type OperationArbitrary } from '../../core/generator/arbitrary-operations.js';
export { BoundaryValues } from '../../core/generator/boundary-values.js';
export { DeletedKeys } from '../../core/generator/deleted-keys.js';
export { ENDED_LEASES, EndedLeases } from '../../core/generator/ended-leases.js';
export { LARGE_BYTES, LargeValues, withLargeValues } from '../../core/generator/large-values.js';
export { mix } from '../../core/generator/mix.js';
export { RandomTransactions, type TransactionOptions } from '../../core/generator/random-transactions.js';
export { RotatingKeys } from '../../core/generator/rotating-keys.js';
export type * from '../../core/history/events.js';
export {
  type PartialMessage,
  type PartialStep,
  type PartialTraceEvent,
  parseTraceLine,
  TRACE_FORMAT,
  type TraceHeader,
} from '../../core/history/raft/schema.js';
export type { StateDigest, StateDigests } from '../../core/history/state-digests.js';
export { type FaultSpan, Timeline } from '../../core/history/timeline.js';
export type * from '../../core/history/trace.js';
export { canonicalJson } from '../../core/kernel/canonical-json.js';
export { count, enumerated, grouped } from '../../core/kernel/count.js';
export { AssayError, messageOf } from '../../core/kernel/errors.js';
export { hash53 } from '../../core/kernel/hash.js';
export { majority, mostTraitors, type NodeId, nodeIds } from '../../core/kernel/ids.js';
export { Random } from '../../core/kernel/random.js';
export { formatDuration, type Micros, msFromUs, showTime, usFromMs } from '../../core/kernel/units.js';
export { type Clock, sleep } from '../../core/ports/clock.js';
export { type FaultTrait, hasTrait, kindsWith } from '../../core/ports/fault-kinds.js';
export {
  allLinks,
  DISK_ERRORS,
  type Fault,
  type FaultKind,
  type Link,
  linksBetween,
  POWER_DAMAGES,
  type PowerDamage,
  RESET_MOMENTS,
  USUAL_DAMAGES,
} from '../../core/ports/faults.js';
export { ANY_FILE, AT_START_SUFFIX } from '../../core/ports/file-operations.js';
export { AT_OWN_CODE } from '../../core/ports/functions.js';
export type { Identities, Keyring, Principal } from '../../core/ports/keys.js';
export type { MembershipChange, MembershipReply } from '../../core/ports/membership.js';
export type { ProbeResult } from '../../core/ports/probe.js';
export type { Address, AddressOf, Reply, Request, RequestOptions, Requests } from '../../core/ports/requests.js';
export { withDefaults as withRequestDefaults } from '../../core/ports/requests.js';
export {
  BEHAVIOURS,
  type Behaviour,
  COPIES,
  isTwin,
  originalOf,
  TREASONS,
  type TraitorPlan,
  twinOf,
} from '../../core/ports/traitors.js';
export { type ProtobufFields, protobufFields } from '../../core/reading/protobuf-fields.js';
export { attempt, type SurelyNot } from '../clients/attempt.js';
export { type ConnectedClientOptions, connectedClient } from '../clients/connected-client.js';
export { type AskNode, type Deadlines, failoverClient, type NodeReply } from '../clients/failover.js';
export { type HttpClientOptions, httpClient } from '../clients/http-client.js';
export { type LineClientOptions, lineClient } from '../clients/line-client.js';
export { outcomes } from '../clients/outcomes.js';
export { type TcpConnection, type TcpOptions, tcpConnection } from '../clients/tcp-connection.js';
export { untilHealthy } from '../clients/until-healthy.js';
export { digestOf } from '../decoders/digest.js';
export { decoderOf } from '../decoders/formats.js';
export { type Frame, framed } from '../decoders/framed.js';
export { type GrpcMessage, grpcMessages } from '../decoders/grpc-messages.js';
export { type HttpBodyReader, type HttpHead, httpReader } from '../decoders/http.js';
export { defineSystem, type SystemDefinition } from './define-system.js';
export { fastCheck } from './fast-check.js';
export type { NamedSpecification } from './named-specification.js';
