export { type HostMemory, useHostMemory } from './budget/host-memory.js';
export { check } from './check.js';
export type {
  CheckOptions,
  CheckResult,
  Effort,
  PartitionResult,
  Undecided,
  Verdict,
  Violation,
} from './check-result.js';
export { type KnownBeginning, knownBeginning } from './explanation/known-beginning.js';
export { type Model, type MonitoredHistory, type MonitorResult, NEVER, type Operation } from './model.js';
export { appendList } from './models/append-list.js';
export { type Balances, type BankInput, type BankOutput, bank, REFUSALS, type Refusal } from './models/bank.js';
export { casRegister, type RegisterInput, type RegisterOutput } from './models/cas-register.js';
export { counter } from './models/counter.js';
export { type FencedHolding, type FencedLockOptions, fencedLock } from './models/fenced-lock.js';
export { fifoQueue } from './models/fifo-queue.js';
export { keyValue } from './models/key-value.js';
export { mutex } from './models/mutex.js';
export type {
  CounterInput,
  CounterOutput,
  FencedLockInput,
  FencedLockOutput,
  KeyValueInput,
  KeyValueOutput,
  ListInput,
  ListOutput,
  LockInput,
  LockOutput,
  MutexInput,
  MutexOutput,
  QueueInput,
  QueueOutput,
  Scalar,
  SetInput,
  SetOutput,
  StackInput,
  StackOutput,
} from './models/operations.js';
export { type Holding, reentrantLock } from './models/reentrant-lock.js';
export { set } from './models/set.js';
export { stack } from './models/stack.js';
export { unorderedQueue } from './models/unordered-queue.js';
export { type NondeterministicModel, nondeterministic } from './nondeterministic.js';
export type { StreamedPartition, StreamOptions } from './streaming/key-stream.js';
export { LinearizabilityStream, type StreamResult } from './streaming/linearizability-stream.js';
export type { StreamedOperation, StreamHandle } from './streaming/streamed-operation.js';
