import { parentPort, workerData } from 'node:worker_threads';
import { messageOf } from '../../core/kernel/errors.js';
import { getOrAdd } from '../../core/kernel/maps.js';
import { tryOrUndefined } from '../../core/kernel/thrown.js';
import { MemoryBudget } from '../linearizability-checker/budget/memory-budget.js';
import type { PartitionResult } from '../linearizability-checker/index.js';
import { ResumableCheck } from '../linearizability-checker/resumable-check.js';
import { operationsIn } from './columns.js';
import { monotonicMs, type WorkerReply, type WorkerRequest, type WorkerSettings } from './messages.js';
import { type AnyModel, modelFrom } from './model-source.js';
import { watchNodeMemory } from './node-memory.js';

const { source, memoryBytes, explain } = workerData as WorkerSettings;
watchNodeMemory();
const memory = new MemoryBudget(memoryBytes);
/** Partitions that this worker has begun but not decided. */
const tasks = new Map<number, ResumableCheck<unknown, unknown, unknown>>();
let model: AnyModel | undefined;
let busy = Promise.resolve();

parentPort?.on('message', (request: WorkerRequest) => {
  busy = busy.then(() => (request.kind === 'check' ? handle(request) : forget(request.partition)));
});

async function handle(request: WorkerRequest & { readonly kind: 'check' }): Promise<void> {
  try {
    model ??= withoutPartitions(await modelFrom(source));
    continueCheck(model, request);
  } catch (error) {
    answer({ kind: 'failed', error: sendable(error) });
  }
}

function continueCheck(
  of: AnyModel,
  { partition, columns, configurations, endMs }: WorkerRequest & { readonly kind: 'check' },
): void {
  const checking = getOrAdd(tasks, partition, () => {
    const operations = columns ? operationsIn(columns) : [];
    return new ResumableCheck(of, operations, { timeoutMs: Math.max(0, endMs - monotonicMs()) }, memory);
  });
  checking.round(configurations);
  const result = resultOf(checking, 0);
  if (checking.open.length > 0 && !checking.overdue) {
    answer({ kind: 'paused', result });
    return;
  }
  if (result.verdict === 'illegal' && explain) answer({ kind: 'violated', result });
  answer({ kind: 'done', result: result.verdict === 'illegal' && explain ? resultOf(checking, 1) : result });
  forget(partition);
}

function forget(partition: number): void {
  tasks.get(partition)?.forget(0);
  tasks.delete(partition);
}

/** Removes the model's `partition`, because the main thread has already split the history. */
function withoutPartitions(made: AnyModel): AnyModel {
  return Object.create(made, { partition: { value: undefined } }) as AnyModel;
}

/**
 * The result without `prefixState`, which may have any type and so may not be serializable. The main thread recomputes
 * it.
 */
function resultOf(checking: ResumableCheck<unknown, unknown, unknown>, explanations: number): PartitionResult {
  const result = checking.result(explanations).partitions[0] as PartitionResult;
  if (result.violation === undefined) return result;
  const { prefixState: _, ...violation } = result.violation;
  return { ...result, violation };
}

function answer(message: WorkerReply): void {
  parentPort?.postMessage(message);
}

/** Makes an error safe to post: a user's error may have properties that cannot be cloned. */
function sendable(error: unknown): unknown {
  return tryOrUndefined(() => structuredClone(error)) ?? new Error(messageOf(error));
}
