import type { Effect, Input, Protocol } from '../../../src/core/contracts/protocol.js';
import type { Micros } from '../../../src/core/kernel/units.js';

const WORK_TIMER = 'work';

/**
 * A node that does one thing at a time: it handles each message and each request for a while before it takes the next one.
 * The simulator's own nodes handle everything at once.
 */
export class BusyNode<Message> implements Protocol<Message> {
  private readonly queue: Input<Message>[] = [];
  /** Index of the next item in the queue. */
  private head = 0;

  /** @param costUs how long the node works on an input */
  constructor(
    private readonly inner: Protocol<Message>,
    private readonly costUs: (input: Input<Message>) => Micros,
  ) {}

  start: Protocol<Message>['start'] = (recovered, nowUs) => this.inner.start(recovered, nowUs);

  status: Protocol<Message>['status'] = () => this.inner.status();

  step(input: Input<Message>, nowUs: Micros): Effect<Message>[] {
    if (input.kind === 'timer' && input.timer === WORK_TIMER) {
      const done = this.queue[this.head++] as Input<Message>;
      const effects = this.inner.step(done, nowUs);
      if (this.head === this.queue.length) {
        this.queue.length = 0;
        this.head = 0;
        return effects;
      }
      return [...effects, this.work()];
    }
    if (input.kind === 'timer' || input.kind === 'persisted') return this.inner.step(input, nowUs);
    this.queue.push(input);
    return this.queue.length === 1 ? [this.work()] : [];
  }

  private work(): Effect<Message> {
    return { kind: 'set-timer', timer: WORK_TIMER, afterUs: this.costUs(this.queue[this.head] as Input<Message>) };
  }
}
