import { availableParallelism, totalmem } from 'node:os';
import { startWorker } from '../../core/modules/start-worker.js';
import { defaultSearchBytes } from '../linearizability-checker/budget/host-memory.js';
import { MemoryBudget } from '../linearizability-checker/budget/memory-budget.js';
import type {
  CheckOptions,
  CheckResult,
  Model,
  Operation,
  PartitionResult,
  Violation,
} from '../linearizability-checker/index.js';
import { ResumableCheck, resultOf } from '../linearizability-checker/resumable-check.js';
import { columnsOf } from './columns.js';
import { monotonicMs, type WorkerSettings } from './messages.js';
import { builtInSource, type ModelSource } from './model-source.js';
import { watchNodeMemory } from './node-memory.js';
import type { PartitionJob } from './schedule.js';
import { WorkerPool } from './worker-pool.js';

export interface ParallelCheckOptions extends Omit<CheckOptions, 'now'> {
  /** Tells workers how to construct the model. Default: the model of this package with the same name. */
  readonly source?: ModelSource;
  /** Number of threads. The main thread is one of them, except with a user's model. Default: the number of cores. */
  readonly workers?: number;
}

const MEBIBYTE = 2 ** 20;
/** What a worker's heap needs besides the searches: memory for its code, and for each of its operations. */
const CODE_MEBIBYTES = 128;
const OPERATION_BYTES = 512;
/**
 * Size of the young generation, for a search's short-lived objects. With Node's default, the garbage collector would
 * run too often.
 */
const YOUNG_MEBIBYTES = 128;
/** A partition counts as hard if the main thread does not decide it within this many configurations. */
const FIRST_CONFIGURATIONS = 5000;
/** Number of hard partitions at which workers are started. */
const HARD_PARTITIONS = 2;
/**
 * Time that a worker may run past the limit before it is terminated: this share of the limit, and at least this many
 * milliseconds.
 */
const GRACE_SHARE = 0.03;
const GRACE_MS = 20;

/**
 * Like `check`, with the same verdict, but hard partitions are divided between the main thread and workers. With a model
 * of this package, the main thread first decides the easy partitions. Workers are started only if that is not enough.
 * The main thread then works in slices of a few milliseconds, with a turn of the event loop between them. A user's model
 * runs only in workers, except for `partition`, `readOnly` and, if there is a violation, `step`.
 *
 * At the time limit, workers are terminated, whatever they are doing. Starting the first worker takes about 0.1 s,
 * which counts towards the limit. Each thread has its share of `memoryBytes`. If a worker's heap exceeds it, the
 * worker's partition stays `unknown`.
 *
 * @throws TypeError if workers cannot make the model
 * @throws Error if the model threw one; the message names the model and the key
 *
 * @example
 * const result = await checkInParallel(myModel(3), operations, {
 *   source: { module: new URL('./my-model.js', import.meta.url), factory: 'myModel', arguments: [3] },
 *   timeoutMs: 60_000,
 * });
 */
export async function checkInParallel<State, Input, Output>(
  model: Model<State, Input, Output>,
  operations: readonly Operation<Input, Output>[],
  options: ParallelCheckOptions = {},
): Promise<CheckResult> {
  const { timeoutMs = Number.POSITIVE_INFINITY, memoryBytes = Number.POSITIVE_INFINITY, explain = 3 } = options;
  const beganMs = monotonicMs();
  const source = options.source ?? builtInSource(model);
  watchNodeMemory();
  const memory = new MemoryBudget(options.memoryBytes);
  const mainThreadCheck = new ResumableCheck(model, operations, { timeoutMs, explain }, memory);
  const usersModel = source.module !== undefined;
  const begun = usersModel ? new Set() : decideEasyPartitions(mainThreadCheck);
  const { open } = mainThreadCheck;
  if (open.length === 0 || mainThreadCheck.overdue) return mainThreadCheck.result();

  const jobs = open.map(
    ({ partition, key, operations: members }): PartitionJob => ({
      partition,
      key,
      size: members.length,
      columns: () => columnsOf(operations, members),
      ended: false,
      rounds: new Map(),
      startedOnMainThread: begun.has(partition),
    }),
  );
  const size = Math.max(1, Math.min(options.workers ?? availableParallelism(), jobs.length));
  const share = memoryBytes / size;
  // The main thread keeps only its own share of the memory limit. With a user's model it does not search, so its limit
  // does not matter.
  if (!usersModel && Number.isFinite(share)) memory.giveAway(memoryBytes - share);
  const settings: WorkerSettings = {
    source: { ...source, ...(source.module !== undefined && { module: String(source.module) }) },
    memoryBytes: Number.isFinite(share) ? share : Math.min(defaultSearchBytes(), machineBytes() / 2 / size),
    explain: explain > 0,
  };
  const heapBytes = share + CODE_MEBIBYTES * MEBIBYTE + OPERATION_BYTES * operations.length;
  const resourceLimits = {
    maxYoungGenerationSizeMb: YOUNG_MEBIBYTES,
    ...(Number.isFinite(heapBytes) && { maxOldGenerationSizeMb: Math.ceil(heapBytes / MEBIBYTE) }),
  };
  await new WorkerPool(jobs, {
    size,
    ...(!usersModel && { mainThread: mainThreadCheck }),
    start: () => startWorker(new URL('./worker.js', import.meta.url), { workerData: settings, resourceLimits }),
    endMs: beganMs + timeoutMs,
    graceMs: Math.max(GRACE_MS, GRACE_SHARE * timeoutMs),
    model: model.name,
  }).run();

  const partitions = [...mainThreadCheck.result().partitions];
  for (const [index, job] of jobs.entries()) {
    const before = partitions[job.partition] as PartitionResult;
    partitions[job.partition] = joinResults(model, operations, open[index]?.operations as Int32Array, before, job);
  }
  const settled = partitions.some(({ verdict }) => verdict === 'illegal') ? partitions.map(markSettled) : partitions;
  return resultOf(settled, operations.length, monotonicMs() - beganMs);
}

/** The memory available to this process. A container often sees all memory of its host, but is limited to less. */
function machineBytes(): number {
  return Math.min(totalmem(), process.constrainedMemory() || Number.POSITIVE_INFINITY);
}

/**
 * Runs the model's monitor (a fast algorithm for this kind of object) on every partition and searches a little, until a
 * few partitions turn out to be hard. Returns the partitions on which a search was begun.
 */
function decideEasyPartitions<State, Input, Output>(checking: ResumableCheck<State, Input, Output>): Set<number> {
  checking.round(0);
  const begun = new Set<number>();
  let hard = 0;
  for (const { partition } of checking.undecided) {
    begun.add(partition);
    checking.allow(partition, FIRST_CONFIGURATIONS);
    if (checking.turn(partition, Number.POSITIVE_INFINITY) === 'paused' && ++hard === HARD_PARTITIONS) break;
  }
  return begun;
}

/** Combines the results of the main thread and of a worker for one partition. */
function joinResults<State, Input, Output>(
  model: Model<State, Input, Output>,
  operations: readonly Operation<Input, Output>[],
  members: Int32Array,
  before: PartitionResult,
  { result = { ...before, states: 0 }, outOfMemory = false, ended }: PartitionJob,
): PartitionResult {
  if (before.verdict !== 'unknown') return { ...before, states: before.states + result.states };
  const source = (op: number) => members[op] as number;
  const { key } = before;
  const base = {
    key,
    operations: before.operations,
    algorithm: result.algorithm,
    states: before.states + result.states,
  };
  switch (result.verdict) {
    case 'legal':
      return { ...base, verdict: 'legal', ...(result.order && { order: result.order.map(source) }) };
    case 'illegal':
      return {
        ...base,
        verdict: 'illegal',
        ...(result.violation && { violation: violationIn(model, operations, source, result.violation) }),
      };
    case 'unknown': {
      const prefix = [before, result].map(({ undecided }) => undecided?.linearizablePrefix ?? 0);
      const reason = outOfMemory ? 'memory' : ended ? (result.undecided?.reason ?? 'time') : 'time';
      return { ...base, verdict: 'unknown', undecided: { reason, linearizablePrefix: Math.max(...prefix) } };
    }
  }
}

function violationIn<State, Input, Output>(
  model: Model<State, Input, Output>,
  operations: readonly Operation<Input, Output>[],
  source: (op: number) => number,
  violation: Violation,
): Violation {
  const { failedAt, prefix, prefixOrder } = violation;
  const order = prefixOrder?.map(source);
  const returned = new Set(prefix?.map(source));
  let state = model.init;
  for (const op of order ?? []) {
    const { input, output } = operations[op] as Operation<Input, Output>;
    // Ignore the result of an operation that was still in flight at the failure: it was not known yet.
    state = model.step(state, input, returned.has(op) ? output : undefined) as State;
  }
  return {
    operations: violation.operations.map(source),
    minimal: violation.minimal,
    ...(violation.since !== undefined && { since: violation.since }),
    origins: violation.origins.map(source),
    ...(failedAt !== undefined && { failedAt: source(failedAt) }),
    ...(prefix && { prefix: prefix.map(source) }),
    ...(order && { prefixOrder: order, prefixState: state }),
  };
}

/** Marks an undecided partition as `settled`: a violation in another partition has already decided the history. */
function markSettled(partition: PartitionResult): PartitionResult {
  if (partition.undecided === undefined) return partition;
  return { ...partition, undecided: { ...partition.undecided, reason: 'settled' } };
}
