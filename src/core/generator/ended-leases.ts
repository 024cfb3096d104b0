import { z } from 'zod';
import type { WorkloadPart } from '../contracts/workload.js';
import type { Operation, Outcome } from '../history/events.js';
import type { Random } from '../kernel/random.js';
import { mix } from './mix.js';

/** For the `ifOffered` of a workload whose option `ended` is the share of these operations. */
export const ENDED_LEASES: WorkloadPart = {
  offer: 'ended-leases',
  options: { ended: '0.25' },
  tests: 'whether a lease or lock still works after it was given up',
  isUsedBy: ({ f, value }) => f === 'renew' && !Object(value).ttlMs,
};

/** How many of the leases that were given up stay in use. */
const REMEMBERED = 8;

const grantedSchema = z.object({ lease: z.string() });

/** The fields by which an operation names a lease. */
type Lease = Pick<Operation, 'key' | 'value'>;

/** Takes leases, soon gives them up, and then renews them and gives them up again, as a careless application does. */
export class EndedLeases {
  private readonly held: Lease[] = [];
  private readonly ended: Lease[] = [];
  private readonly own = new WeakSet<Operation>();

  /**
   * @param take makes an operation that asks for a lease
   * @param giveUp the `f` that ends a lease
   */
  constructor(
    private readonly random: Random,
    private readonly take: () => Operation,
    private readonly giveUp: string,
  ) {}

  /** Returns an operation in this share of the calls. */
  next(share: number): Operation | undefined {
    const { random, held, ended, giveUp } = this;
    if (!random.chance(share)) return undefined;
    const ifEnded = Math.min(1, ended.length);
    const operation = mix<Operation>(random, [
      [3, this.take],
      [3 * held.length, () => ({ f: giveUp, ...this.endOldest() })],
      // The end of the latest lease may still be under way, or unknown to a node that lags.
      [2 * ifEnded, () => ({ f: 'renew', ...ended.at(-1) })],
      [2 * ifEnded, () => ({ f: random.pick(['renew', giveUp]), ...random.pick(ended) })],
    ]);
    this.own.add(operation);
    return operation;
  }

  /** Returns whether the operation came from {@link next}. */
  learn(operation: Operation, outcome: Outcome): boolean {
    if (!this.own.has(operation)) return false;
    const { ttlMs, ...names } = Object(operation.value);
    if (ttlMs !== undefined && outcome.type === 'ok')
      this.held.push({ key: operation.key ?? '', value: { ...names, ...grantedSchema.parse(outcome.value) } });
    return true;
  }

  private endOldest(): Lease {
    const lease = this.held.shift() as Lease;
    if (this.ended.push(lease) > REMEMBERED) this.ended.shift();
    return lease;
  }
}
