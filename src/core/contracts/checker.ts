import type { FaultEvent, RunEvent } from '../history/events.js';
import type { NodeId } from '../kernel/ids.js';
import type { Micros } from '../kernel/units.js';
import type { Reached } from './coverage.js';

/** `unknown` means that the evidence does not suffice for either of the others. */
export type Verdict = 'valid' | 'invalid' | 'unknown';

/**
 * Why a valid check gets no tick. `not-judged`: the run had nothing that the checker could judge, or not what its name
 * says. `warning`: the checker saw something suspicious that proves no violation.
 */
export type Caveat = 'not-judged' | 'warning';

/**
 * Why a check is unknown. `thin-evidence`: the run tested too little. `undecided`: the checker could not decide. `node-not-back`: a node
 * was not in service after its fault was healed. `probe-failed`: nothing confirmed a fault or its end. `harness`: Assay or a plugin failed.
 * `overloaded`: the nodes were slow while the machine was. `not-deterministic`: the seed gave other events a second time.
 * `spun`: a guest did not wait any more, which the simulator cannot tell from an endless loop.
 * `cut-off`: the run was ended at a limit on its cost.
 */
export const DOUBT_REASONS = [
  'thin-evidence',
  'undecided',
  'node-not-back',
  'probe-failed',
  'harness',
  'overloaded',
  'not-deterministic',
  'spun',
  'cut-off',
] as const;
export type DoubtReason = (typeof DOUBT_REASONS)[number];

/** The result of one checker for one run. */
export interface CheckResult {
  /** The checker's name: `linearizability`, `raft-safety`, `availability`, … */
  readonly checker: string;
  readonly verdict: Verdict;
  /** Only with the verdict `valid`. It changes the check's mark, and neither the run's verdict nor the exit code. */
  readonly caveat?: Caveat;
  /** With the caveat `warning`: the first suspicious step, at its time since the run's start. A hunt in the simulator goes on from there. */
  readonly suspect?: { readonly timeUs: Micros; readonly node?: NodeId };
  /** Only with the verdict `unknown`. Default: `undecided`. A campaign may repeat a run whose evidence is thin. */
  readonly reason?: DoubtReason;
  /** One sentence, shown in the run's summary: "Not linearizable: process 3 read k2 = 10, but …". */
  readonly summary: string;
  /** Violations, worst first. Empty unless the verdict is `invalid`. */
  readonly anomalies: readonly Anomaly[];
  /** Figures for the report by name: `{ operations: 1650, keys: 5, algorithm: 'search' }`. */
  readonly facts: Readonly<Record<string, number | string>>;
  /** How often the run reached each class of behaviour, including those with 0 times, in the order of the report. */
  readonly coverage?: readonly Reached[];
}

/** One violation, with its evidence. */
export interface Anomaly {
  /** A short name that stays the same between versions: `stale-read`, `ElectionSafety`, `not-recovered`. */
  readonly kind: string;
  /** The kind of step at which it showed: `Append`, `Send RequestVote`; or the function that crashed. It tells apart bugs that break the same rule. */
  readonly place?: string;
  /** What is wrong, without a full stop: "process 3 read k2 = 41, but k2 had held 42 since 1.004 s". */
  readonly title: string;
  /** The events that prove the violation, one sentence each, in the order in which to read them. */
  readonly story: readonly string[];
  /** A shorter story for the terminal. Absent if `story` is short enough. */
  readonly brief?: readonly string[];
  /** Operations that prove the violation. The report marks them in its timeline. */
  readonly operations: readonly OperationRef[];
  /** Index in {@link operations} of the one whose answer is wrong. Default: the last. */
  readonly violating?: number;
  /** Added by the run, as sentences: which nodes answered its operations, and which faults were in force. */
  readonly circumstances?: { readonly answers?: string | undefined; readonly faults?: string | undefined };
  /** Nodes that are involved. */
  readonly nodes?: readonly NodeId[];
  /** Clients that are involved, by their full names in the trace. The story may shorten a name that has a public key. */
  readonly clients?: readonly string[];
  /** Time at which the violation begins, in microseconds since the run's start. */
  readonly fromUs?: Micros;
  /** Time at which the violation ends, in microseconds since the run's start. */
  readonly toUs?: Micros;
  /**
   * Present if the violation is only that something took too long. In real time, it is excused if the machine lost `byUs` between
   * `fromUs` and `toUs`. The check is then unknown.
   */
  readonly late?: { readonly fromUs: Micros; readonly toUs: Micros; readonly byUs: Micros };
  /** The object's states up to the violation. The report draws them. */
  readonly states?: ObjectStates;
}

/** What an object held while clients used it, in one order that explains every result before the violation. */
export interface ObjectStates {
  /** "k2" */
  readonly object: string;
  /** The state before the first of {@link steps}: "14", "nothing", "free". */
  readonly before: string;
  /** The last steps of the order. At `atUs`, the operation can have taken effect and left the object in `state`. */
  readonly steps: readonly (ObjectStep & { readonly state: string })[];
  /** The operation whose result no order explains, with the time of that result. */
  readonly refused: ObjectStep;
}

interface ObjectStep {
  readonly atUs: Micros;
  readonly process: number;
  /** "write(14)" */
  readonly operation: string;
}

/** Identifies an operation in the history: a process has only one operation at a time. */
export interface OperationRef {
  readonly process: number;
  /** Time of its `invoke` event, in microseconds since the run's start. */
  readonly invokeUs: Micros;
}

/**
 * Reads the events of a run one by one, in time order, and then gives a verdict. It receives them while the run goes
 * on, so it should keep only what the verdict needs.
 *
 * @example
 * function noFailures(): Checker {
 *   let failed = 0;
 *   return {
 *     name: 'no-failures',
 *     reads: 'history',
 *     observe: (event) => {
 *       if (event.kind === 'fail') failed++;
 *     },
 *     conclude: () => ({
 *       checker: 'no-failures',
 *       verdict: failed === 0 ? 'valid' : 'invalid',
 *       summary: `${failed} operations failed.`,
 *       anomalies: [],
 *       facts: { failed },
 *     }),
 *   };
 * }
 */
export interface Checker {
  readonly name: string;
  /** `history`: operations, faults, phases and the nodes' status. `trace`: the protocol steps that the nodes recorded. */
  readonly reads: 'history' | 'trace';
  /**
   * True if a violation that it finds in the beginning of a run stands, whatever would have followed. Only such a checker can make a
   * run invalid that was cut off. A hunt may create further ones, to judge a run so far.
   */
  readonly isSafety?: boolean | undefined;
  observe(event: RunEvent): void;
  /** With `isSafety`: whether it has found a violation by now. It is asked often, and lets a hunt end the run at once. */
  readonly hasViolation?: (() => boolean) | undefined;
  /** For a checker that reads the trace: a fault was injected or healed. The trace may be read earlier or later. */
  afterFault?(event: FaultEvent): void;
  /**
   * Called once, after the last event.
   *
   * @param budgetMs time that the checker may take, in milliseconds. If it does not suffice, return `unknown`.
   */
  conclude(budgetMs: number): CheckResult | Promise<CheckResult>;
}

const SEVERITY = { valid: 0, unknown: 1, invalid: 2 } as const satisfies Readonly<Record<Verdict, number>>;

/** `invalid` if any verdict is, otherwise `unknown` if any is, otherwise `valid`. */
export function worstVerdict(verdicts: Iterable<Verdict>): Verdict {
  let worst: Verdict = 'valid';
  for (const verdict of verdicts) if (SEVERITY[verdict] > SEVERITY[worst]) worst = verdict;
  return worst;
}

/** A fact of any check: sentences about what probably made the run fail. A run that is not valid says them with its verdict. */
export const LIKELY_CAUSE = 'likelyCause';

/** A fact of a check of the trace: one sentence on whether a user's specification was executed, and if not, what the trace lacks. */
export const JUDGED_BY = 'judgedBy';
