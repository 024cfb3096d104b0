import type { MutexInput, MutexOutput, Operation } from '../../../src/checkers/linearizability-checker/index.js';
import type { Random } from '../../../src/core/kernel/random.js';
import { CallOrder } from './call-order.js';
import { latencyUs, type Shape, thinkUs } from './shape.js';
import { precedes, type Subject } from './subject.js';
import { TimeQueue } from './time-queue.js';

/**
 * One mutex, for which all clients compete. A client acquires it, waiting its turn, thinks for a moment, releases it
 * and thinks again. A client that holds the mutex or waits for it at the end still releases it. So a history may be
 * longer than requested, by one operation for each client. There are no crashes.
 */
export const mutexes: Subject<MutexInput, MutexOutput> = {
  name: 'mutex',
  simulate: waitInTurn,
  spoilt(window, index, fault) {
    // The faulty acquire lies completely within the time during which another client surely holds the mutex.
    const acquired = window[index] as Operation<MutexInput, MutexOutput>;
    if (fault !== 'dead' || acquired.input.f !== 'acquire') return undefined;
    for (let other = index - 1; other >= Math.max(0, index - NEAR); other--) {
      const held = window[other] as Operation<MutexInput, MutexOutput>;
      if (held.input.f !== 'acquire' || held.return === undefined) continue;
      const released = window.find((operation) => operation.process === held.process && precedes(held, operation));
      if (released === undefined || released.call <= acquired.call + 1) continue;
      if (released.call > (acquired.return ?? 0)) continue;
      return { ...acquired, return: released.call - 1 };
    }
    return undefined;
  },
};

/** How many earlier operations are searched for the previous holder. */
const NEAR = 200;

const ACQUIRE: MutexInput = { f: 'acquire' };
const RELEASE: MutexInput = { f: 'release' };

/**
 * A client's next step. The calls are in the history; `ask` and `free` are the moments at which they reach the mutex.
 */
type Step = 'call acquire' | 'ask' | 'call release' | 'free';

function* waitInTurn(shape: Shape, random: Random): Generator<Operation<MutexInput, MutexOutput>> {
  const steps = Array.from({ length: shape.clients }, (): Step => 'call acquire');
  const calls = new Float64Array(shape.clients);
  const returns = new Float64Array(shape.clients);
  const numbers = new Int32Array(shape.clients);
  const waiting: number[] = [];
  let held = false;
  let called = 0;
  const events = new TimeQueue();
  const history = new CallOrder<Operation<MutexInput, MutexOutput>>();

  const call = (client: number, time: number, next: Step) => {
    const latency = latencyUs(random);
    calls[client] = time;
    returns[client] = time + latency;
    numbers[client] = called++;
    steps[client] = next;
    events.push(time + random.float() * latency, client);
  };
  const complete = (process: number, input: MutexInput, end: number, next: Step) => {
    const number = numbers[process] as number;
    history.add(number, { input, output: null, call: calls[process] as number, return: end, process });
    steps[process] = next;
    events.push(end + thinkUs(shape, random), process);
  };
  for (let client = 0; client < shape.clients; client++) events.push(thinkUs(shape, random), client);

  while (events.size > 0) {
    const time = events.nextTime;
    const client = events.pop();
    switch (steps[client]) {
      case 'call acquire':
        if (called < shape.operations) call(client, time, 'ask');
        break;
      case 'call release':
        call(client, time, 'free');
        break;
      case 'ask':
        if (held) waiting.push(client);
        else complete(client, ACQUIRE, returns[client] as number, 'call release');
        held = true;
        break;
      case 'free': {
        complete(client, RELEASE, returns[client] as number, 'call acquire');
        const next = waiting.shift();
        held = next !== undefined;
        // A client that waited gets its answer a full latency after the mutex became free.
        if (next !== undefined) complete(next, ACQUIRE, Math.ceil(time) + latencyUs(random), 'call release');
        break;
      }
    }
    for (let next = history.take(); next !== undefined; next = history.take()) yield next;
  }
}
