import type { Operation } from '../../../src/checkers/linearizability-checker/index.js';
import type { Random } from '../../../src/core/kernel/random.js';
import { CallOrder } from './call-order.js';
import { CRASHED_DELAY_MEAN_US, latencyUs, type Shape, thinkUs } from './shape.js';
import { TimeQueue } from './time-queue.js';

/** An object whose operations run one after another. */
export interface SequentialObject<Input, Output> {
  /**
   * Chooses an operation that a client may invoke now. Equal inputs may be the same object.
   *
   * @param serial different for every operation of a history, from 1
   * @param update whether the operation must be one that can change the object
   */
  draw(random: Random, serial: number, update: boolean): Input;
  /** Runs the operation and returns its result. */
  apply(input: Input): Output;
}

/**
 * A discrete-event simulation of closed-loop clients. Each thinks (exponential distribution), calls, and waits for the
 * result (lognormal latency). The operation takes effect at a uniformly chosen moment between its call and its return.
 * Operations are chosen and run in the order of these moments, so the history is linearizable by construction.
 *
 * A crashed update is chosen at its call. Half of them take effect after an exponential delay, half never. The client
 * continues with a new process id, as in Jepsen.
 *
 * Yields operations in the order of calls and keeps only recent ones, so a history can be larger than memory.
 */
export function* simulate<Input, Output>(
  shape: Shape,
  random: Random,
  object: SequentialObject<Input, Output>,
): Generator<Operation<Input, Output>> {
  const { operations, clients, crashed = 0 } = shape;
  const calls = new Float64Array(clients);
  const returns = new Float64Array(clients);
  /** For each client: the number of its outstanding operation in the order of calls; −1 while it thinks. */
  const outstanding = new Int32Array(clients).fill(-1);
  const processes = Int32Array.from({ length: clients }, (_, client) => client);
  let nextProcess = clients;
  /** Clients, at the time of their next call or effect. A negative item is a crashed update that takes effect. */
  const events = new TimeQueue();
  const late: Input[] = [];
  const history = new CallOrder<Operation<Input, Output>>();
  let called = 0;

  const plan = (client: number, after: number) => {
    const call = after + thinkUs(shape, random);
    calls[client] = call;
    returns[client] = call + latencyUs(random);
    events.push(call, client);
  };
  for (let client = 0; client < clients; client++) plan(client, 0);

  while (events.size > 0) {
    const item = events.pop();
    if (item < 0) {
      object.apply(late[-item - 1] as Input);
      continue;
    }
    const call = calls[item] as number;
    const end = returns[item] as number;
    const process = processes[item] as number;
    const number = outstanding[item] as number;
    if (number >= 0) {
      const input = object.draw(random, number + 1, false);
      history.add(number, { input, output: object.apply(input), call, return: end, process });
      outstanding[item] = -1;
      plan(item, end);
    } else if (called < operations) {
      const index = called++;
      if (crashes(index, operations, crashed)) {
        const input = object.draw(random, index + 1, true);
        history.add(index, { input, call, process });
        if (random.chance(0.5)) {
          late.push(input);
          events.push(call + random.exponential(CRASHED_DELAY_MEAN_US), -late.length);
        }
        processes[item] = nextProcess++;
        plan(item, end);
      } else {
        outstanding[item] = index;
        events.push(call + random.float() * (end - call), item);
      }
    }
    for (let next = history.take(); next !== undefined; next = history.take()) yield next;
  }
}

/** Whether this operation is one of the `crashed` ones, which are spread evenly. */
function crashes(index: number, operations: number, crashed: number): boolean {
  return Math.floor((index * crashed) / operations) !== Math.floor(((index + 1) * crashed) / operations);
}
