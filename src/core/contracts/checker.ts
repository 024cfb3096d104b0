import type { FaultEvent, RunEvent } from '../history/events.js';
import { AssayError } from '../kernel/errors.js';
import type { NodeId } from '../kernel/ids.js';
import type { Micros } from '../kernel/units.js';
import type { Reached } from './coverage.js';
import type { MarkReason } from './marks.js';
import type { JudgedProperty } from './property.js';
import type { QuorumProtocol } from './quorum-facts.js';

/** `unknown` means that the evidence proves neither `valid` nor `invalid`. */
export type Verdict = 'valid' | 'invalid' | 'unknown';

/**
 * Why a valid check is not shown with a tick. `not-judged`: the run had nothing for the checker to judge, or too little
 * to judge what the check's name claims. `warning`: the checker saw something suspicious that proves no violation.
 */
export type Caveat = 'not-judged' | 'warning';

/**
 * Why a check is unknown.
 * - `thin-evidence`: the run tested too little.
 * - `undecided`: the checker could not decide.
 * - `node-not-back`: a node was not in service after its fault was healed.
 * - `probe-failed`: no probe confirmed a fault or its end.
 * - `harness`: Assay or a plugin failed.
 * - `overloaded`: the nodes were slow, but so was the machine.
 * - `not-deterministic`: the same seed gave different events on a second run.
 * - `spun`: a guest kept computing without ever blocking, which the simulator cannot tell from an endless loop.
 * - `cut-off`: the run was stopped at a limit on its cost.
 * - `gave-up`: the run gave up a wait before its time limit, because a hunt had stored such a failure already.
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
  'gave-up',
] as const;
export type DoubtReason = (typeof DOUBT_REASONS)[number];

/** The result of one checker for one run. */
export interface CheckResult {
  /** The checker's name: `linearizability`, `raft-safety`, `availability`, … */
  readonly checker: string;
  /** The workload whose checker this is. The run sets it, if it has several workloads or the verdict is `invalid`. */
  readonly workload?: string;
  readonly verdict: Verdict;
  /** Only with the verdict `valid`. It changes the check's mark, and neither the run's verdict nor the exit code. */
  readonly caveat?: Caveat;
  /**
   * With the caveat `warning`: the first suspicious step, with its time since the run's start. A hunt in the simulator
   * continues its search from that point. `lacksEntries`: the node has returned from a restart with a shorter log.
   */
  readonly suspect?: { readonly timeUs: Micros; readonly node?: NodeId; readonly lacksEntries?: boolean };
  /** Only with the verdict `unknown`. Default: `undecided`. A campaign may repeat a run whose evidence is thin. */
  readonly reason?: DoubtReason;
  /**
   * Only with the reason `undecided`: whether a violation of safety may have gone unnoticed. No campaign with such a run is
   * valid. Default: whether the checker's class is `safety`.
   */
  readonly isSafety?: boolean;
  /** With the caveat `not-judged`: whether the check did judge a part of the run. Default: false. */
  readonly isPartial?: boolean;
  /**
   * With the caveat `not-judged` or the verdict `unknown`: what the check lacked, as a clause or a sentence. The table of
   * properties shows it: "no client read twice". Default: the whole summary.
   */
  readonly lacks?: string | undefined;
  /** One sentence, shown in the run's summary: "Not linearizable: process 3 read k2 = 10, but …". */
  readonly summary: string;
  /** Violations, worst first. Empty unless the verdict is `invalid`. */
  readonly anomalies: readonly Anomaly[];
  /** Findings that do not count as violations, each with the reason. Reports show them, and campaigns count them. */
  readonly marked?: readonly MarkedFinding[];
  /** Figures for the report by name: `{ operations: 1650, keys: 5, algorithm: 'search' }`. */
  readonly facts: Readonly<Record<string, number | string>>;
  /** The rows that the check adds to the table of properties. Default: one row with the checker's name. */
  readonly properties?: readonly JudgedProperty[];
  /** How often the run reached each coverage class, including classes that it never reached, in the report's order. */
  readonly coverage?: readonly Reached[];
}

/** One violation, with its evidence. */
export interface Anomaly {
  /** A short name that stays the same between versions: `stale-read`, `ElectionSafety`, `not-recovered`. */
  readonly kind: string;
  /** The `kind` that an earlier release gave this anomaly. Stored schedules and known failures may name it. */
  readonly formerKind?: string;
  /** The checkers that reported it under that name, if not the present one. */
  readonly formerCheckers?: readonly string[];
  /**
   * Where the violation showed: a kind of step (`Append`, `Send RequestVote`) or the function that crashed. It
   * distinguishes bugs that break the same rule.
   */
  readonly place?: string;
  /** Like `formerKind`, for `place`. The empty text stands for none. */
  readonly formerPlaces?: readonly string[];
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
  /** What the run adds. */
  readonly circumstances?: {
    /** Sentences: which nodes answered the anomaly's operations, and which faults were active. */
    readonly answers?: string | undefined;
    readonly faults?: string | undefined;
    /** The sentences of `faults` that say what disks lost. */
    readonly losses?: string | undefined;
    /** The files, without their numbers, that its nodes read after a power failure had undone a rename to them. */
    readonly staleFiles?: readonly string[] | undefined;
    /** Sentences: what the node at fault last said of itself, and the errors that logs repeat about it. */
    readonly reports?: string | undefined;
    readonly logs?: string | undefined;
    /** The kinds of the faults at that time or just before, and `restart`. The closest comes first. */
    readonly triggers?: readonly string[] | undefined;
    /** Where those faults did their harm, as `--avoid` takes it. The likeliest comes first. */
    readonly places?: readonly string[] | undefined;
  };
  /** The messages of `quorum-messages.ndjson` that prove the violation. The report draws them. */
  readonly messages?: { readonly protocol: QuorumProtocol; readonly ids: readonly number[] };
  /** Nodes that are involved. */
  readonly nodes?: readonly NodeId[];
  /** Clients that are involved, by their full names in the trace. The story may shorten a name that has a public key. */
  readonly clients?: readonly string[];
  /** Time at which the violation begins, in microseconds since the run's start. */
  readonly fromUs?: Micros;
  /** Time at which the violation ends, in microseconds since the run's start. */
  readonly toUs?: Micros;
  /**
   * Present if the only violation is that something took too long. In a real-time run, the check becomes unknown
   * instead if the machine itself stalled for at least `byUs` between `fromUs` and `toUs`.
   */
  readonly late?: { readonly fromUs: Micros; readonly toUs: Micros; readonly byUs: Micros };
  /** For a lack of progress: the whole time without it, if `fromUs` and `toUs` mark less. */
  readonly waited?: Period;
  /** True if no later event can undo this violation, although its checker needs the end of the run for others. */
  readonly isSafety?: boolean;
  /** The object's states up to the violation. The report draws them. */
  readonly states?: ObjectStates;
}

export interface Period {
  readonly fromUs: Micros;
  readonly toUs: Micros;
}

/** When a violation took place. One without times may have been at any time. */
export function periodOf({ waited, fromUs, toUs }: Anomaly): Period {
  return waited ?? { fromUs: fromUs ?? 0, toUs: toUs ?? fromUs ?? Number.POSITIVE_INFINITY };
}

/** A check's violations. A user's checker may list none, and then has one under its own name. */
export function findingsIn({ checker, verdict, summary, anomalies }: CheckResult): readonly Anomaly[] {
  if (verdict !== 'invalid') return [];
  return anomalies.length > 0
    ? anomalies
    : [{ kind: checker, title: summary.replace(/\.$/, ''), story: [], operations: [] }];
}

/** The result's findings, with all its violations marked. For a reason that only the checker can know. */
export function allMarked(
  { anomalies, marked = [] }: Pick<CheckResult, 'anomalies' | 'marked'>,
  reason: MarkReason,
): Pick<CheckResult, 'anomalies' | 'marked'> {
  return { anomalies: [], ...markedIn([{ marked }, { marked: anomalies.map((each) => ({ ...each, reason })) }]) };
}

/** The marked findings of all parts, for the result that joins them. */
export function markedIn(parts: readonly Pick<CheckResult, 'marked'>[]): Pick<CheckResult, 'marked'> {
  const marked = parts.flatMap((part) => part.marked ?? []);
  return marked.length > 0 ? { marked } : {};
}

/** @param why continues "Not checked: " */
export function notJudged(checker: string, why: string, facts: CheckResult['facts'] = {}): CheckResult {
  return { checker, ...notChecked(why), anomalies: [], facts };
}

/** The fields of a result that say that nothing was checked. @param why continues "Not checked: " */
export function notChecked(why: string): { verdict: 'valid'; caveat: 'not-judged'; summary: string; lacks: string } {
  return { verdict: 'valid', caveat: 'not-judged', summary: `Not checked: ${why}.`, lacks: why };
}

/** A finding that is excused, inconclusive, or the consequence of another. */
export interface MarkedFinding extends Anomaly {
  readonly reason: MarkReason;
  /** What the program said, such as its panic. A campaign counts equal messages together. Default: `kind` and `place`. */
  readonly message?: string;
  /** Present for a crash while a fault had spoilt bytes on that node's disk. */
  readonly hadSpoiltBytes?: boolean;
  /** How many alike findings of the run this one stands for. Default: 1. */
  readonly times?: number;
}

/** An object's successive states, in an order of its operations that explains every result before the violation. */
export interface ObjectStates {
  /** The object's name: "k2". */
  readonly object: string;
  /** The state before the first of {@link steps}: "14", "nothing", "free". */
  readonly before: string;
  /** The last steps of that order. Each operation could have taken effect at `atUs`, leaving the object in `state`. */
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
 * Reads the events of a run one by one, in time order, and then gives a verdict. It receives them while the run is in
 * progress, so it should keep only what the verdict needs.
 *
 * @example
 * function noFailures(): Checker {
 *   let failed = 0;
 *   return {
 *     name: 'no-failures',
 *     reads: 'history',
 *     class: 'safety',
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
  /** Assay sets it in a run with several workloads, whose checkers may have the same name. */
  readonly workload?: string | undefined;
  /** `history`: operations, faults, phases and the nodes' status. `trace`: the protocol steps that the nodes recorded. */
  readonly reads: 'history' | 'trace';
  /** Without a class, the checker is left out of a run that is cut off, and the run says so. */
  readonly class?: CheckerClass | undefined;
  observe(event: RunEvent): void;
  /** For safety: whether the checker has found a violation so far. A hunt polls it often, to end the run early. */
  readonly hasViolation?: (() => boolean) | undefined;
  /**
   * For safety without `hasViolation`: how a hunt judges a run in progress. Default: a fresh instance gets all events.
   *
   * - `changed-keys`: each key is judged by itself, so a fresh instance gets only the operations of keys that have new ones.
   * - `same-instance`: `conclude` may be called at any time, and again.
   */
  readonly interimCheck?: 'changed-keys' | 'same-instance' | undefined;
  /**
   * For a checker that reads the trace: called when a fault was injected or healed. These calls are not synchronized
   * with the trace events.
   */
  afterFault?(event: FaultEvent): void;
  /** For a checker that reads the trace: called with each event of the history, likewise not synchronized. */
  readonly observeHistory?: ((event: RunEvent) => void) | undefined;
  /**
   * Called once, after the last event.
   *
   * @param budgetMs time that the checker may take, in milliseconds. If it does not suffice, return `unknown`.
   */
  conclude(budgetMs: number): CheckResult | Promise<CheckResult>;
}

/**
 * - `safety`: no later event can undo a violation, so it counts in a run that is cut off. A hunt may create further
 *   instances of the checker, to judge a run in progress.
 * - `liveness`: a violation is a lack of progress. A client program that fails at that time casts doubt on it.
 * - `needs-end`: only the whole run shows a violation, such as an element that the final read lacks.
 */
export const CHECKER_CLASSES = ['safety', 'liveness', 'needs-end'] as const;
export type CheckerClass = (typeof CHECKER_CLASSES)[number];

/** Takes the place of a checker that cannot judge the run, so that the result names it. */
export function idleChecker(name: string, why: string): Checker {
  const conclude = (): CheckResult => notJudged(name, why);
  return { name, reads: 'history', class: 'safety', observe: () => {}, hasViolation: () => false, conclude };
}

/** Whether the result is this checker's. */
export function isResultOf({ name, workload }: Checker, result: Pick<CheckResult, 'checker' | 'workload'>): boolean {
  return name === result.checker && (workload === undefined || workload === result.workload);
}

/**
 * The class that a checker declares. Plugins are loaded without type checking, and a checker without a class is skipped in
 * runs that end early.
 *
 * @throws AssayError `plugin` if it declares its class in a wrong way
 */
export function requireClass(checker: Checker): CheckerClass | undefined {
  const { name, class: declared } = checker;
  if (Reflect.get(checker, 'isSafety') !== undefined)
    throw new AssayError(
      'plugin',
      `the checker ${name} has \`isSafety\`, which Assay no longer reads`,
      "Replace `isSafety: true` with `class: 'safety'`, and `isSafety: false` with `class: undefined`.",
    );
  if (declared !== undefined && !CHECKER_CLASSES.includes(declared))
    throw new AssayError(
      'plugin',
      `the checker ${name} has the unknown class ${JSON.stringify(declared)}`,
      `Choose from: ${CHECKER_CLASSES.join(', ')}.`,
    );
  return declared;
}

const SEVERITY = { valid: 0, unknown: 1, invalid: 2 } as const satisfies Readonly<Record<Verdict, number>>;

/** `invalid` if any verdict is, otherwise `unknown` if any is, otherwise `valid`. */
export function worstVerdict(verdicts: Iterable<Verdict>): Verdict {
  let worst: Verdict = 'valid';
  for (const verdict of verdicts) if (SEVERITY[verdict] > SEVERITY[worst]) worst = verdict;
  return worst;
}

/**
 * A key of `facts`, for any check: sentences about what probably made the run fail. A run that is not valid prints them
 * with its verdict.
 */
export const LIKELY_CAUSE = 'likelyCause';

/**
 * A key of `facts`, for any check: why the run could not have broken the check's property, although nothing contradicts
 * it. It continues "not checked: " in the property's row.
 */
export const NOT_TESTED = 'notTested';

/**
 * A key of `facts`, for a check of the trace: one sentence on whether a user's specification was executed, and if not,
 * what the trace lacks.
 */
export const JUDGED_BY = 'judgedBy';

/** A key of `facts`, for a check of the trace: the specification's actions that it did not take, separated by commas. */
export const NEVER_TAKEN = 'neverTaken';
