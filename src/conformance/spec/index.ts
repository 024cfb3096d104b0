/**
 * `assay/spec`: write a specification, explore its states, and check traces against it. The manual is `assay docs models`.
 */

export {
  defineProtocol,
  defineSpecification,
  type MappingDefinition,
  type ProtocolDefinition,
  type SpecificationDefinition,
} from '../../../spec/define.js';
export type { Log } from '../../../spec/log.js';
export type { TracedEvent, TracedNode, TraceMapping } from '../../../spec/mapping.js';
export type { Facts } from '../../../spec/pbft/facts.js';
export type { PbftMessage } from '../../../spec/pbft/messages.js';
export { type PbftSpecification, pbft } from '../../../spec/pbft/pbft.js';
export type { Replica } from '../../../spec/pbft/replica.js';
export type { PbftBounds } from '../../../spec/pbft/setting.js';
export type { AnyProtocol, Protocol } from '../../../spec/protocol.js';
export type { RaftBounds } from '../../../spec/raft/actions.js';
export {
  type Change,
  type Extension,
  extend,
  type RaftAction,
  type RaftGuard,
  type RaftHandler,
  without,
} from '../../../spec/raft/extend.js';
export type { RaftMessage } from '../../../spec/raft/messages.js';
export { type RaftSpecification, raft } from '../../../spec/raft/raft.js';
export { type Bookkeeping, type Entry, type Server, termAt } from '../../../spec/raft/server.js';
export { tracedRaft } from '../../../spec/raft/traced.js';
export {
  type Action,
  type Addressed,
  type Cluster,
  type Draft,
  type Guard,
  type Handler,
  type Invariant,
  nodeName,
  type Renaming,
  type Rule,
  type Specification,
  type Step,
  type StepInvariant,
  type Words,
} from '../../../spec/specification.js';
export { SpecificationError } from '../../../spec/specification-error.js';
export { raftMapping } from '../raft/mapping.js';
export { type CheckedEvents, checkEvents, type WrittenEvent } from './check-events.js';
export { checkModel, type ModelOptions, type SearchedModel, simulateModel } from './search-model.js';
