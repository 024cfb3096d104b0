import { DEADLINE_CHECK_MASK } from '../budget/deadline.js';
import { eventsInOrder } from '../events-in-order.js';
import type { MonitoredHistory, MonitorResult } from '../model.js';
import type { QueueInput, Scalar } from '../models/operations.js';

const ALGORITHM = 'unordered-queue monitor';

/**
 * Decides every history of an unordered queue in linear time. An enqueue can always take effect at its call, and a
 * dequeue at its return. So the history is linearizable exactly if at no time more dequeues have returned a value than
 * enqueues of it were called.
 */
export function unorderedQueueMonitor(history: MonitoredHistory<QueueInput, Scalar>): MonitorResult {
  const { inputs, outputs } = history;
  const inside = new Map<Scalar, number>();
  const order: number[] = [];
  const events = eventsInOrder(history, history.pulse);
  for (let index = 0; index < events.length; index++) {
    if ((index & DEADLINE_CHECK_MASK) === 0) history.pulse();
    const event = events[index] as number;
    const op = event >> 1;
    const returns = (event & 1) === 1;
    const input = inputs[op] as QueueInput;
    if (returns !== (input.f === 'dequeue')) continue;
    order.push(op);
    const value = input.f === 'enqueue' ? input.value : (outputs[op] ?? null);
    if (returns && value === null) continue;
    const held = (inside.get(value) ?? 0) + (returns ? -1 : 1);
    if (held < 0) {
      const takes = (other: number) => inputs[other]?.f === 'dequeue' && outputs[other] === value;
      const failedAt = history.returnRank[op] as number;
      return { verdict: 'illegal', algorithm: ALGORITHM, core: order.filter(takes), failedAt };
    }
    inside.set(value, held);
  }
  return { verdict: 'legal', algorithm: ALGORITHM, order };
}
