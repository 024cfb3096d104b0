import type { Deadline, DeadlineCheck } from './budget/deadline.js';
import { MemoryBudget } from './budget/memory-budget.js';
import { OutOfBudget } from './budget/out-of-budget.js';
import { CompiledModel } from './compiled-model.js';
import { type Model, type MonitorResult, NEVER } from './model.js';
import type { PartitionHistory } from './partition-history.js';
import { type RegisterHistory, registerHistory } from './register/register-history.js';
import { findStaleRead } from './register/stale-read.js';
import { RegisterSweep } from './register/sweep/register-sweep.js';
import { uniqueWritesMonitor } from './register/unique-writes.js';
import { isLinearization } from './replay.js';
import { Search, type SearchOutcome } from './search.js';

export type Decision =
  | { readonly verdict: 'legal'; readonly order: readonly number[] }
  | {
      readonly verdict: 'illegal';
      readonly core?: readonly number[];
      /** Rank of the return that made the history illegal, if known. */
      readonly failedAt?: number;
      /** Everything that returned before the return with this rank is linearizable. */
      readonly reached?: number;
      /** A hint for the explanation: the history up to the return with this rank is very probably illegal. */
      readonly suspect?: number;
    };

/** An algorithm that can be paused and continued. */
interface Engine {
  readonly name: string;
  /** Multiplier for the number of configurations that this engine may visit in each round. */
  readonly share: number;
  /** Configurations visited so far. */
  readonly visited: number;
  /** Everything that returned before the return with this rank is linearizable. */
  readonly reached: number | undefined;
  run(configurations: number): SearchOutcome | undefined;
}

/**
 * The register sweep's {@link Engine.share} if no operation crashed. The sweep then needs only one pass, whereas the
 * search may backtrack for a long time.
 */
const SWEEP_SHARE = 4;
/** Number of configurations between two checks of the time limit. */
const SLICE = 250;

/**
 * Decides one partition: first with the model's monitor, then with the algorithms for registers if it is one, and
 * otherwise with the general search. It can be paused and continued, so that every partition gets its turn.
 */
export class PartitionDecider<State, Input, Output> {
  /** The algorithm that decided or is running. */
  algorithm = 'none';
  /** The search algorithms. They are created only after the monitors have failed to decide. */
  private engines: readonly Engine[] | undefined;
  /**
   * Set once the monitors have run without deciding. `register` is the partition as a register's history, if it is one.
   */
  private undecidedRegister: { readonly register: RegisterHistory | undefined } | undefined;
  private readonly finishedEngines = new Set<Engine>();
  private decision: Decision | undefined;
  /** Configurations visited by engines that were released. */
  private visited = 0;
  private furthestReturn = -1;
  /** Total number of configurations that each engine may visit, before multiplying by its {@link Engine.share}. */
  private allowed = 0;

  /**
   * Which limit was reached when {@link run} returns `undefined`. A search that ran out of memory cannot be continued.
   */
  exhausted: 'time' | 'memory' = 'time';

  constructor(
    private readonly model: Model<State, Input, Output>,
    readonly history: PartitionHistory<Input, Output>,
    private readonly memory = new MemoryBudget(),
  ) {}

  /** Number of configurations that the searches have visited. */
  get states(): number {
    return (this.engines ?? []).reduce((sum, engine) => sum + engine.visited, this.visited);
  }

  /** Operations that returned before the return with this rank are known to be linearizable. */
  get reached(): number {
    return Math.max(this.furthestReturn, ...(this.engines ?? []).map((engine) => engine.reached ?? -1));
  }

  /** Whether any algorithm is left that may decide. */
  get canContinue(): boolean {
    return this.engines === undefined || this.engines.some((engine) => !this.finishedEngines.has(engine));
  }

  /**
   * Continues until the partition is decided, each algorithm has visited `configurations` more, or a limit is reached.
   * Returns `undefined` in the latter two cases. With 0 configurations, only the monitors run.
   */
  run(configurations: number, deadline: Deadline): Decision | undefined {
    this.allow(configurations);
    return this.resume(Number.POSITIVE_INFINITY, deadline);
  }

  /** Allows each algorithm to visit this many more configurations. */
  allow(configurations: number): void {
    this.allowed += configurations;
  }

  /** Continues with the configurations that {@link allow} granted, but visits at most about this many. */
  resume(configurations: number, deadline: Deadline): Decision | undefined {
    if (this.decision) return this.decision;
    if (this.undecidedRegister === undefined && !this.withinBudget(() => this.askMonitors(deadline))) return undefined;
    if (this.decision || this.allowed === 0) return this.decision;
    if (this.engines === undefined && !this.withinBudget(() => this.prepare(deadline))) {
      this.memory.releaseAll();
      // Give up only if no other partition holds memory. Otherwise this one can retry once that memory is released.
      if (this.exhausted === 'memory' && this.memory.unused) this.releaseEngines();
      return undefined;
    }
    const end = this.states + configurations;
    for (const engine of this.engines ?? []) {
      if (this.decision) break;
      const most = end - this.states;
      if (!this.finishedEngines.has(engine) && !this.withinBudget(() => this.advance(engine, most, deadline)))
        this.finishedEngines.add(engine);
    }
    if (this.decision || !this.canContinue) this.releaseEngines();
    // After a round, sort the engines so that the one with the larger share runs first. Only in the first round does
    // the search lead, because it may find an order quickly.
    else if (this.paused) this.engines = this.engines?.toSorted((left, right) => right.share - left.share);
    return this.decision;
  }

  /** Whether all granted configurations were used. */
  get paused(): boolean {
    return (this.engines ?? []).every(
      (engine) => this.finishedEngines.has(engine) || engine.visited >= this.endOf(engine),
    );
  }

  private endOf(engine: Engine): number {
    return engine.share * this.allowed;
  }

  /** Releases the engines and their memory. */
  private releaseEngines(): void {
    this.visited = this.states;
    this.furthestReturn = this.reached;
    this.engines = [];
    this.memory.releaseAll();
  }

  private advance(engine: Engine, configurations: number, deadline: Deadline): void {
    const end = Math.min(this.endOf(engine), engine.visited + configurations);
    if (engine.visited < end) this.algorithm = engine.name;
    while (engine.visited < end && !deadline.passed()) {
      const outcome = engine.run(Math.min(SLICE, end - engine.visited));
      if (outcome === undefined) continue;
      this.decision = outcome.verdict === 'legal' ? this.confirmed(outcome.order, deadline.pulse) : outcome;
      return;
    }
  }

  /** Returns false if a limit was reached. */
  private withinBudget(attempt: () => void): boolean {
    try {
      attempt();
      return true;
    } catch (error) {
      if (!(error instanceof OutOfBudget)) throw error;
      this.exhausted = error.what;
      return false;
    }
  }

  private askMonitors({ pulse }: Deadline): void {
    const { model, history } = this;
    if (this.decided(model.monitor?.({ ...history, pulse }), pulse)) return;
    const register = registerHistory(history, model, pulse);
    if (register) {
      if (this.decided(uniqueWritesMonitor(register, pulse), pulse)) return;
      const stale = findStaleRead(register, pulse);
      if (stale) {
        this.algorithm = 'stale-read monitor';
        // Give a core only if the value was never written: the operation alone is then a contradiction. Otherwise the
        // core would need all writers of the value to prove that it was overwritten, and would be too large to read.
        const suspect = history.returnRank[stale.op] as number;
        this.decision = { verdict: 'illegal', suspect, ...(stale.witness === undefined && { core: [stale.op] }) };
        return;
      }
    }
    this.undecidedRegister = { register };
  }

  /** Chooses the algorithms that take turns. */
  private prepare({ pulse }: Deadline): void {
    const { model, history, memory } = this;
    const register = this.undecidedRegister?.register;
    const engines: Engine[] = [
      Object.assign(new Search(history, new CompiledModel(model, history, memory, pulse), memory, pulse), {
        name: 'search',
        share: 1,
      }),
    ];
    // For a register, add the sweep, whose running time is predictable. The search still runs, because with luck it is
    // faster.
    if (register)
      engines.push(
        Object.assign(new RegisterSweep(register, { memory }), {
          name: 'register sweep',
          share: hasCrashes(history) ? 1 : SWEEP_SHARE,
        }),
      );
    this.engines = engines;
  }

  private decided(result: MonitorResult | undefined, pulse: DeadlineCheck): boolean {
    if (result === undefined) return false;
    this.algorithm = result.algorithm;
    this.decision = result.verdict === 'legal' ? this.confirmed(result.order, pulse) : result;
    return true;
  }

  private confirmed(order: readonly number[], pulse: DeadlineCheck): Decision {
    if (!isLinearization(this.model, this.history, order, pulse)) {
      throw new Error(`${this.algorithm}: the linearization found for ${this.model.name} does not replay`);
    }
    return { verdict: 'legal', order };
  }
}

function hasCrashes({ returnRank }: PartitionHistory): boolean {
  return returnRank.includes(NEVER);
}

/** Number of configurations in the first round. Each further round has four times as many. */
export const FIRST_ROUND_BUDGET = 20_000;

/** Decides a history without pauses. Returns `undefined` if time runs out. */
export function decide<State, Input, Output>(
  model: Model<State, Input, Output>,
  history: PartitionHistory<Input, Output>,
  deadline: Deadline,
): Decision | undefined {
  const decider = new PartitionDecider(model, history);
  for (let budget = FIRST_ROUND_BUDGET; decider.canContinue && !deadline.passed(); budget *= 4) {
    const decision = decider.run(budget, deadline);
    if (decision) return decision;
  }
  return undefined;
}
