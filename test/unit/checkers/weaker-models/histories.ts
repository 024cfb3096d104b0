import type { Operation } from '../../../../src/checkers/linearizability-checker/index.js';
import type { Random } from '../../../../src/core/kernel/random.js';

export interface Shape {
  readonly operations: number;
  readonly processes: number;
  readonly keys: number;
  readonly crashes: number;
  /** Number of updates by which a replica may lag behind. With 0, histories are linearizable. */
  readonly lag: number;
  /** Share of histories in which two operations are swapped. */
  readonly swaps: number;
}

/** An operation on a key. Its result may depend on the newest state and on that of a replica. */
export interface Step<State, Input, Output> {
  readonly input: Input;
  readonly output?: Output;
  /** The new state, if the operation is an update. */
  readonly state?: State;
}

/**
 * Creates a small history of a store with lagging replicas. Updates take effect at once. Reads return a state that is
 * some updates old. Each process has one operation at a time. After a crash, the client continues as a new process.
 */
export function laggingHistory<State, Input, Output>(
  random: Random,
  shape: Shape,
  initial: State,
  step: (key: string, newest: State, replica: State) => Step<State, Input, Output>,
): Operation<Input, Output>[] {
  const states = Array.from({ length: shape.keys }, (): State[] => [initial]);
  const clients = Array.from({ length: shape.processes }, (_, process) => ({ process, free: random.int(0, 2) }));
  let processes = shape.processes;
  const operations: Operation<Input, Output>[] = [];
  for (let index = 0; index < shape.operations; index++) {
    // Usually the client that has waited longest comes next, so that time advances.
    const ordered = [...clients].sort((left, right) => left.free - right.free);
    const client = random.chance(0.7) ? (ordered[0] as (typeof clients)[0]) : random.pick(clients);
    const call = client.free;
    const returned = call + random.int(0, 3);
    const key = random.int(0, shape.keys - 1);
    const versions = states[key] as State[];
    const back = Math.min(versions.length - 1, random.int(0, shape.lag));
    const newest = versions.at(-1) as State;
    const { input, output, state } = step(`k${key}`, newest, versions.at(-1 - back) as State);
    const crashed = random.chance(shape.crashes);
    if (state !== undefined && (!crashed || random.chance(0.5))) versions.push(state);
    operations.push({
      input,
      call,
      process: client.process,
      ...(!crashed && { return: returned, ...(output !== undefined && { output }) }),
    });
    client.free = returned + random.int(0, 1);
    if (crashed) client.process = processes++;
  }
  return random.chance(shape.swaps) ? swapped(random, operations) : operations;
}

/** Swaps two completed operations, so that updates take effect in another order than that of their calls. */
function swapped<Input, Output>(
  random: Random,
  operations: readonly Operation<Input, Output>[],
): Operation<Input, Output>[] {
  const completed = operations.filter((operation) => operation.return !== undefined);
  if (completed.length < 2) return [...operations];
  const [left, right] = random.shuffle(completed) as [Operation<Input, Output>, Operation<Input, Output>];
  const content = new Map([
    [left, right],
    [right, left],
  ]);
  return operations.map((operation) => {
    const other = content.get(operation);
    if (other === undefined) return operation;
    const { output: _, ...slot } = operation;
    return { ...slot, input: other.input, ...(other.output !== undefined && { output: other.output }) };
  });
}
