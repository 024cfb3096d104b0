/**
 * `assay/spec`: write a specification, explore its states, and check traces against it. The manual is `spec/writing.md`.
 */

export {
  defineProtocol,
  defineSpecification,
  type MappingDefinition,
  type ProtocolDefinition,
  type SpecificationDefinition,
} from '../../spec/define.js';
export {
  appended,
  entriesOf,
  entryAt,
  firstDifference,
  firstKnown,
  forgetBefore,
  type Log,
  logFrom,
  prefix,
} from '../../spec/log.js';
export type { TracedEvent, TracedNode, TraceMapping } from '../../spec/mapping.js';
export { type PbftSpecification, pbft } from '../../spec/pbft/pbft.js';
export type { AnyProtocol, Protocol } from '../../spec/protocol.js';
export { type Extension, extend } from '../../spec/raft/extend.js';
export { FEATURES } from '../../spec/raft/features.js';
export { type RaftSpecification, raft } from '../../spec/raft/raft.js';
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
} from '../../spec/specification.js';
export { SpecificationError } from '../../spec/specification-error.js';
export { type CheckedEvents, checkEvents, type WrittenEvent } from './check-events.js';
export { checkModel, type ModelOptions, type SearchedModel, simulateModel } from './search-model.js';
