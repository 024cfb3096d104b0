/** Values are drawn log-uniformly from a range. */
export type Range = readonly [from: number, to: number];

/**
 * One nemesis of a scenario. Its times are in milliseconds. They suit a cluster that elects a leader in 500 ms, and are
 * scaled to the system's measured pace.
 */
export interface ScenarioStep extends RunPreferences {
  /** The name of the nemesis. */
  readonly name: string;
  /** The nemesis's options. A range is in milliseconds, except for the options `probability` and `nth`. */
  readonly options: Readonly<Record<string, string | Range>>;
  /** How long a fault lasts. */
  readonly lastsMs: Range;
  /** The mean gap before a fault. */
  readonly pausesMs: Range;
  /** The run lasts for this many faults of the step. Default: the time limit is drawn independently. */
  readonly rounds?: number;
  /**
   * In an episode, the step keeps its times, and repeats for about this long, but at least once. Default: its times are
   * shortened to fit a few elections.
   */
  readonly fillsMs?: number;
  /** If set, the times are not scaled. */
  readonly isUnscaled?: true;
  /** If set, an episode leaves the step out. The run of a server has other episodes to spend its time on. */
  readonly isSpare?: true;
}

/** Steps run side by side, unless their option `after` orders them. See {@link inOrder}. */
export type Steps = readonly ScenarioStep[];

/** What a step asks of the rest of its run. If several ask for one thing, the first gets it. */
export interface RunPreferences {
  /** An outage counts only once clients time out. So they do that soon, and the fault does not shrink with the system's timeouts. */
  readonly isWaitedOut?: true;
  /** The victim should fall behind by more entries than the others keep. The system then gets tiny limits. False: it should not. */
  readonly outrunsLog?: boolean;
  /**
   * The nodes may stay stuck after the heal until the next fault, so the run waits for a bare majority there. False: it must
   * not, because that takes a partition, which may change the leader.
   */
  readonly mayStick?: boolean;
  /** The traitors are chosen before a crash takes their places, so the run's first episode must have them too. */
  readonly hasTraitors?: true;
  /** Clients do as little as possible, so that parts of the system fall idle. */
  readonly isQuiet?: true;
  /** Clients do as much as the servers can take, if the workload allows it. */
  readonly isBusy?: true;
  /** Operations per second, if each term should have only a few. Clients then wait through several elections. */
  readonly sparse?: Range;
  /** The size of the cluster in which the faults do most harm. */
  readonly nodes?: number;
  /** System options under which the faults do most harm. Most runs use those that the system has. */
  readonly favours?: Readonly<Record<string, string>>;
  /** Options of the run that are not drawn. The system then keeps its defaults too. */
  readonly fixes?: Readonly<Partial<Record<'nodes' | 'timeLimitMs' | 'rate' | 'concurrency', number>>>;
}

/** The times of a step, and what it asks of its run. */
export type StepSettings = Partial<Omit<ScenarioStep, 'name' | 'options'>>;

/** A fault that outlasts an election, and begins soon. */
const USUAL_PACE = { lastsMs: [800, 1500], pausesMs: [20, 200] } as const;

/**
 * A step of the nemesis with this name, which may be your own. Each built-in nemesis has a function of its own name.
 *
 * @example step('partition', { shape: 'isolate-leader' }, { lastsMs: [1000, 3000] })
 */
export function step(name: string, options: ScenarioStep['options'] = {}, settings: StepSettings = {}): ScenarioStep {
  return { name, options, ...USUAL_PACE, ...settings };
}

function stepOf(name: string): (options?: ScenarioStep['options'], settings?: StepSettings) => ScenarioStep {
  return (options, settings) => step(name, options, settings);
}

export const byzantine = stepOf('byzantine');
export const clock = stepOf('clock');
export const disk = stepOf('disk');
export const kill = stepOf('kill');
export const maintenance = stepOf('maintenance');
export const membership = stepOf('membership');
export const packet = stepOf('packet');
export const partition = stepOf('partition');
export const pause = stepOf('pause');
export const power = stepOf('power');
export const stall = stepOf('stall');
export const transfer = stepOf('transfer');

/** The same step with further options. */
export function withNemesisOptions(given: ScenarioStep, options: ScenarioStep['options']): ScenarioStep {
  return { ...given, options: { ...given.options, ...options } };
}

/**
 * Plays each step once. The first begins when the cluster is calm. Each other begins when the fault before it has healed,
 * unless its option `after` names another event.
 *
 * @example inOrder([partition({ shape: 'isolate-leader', until: 'served' }), kill({ target: 'one' })])
 */
export function inOrder(steps: Steps): Steps {
  // Each step becomes an object of its own, because a run takes an object only once.
  return steps.map((each, index) =>
    withNemesisOptions(each, { after: index === 0 ? 'calm' : (each.options.after ?? 'heal') }),
  );
}

/** Plays ordered steps several times, each time with other times. The run is as short as the steps allow. */
export function repeated(times: number, steps: Steps): Steps {
  return withWeight(times, steps).flatMap((once) => once.map((each) => ({ ...each, rounds: 0 })));
}

/** Lists a variant of a scenario several times, so that it is drawn `weight` times as often as the others. */
export function withWeight(weight: number, steps: Steps): Steps[] {
  return Array.from({ length: weight }, () => steps);
}
