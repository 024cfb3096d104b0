import type { Model } from '../model.js';
import { queueMonitor } from '../monitors/fifo-queue.js';
import { hashScalar } from './hash-scalar.js';
import type { QueueInput, QueueOutput, Scalar } from './operations.js';

/** One first-in-first-out queue for each key, empty at first. A dequeue from an empty queue changes nothing. */
export function fifoQueue(): Model<Queue, QueueInput, QueueOutput> {
  return {
    name: 'fifo-queue',
    init: EMPTY,
    step(state, input, output) {
      if (input.f === 'enqueue') return enqueue(state, input.value);
      if (output === null) return state.front === undefined ? state : undefined;
      if (state.front === undefined) return output === undefined ? state : undefined;
      return output === undefined || output === state.front.value ? dequeue(state, state.front) : undefined;
    },
    hash: (state) => state.hash,
    equals: equalQueues,
    partition: (input) => input.key ?? '',
    readOnly: (input, output) => input.f === 'dequeue' && output === null,
    describe: describeQueue,
    describeState: (state) => JSON.stringify(valuesOf(state)),
    monitor: queueMonitor,
    answersKept: true,
  };
}

export function describeQueue(input: QueueInput, output: QueueOutput | undefined): string {
  if (input.f === 'enqueue') return `enqueue(${JSON.stringify(input.value)})`;
  return `dequeue() = ${output === null ? 'empty' : (JSON.stringify(output) ?? '?')}`;
}

interface Link {
  readonly value: Scalar;
  readonly next: Link | undefined;
}

/**
 * An immutable queue. Two linked lists give quick access to both ends. The hash is updated incrementally on each
 * enqueue and dequeue.
 */
interface Queue {
  readonly size: number;
  /** Oldest first. `undefined` only if the queue is empty. */
  readonly front: Link | undefined;
  /** Values enqueued after those in `front`, newest first. */
  readonly back: Link | undefined;
  /** A polynomial in {@link BASE}, modulo 2³². Its highest coefficient belongs to the oldest value. */
  readonly hash: number;
  /** BASE to the power of the size. */
  readonly power: number;
}

const BASE = 0x2c1b_3c6d;
/** BASE · INVERSE = 1 modulo 2³². */
const INVERSE = 0x64ea_2d65;
const EMPTY: Queue = { size: 0, front: undefined, back: undefined, hash: 0, power: 1 };

function enqueue(queue: Queue, value: Scalar): Queue {
  const { size, front, back } = queue;
  return {
    size: size + 1,
    front: front ?? { value, next: undefined },
    back: front === undefined ? undefined : { value, next: back },
    hash: (Math.imul(queue.hash, BASE) + hashScalar(value)) | 0,
    power: Math.imul(queue.power, BASE),
  };
}

function dequeue(queue: Queue, oldest: Link): Queue {
  const power = Math.imul(queue.power, INVERSE);
  let front = oldest.next;
  let { back } = queue;
  if (front === undefined) {
    for (; back !== undefined; back = back.next) front = { value: back.value, next: front };
  }
  return {
    size: queue.size - 1,
    front,
    back,
    hash: (queue.hash - Math.imul(hashScalar(oldest.value), power)) | 0,
    power,
  };
}

function equalQueues(left: Queue, right: Queue): boolean {
  if (left.size !== right.size) return false;
  let [one, other] = [left.front, right.front];
  while (one !== other && one !== undefined && other !== undefined) {
    if (one.value !== other.value) return false;
    one = one.next;
    other = other.next;
  }
  if (one !== other) {
    // The two queues are split into front and back at different positions, so compare their full lists of values.
    const values = valuesOf(right);
    return valuesOf(left).every((value, index) => value === values[index]);
  }
  [one, other] = [left.back, right.back];
  while (one !== other && one !== undefined && other !== undefined) {
    if (one.value !== other.value) return false;
    one = one.next;
    other = other.next;
  }
  return one === other;
}

/** The values in the queue, oldest first. */
function valuesOf({ front, back }: Queue): Scalar[] {
  const values: Scalar[] = [];
  for (let link = front; link !== undefined; link = link.next) values.push(link.value);
  const newest: Scalar[] = [];
  for (let link = back; link !== undefined; link = link.next) newest.push(link.value);
  return [...values, ...newest.reverse()];
}
