import type { Addressed, Specification } from '../specification.js';
import type { CompiledStep, RuleViolation } from './compiled-specification.js';
import { type Counterexample, initialStep, type PathStep, pathStep } from './counterexample.js';
import { Coverage, type Findings, verdictOfSearch } from './findings.js';
import { type Choice, type Move, TransitionSystem } from './transition-system.js';
import { VisitedStates } from './visited-states.js';

export interface SimulateOptions {
  readonly walks: number;
  /** Maximum number of steps of a walk. */
  readonly steps: number;
  /** Random number generator, uniform in [0, 1). */
  readonly random: () => number;
}

export interface SimulateProgress {
  readonly walks: number;
  readonly distinct: number;
  readonly generated: number;
}

/**
 * Result of random walks. `valid` means that no walk reached a violation; there may still be one. A counterexample may
 * not be the shortest.
 */
export interface Simulation extends Findings {
  readonly walks: number;
}

const FIRST_CAPACITY = 1 << 16;
/** Each walk gives each action one of this many weights: 1, 1/2, 1/4 and so on. */
const WEIGHTS = 6;
/** Average number of steps between two changes of the partition. */
const PARTITION_STEPS = 8;

/** Takes random walks through the states of a specification. `next(true)` ends the simulation. */
export function* simulateInWalks<Node, Message extends Addressed, Shared>(
  specification: Specification<Node, Message, Shared>,
  options: SimulateOptions,
): Generator<SimulateProgress, Simulation, boolean> {
  const walker = new Walker(specification, options);
  let walks = 0;
  let violated = false;
  let stopped = false;
  while (walks < options.walks && !violated && !stopped) {
    violated = walker.walk();
    walks++;
    stopped = yield { walks, distinct: walker.distinct, generated: walker.generated };
  }
  const violation = violated && walker.counterexample();
  const { distinct, generated, depth } = walker;
  return {
    ...verdictOfSearch(violated, walks >= options.walks, distinct),
    walks,
    distinct,
    generated,
    depth,
    coverage: walker.coverage.byAction(),
    ...(violation && { violation }),
  };
}

/** Runs {@link simulateInWalks} to its end. */
export function simulate<Node, Message extends Addressed, Shared>(
  specification: Specification<Node, Message, Shared>,
  options: SimulateOptions,
): Simulation {
  const walks = simulateInWalks(specification, options);
  let walk = walks.next(false);
  while (!walk.done) walk = walks.next(false);
  return walk.value;
}

/** Identifies a step independently of the state in which it is taken. */
interface StepKey {
  readonly node: number;
  readonly step: CompiledStep;
  /** Number of the handled message. Negative if there is none. */
  readonly message: number;
}

class Walker<Node, Message extends Addressed, Shared> {
  distinct = 0;
  generated = 0;
  depth = 0;
  readonly coverage: Coverage;
  private readonly system: TransitionSystem<Node, Message, Shared>;
  private visited = VisitedStates.for(FIRST_CAPACITY, allocate);
  /** Steps of the latest walk. */
  private taken: StepKey[] = [];
  private readonly choices: Choice[] = [];
  /** Weight of each action or handler in the latest walk, by its index. */
  private weights: number[];
  /** For each node, whether it currently takes steps and its messages are delivered. */
  private connected: boolean[] = [];

  constructor(
    specification: Specification<Node, Message, Shared>,
    private readonly options: SimulateOptions,
  ) {
    this.system = new TransitionSystem(specification, false);
    this.coverage = new Coverage(this.system.compiled.rules);
    this.weights = this.system.compiled.rules.map(() => 1);
  }

  /** Takes one walk. Returns whether it reached a violation. */
  walk(): boolean {
    const { system } = this;
    this.taken = [];
    this.weights = this.weights.map(() => 2 ** -Math.floor(this.options.random() * WEIGHTS));
    let state = system.initial();
    this.generated++;
    this.connected = system.specification.initial.nodes.map(() => true);
    this.markVisited(state);
    if (system.violation(state, 0)) return true;
    while (this.taken.length < this.options.steps) {
      const choice = this.choose(state) ?? this.chooseUnpartitioned(state);
      if (choice === undefined) break;
      const { rule } = choice.step;
      this.taken.push(this.keyOf(state, choice));
      state = system.after(system.moveOf(state, choice));
      this.generated++;
      this.coverage.step(rule);
      if (choice.step.violation) return true;
      if (!this.markVisited(state)) continue;
      this.coverage.newState(rule);
      if (system.violation(state, 0)) return true;
    }
    this.depth = Math.max(this.depth, this.taken.length + 1);
    return false;
  }

  /**
   * Chooses an action first, and then one of its steps: otherwise an action with many possible steps would be chosen
   * nearly always. Each walk prefers some actions (swarm testing), because rare states need many steps of one action
   * and few of another.
   */
  private choose(state: Int32Array): Choice | undefined {
    const { choices, options, weights, system } = this;
    if (options.random() * PARTITION_STEPS < 1) this.partition();
    choices.length = 0;
    const rules: number[] = [];
    system.eachStep(state, 0, state.length, ({ node, messageIndex, step }) => {
      if (!this.connected[node] || (messageIndex >= 0 && !this.connected[system.messageAt(state, messageIndex).from]))
        return;
      choices.push({ node, messageIndex, step });
      if (!rules.includes(step.rule)) rules.push(step.rule);
    });
    let left = options.random() * rules.reduce((sum, rule) => sum + (weights[rule] as number), 0);
    const rule = rules.find((each) => {
      left -= weights[each] as number;
      return left < 0;
    });
    const candidates = choices.filter(({ step }) => step.rule === rule);
    return candidates[Math.floor(options.random() * candidates.length)];
  }

  private chooseUnpartitioned(state: Int32Array): Choice | undefined {
    this.connected = this.connected.map(() => true);
    return this.choose(state);
  }

  /**
   * Disconnects some nodes, or reconnects all. A disconnected node misses messages, so its log diverges from the
   * others.
   */
  private partition(): void {
    const { random } = this.options;
    const whole = random() < 1 / 3;
    this.connected = this.system.specification.initial.nodes.map(() => whole || random() < 2 / 3);
  }

  private keyOf(state: Int32Array, { node, messageIndex, step }: Choice | Move): StepKey {
    const message = messageIndex < 0 ? -1 : this.system.messageNumber(state, messageIndex);
    return { node, step, message };
  }

  /** Marks a state as visited. Returns whether it is new. */
  private markVisited(state: Int32Array): boolean {
    const { high, low } = this.system.fingerprint(state);
    if (this.distinct >= this.visited.capacity) this.visited = this.visited.larger(allocate);
    if (!this.visited.add(high, low, 0, 0)) return false;
    this.distinct++;
    return true;
  }

  /** Shrinks the latest walk to a counterexample, by removing the steps that the violation does not need. */
  counterexample(): Counterexample {
    let best = this.replay(this.taken);
    if (best === undefined) throw new Error('a walk cannot be replayed');
    const { rule } = best.violation;
    for (let left = -1; left !== best.taken.length; ) {
      left = best.taken.length;
      // Go backwards: once a step is removed, the earlier steps that only set it up can be removed too.
      for (let index = best.taken.length - 1; index >= 0; index--) {
        const shorter = this.replay(best.taken.toSpliced(index, 1));
        if (shorter?.violation.rule === rule && shorter.taken.length < best.taken.length) best = shorter;
      }
    }
    this.depth = Math.max(this.depth, best.path.length);
    return { ...best.violation, path: best.path };
  }

  /** Replays the given steps, skipping disabled ones, until a violation occurs. Undefined if none does. */
  private replay(keys: readonly StepKey[]): Replayed | undefined {
    const { system } = this;
    let state = system.initial();
    let violation = system.violation(state, 0);
    const taken: StepKey[] = [];
    const path: PathStep[] = [initialStep(system, state)];
    for (const key of keys) {
      if (violation !== undefined) break;
      let chosen: Choice | undefined;
      system.eachStep(state, 0, state.length, (move) => {
        // If several choices have the same label, or none, prefer the one with the same result as the original step.
        if (same(this.keyOf(state, move), key) && (chosen === undefined || sameResult(move.step, key.step)))
          chosen = { node: move.node, messageIndex: move.messageIndex, step: move.step };
      });
      if (chosen === undefined) continue;
      const after = system.after(system.moveOf(state, chosen));
      taken.push({ ...key, step: chosen.step });
      path.push(pathStep(system, state, chosen, after));
      violation = chosen.step.violation ?? system.violation(after, 0);
      state = after;
    }
    return violation && { violation, taken, path };
  }
}

interface Replayed {
  readonly violation: RuleViolation;
  readonly taken: readonly StepKey[];
  readonly path: readonly PathStep[];
}

function same(left: StepKey, right: StepKey): boolean {
  return (
    left.step.rule === right.step.rule &&
    left.node === right.node &&
    left.step.choice === right.step.choice &&
    left.message === right.message
  );
}

function sameResult(left: CompiledStep, right: CompiledStep): boolean {
  const result = ({ node, shared, sends, copies }: CompiledStep): string => `${node} ${shared} ${sends} ${copies}`;
  return result(left) === result(right);
}

function allocate(bytes: number): ArrayBuffer {
  return new ArrayBuffer(bytes);
}
