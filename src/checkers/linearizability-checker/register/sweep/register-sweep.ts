import { MemoryBudget } from '../../budget/memory-budget.js';
import type { SearchOutcome } from '../../search.js';
import type { RegisterHistory } from '../register-history.js';
import { type CrashedUpdateGroup, groupCrashedUpdates } from './crashed-kind.js';
import { type PassOutcome, SweepPass } from './sweep-pass.js';

/** The initial price of a use of a crashed update. Prices rise in smaller steps. */
const USE_PRICE = 4;
/**
 * For each pass with prices: how much more than the cheapest configuration a kept one may cost, in units of {@link
 * USE_PRICE}.
 */
const SLACKS = [0, 0, 1, 1, 2, 2, 4, 4];

/**
 * Decides any history of a register, and works best with few values. It sweeps over the returns and keeps every
 * configuration that may matter (Lowe's just-in-time linearization, 2017, for registers).
 *
 * A configuration is the current value and, for each running operation, whether it is *satisfied*: whether it could
 * have taken effect at some moment since its call. A read is satisfied if the register held its value. A write is
 * satisfied if the register held its value, or if another write took effect, because it can come right before that one
 * without being read. A failed compare-and-set is satisfied if the register held another value. So all reads of a value
 * behave alike, and only changes of the register cause branches. A change is a compare-and-set, or a running write that
 * takes effect visibly, which it can do once (it is then *used*).
 *
 * The register changes only when necessary: just before the return of an operation that is not satisfied. Of two
 * configurations with the same value, the one that satisfied more and used less dominates the other, which is dropped.
 *
 * Operations that never returned change the register when needed. At first, each {@link CrashedUpdateGroup} is available
 * without limit, so `illegal` is final. If a linearization uses a kind more often than it was called, such uses get a
 * price. A few passes that keep only cheap configurations usually find a linearization with few uses, and prices rise
 * if there are still too many. If this fails, the uses of overused kinds are counted, one kind after another. That is
 * exact, but with many kinds it may take very long.
 */
export class RegisterSweep {
  /** Number of configurations created so far. */
  visited = 0;
  private readonly steps: Generator<undefined, SearchOutcome>;
  private readonly crashed: readonly CrashedUpdateGroup[];
  private outcome: SearchOutcome | undefined;
  private pass: SweepPass | undefined;

  constructor(
    private readonly history: RegisterHistory,
    private readonly options: RegisterSweepOptions = {},
  ) {
    this.crashed = groupCrashedUpdates(history);
    this.steps = this.decide();
  }

  /**
   * Everything that returned before the return with this rank is linearizable. `undefined` if this is unknown because
   * uses of crashed operations are not counted yet.
   */
  get reached(): number | undefined {
    return this.pass?.reached;
  }

  /** Visits about this many more configurations. Returns `undefined` if the history is still undecided. */
  run(configurations: number): SearchOutcome | undefined {
    const end = this.visited + configurations;
    while (this.outcome === undefined && this.visited < end) {
      const step = this.steps.next();
      if (step.done) this.outcome = step.value;
    }
    return this.outcome;
  }

  private *decide(): Generator<undefined, SearchOutcome> {
    const counted: CrashedUpdateGroup[] = [];
    let outcome = yield* this.sweep(counted);
    if (outcome.verdict === 'overused') {
      const priced = yield* this.sweepWithPrices();
      if (priced) return priced;
    }
    while (outcome.verdict === 'overused') {
      for (const [kind, ranks] of outcome.uses) {
        if (!counted.includes(kind) && !ranks.every((rank, use) => kind.allows(use, rank))) counted.push(kind);
      }
      outcome = yield* this.sweep(counted);
    }
    return outcome;
  }

  private *sweepWithPrices(): Generator<undefined, SearchOutcome | undefined> {
    for (const kind of this.crashed) kind.setPrice(USE_PRICE);
    for (const slack of SLACKS) {
      const outcome = yield* this.sweep([], slack * USE_PRICE);
      if (outcome.verdict === 'legal') return outcome;
      if (outcome.verdict === 'overused') for (const [kind, ranks] of outcome.uses) kind.raisePrices(ranks);
    }
    for (const kind of this.crashed) kind.setPrice(0);
    return undefined;
  }

  private *sweep(
    counted: readonly CrashedUpdateGroup[],
    slack = Number.POSITIVE_INFINITY,
  ): Generator<undefined, PassOutcome> {
    const { memory = new MemoryBudget(), since } = this.options;
    const pass = new SweepPass(this.history, {
      memory,
      since,
      crashed: this.crashed,
      counted,
      slack,
      visit: () => this.visited++,
    });
    this.pass = pass;
    const outcome = yield* pass.run();
    pass.release();
    return outcome;
  }
}

export interface RegisterSweepOptions {
  readonly memory?: MemoryBudget;
  /**
   * If set, the register may hold any value at this rank, instead of starting with 0. Operations called before it may
   * have taken effect before it. A legal outcome then has no order.
   */
  readonly since?: number;
}
