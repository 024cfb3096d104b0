import type { Catalogue } from '../../../catalogue/catalogue.js';
import type { Verdict } from '../../../contracts/checker.js';
import { messageOf } from '../../../kernel/errors.js';
import type { Micros } from '../../../kernel/units.js';
import { executeRun } from '../../../run/execute-run.js';
import type { RunOptions, RunRecord } from '../../../store/run-record.js';
import { type Failure, failureOf } from '../../../verdict/failure.js';
import { findingsOf, leadOf, shownAtUs } from '../../../verdict/findings.js';
import { MessageOrders } from './message-orders.js';

/** A run of a hunt. With `traces: false`, no checker reads the nodes' traces. */
export type HuntedOptions = RunOptions & { readonly traces?: false };

/** Which rule a run broke first (`CommitQuorum`, `stale-read`), at which place, and which checker noticed it. */
export interface Violation extends Failure {
  /** One or two sentences for people. */
  readonly headline: string;
  readonly atUs?: Micros;
}

/** Why a checker could not decide. */
export interface Doubt {
  readonly checker: string;
  readonly summary: string;
}

/** What a hunt needs to know of a run. The record itself would cost more to pass between threads than a short run. */
export interface HuntedRun {
  readonly verdict: Verdict;
  readonly violation?: Violation;
  /** Set if the run is inconclusive for another reason than too little evidence. */
  readonly doubt?: Doubt;
  /** Actions, outcomes of guards and states that the run reached, each with a magnitude: `state split vote ×2`. */
  readonly reached: readonly string[];
  readonly operations: number;
  readonly faults: number;
  /** Failure of the harness, such as a plugin that threw. */
  readonly error?: string;
  /** The folder of a run in real time. */
  readonly runId?: string;
}

/** Performs a run in memory. It leaves no files. Never rejects: a run that cannot be performed has an `error`. */
export async function performHunted(given: HuntedOptions, all: Catalogue): Promise<HuntedRun> {
  const { traces = true, ...options } = given;
  const catalogue = traces ? all : withoutTraceCheckers(all);
  const { signal } = new AbortController();
  const hasCoverage = traces && all.systems.get(options.system)?.traceSpecification !== undefined;
  const orders = hasCoverage ? undefined : new MessageOrders();
  try {
    const run = summaryOf(
      await executeRun(options, { catalogue, signal, onProgress: () => {}, onSend: orders?.onSend }),
    );
    return orders ? { ...run, reached: [...run.reached, ...orders.reached] } : run;
  } catch (error) {
    return notPerformed(messageOf(error));
  }
}

export function withoutTraceCheckers(catalogue: Catalogue): Catalogue {
  const systems = [...catalogue.systems].map(
    ([name, system]) => [name, { ...system, traceCheckers: () => [] }] as const,
  );
  return { ...catalogue, systems: new Map(systems) };
}

export function notPerformed(error: string): HuntedRun {
  return { verdict: 'unknown', reached: [], operations: 0, faults: 0, error };
}

export function summaryOf(record: RunRecord): HuntedRun {
  const { verdict, counts, error } = record;
  const violation = violationOf(record);
  const doubt = doubtOf(record);
  return {
    verdict,
    ...(violation && { violation }),
    ...(doubt && { doubt }),
    reached: reachedBy(record),
    operations: counts.ok + counts.fail + counts.info,
    faults: Object.values(counts.faults).reduce((sum, { injected }) => sum + injected, 0),
    ...(error && { error: error.message }),
  };
}

/** A node that did not come back, or a checker that could not decide, may show a bug. Too little evidence does not. */
export function doubtOf({ verdict, checks, options }: RunRecord): Doubt | undefined {
  const open = verdict === 'unknown' ? checks.filter((check) => check.verdict === 'unknown') : [];
  const found = open.find(({ checker, facts }) => {
    if (checker === 'evidence') return 'nodesNotBack' in facts;
    // Checkers of traces report the fact `consumed`. They may doubt a single node only because it receives no messages.
    return options.nodes > 1 || !('consumed' in facts);
  });
  return found && { checker: found.checker, summary: found.summary };
}

function violationOf(record: RunRecord): Violation | undefined {
  if (record.verdict !== 'invalid') return undefined;
  const headline = leadOf(record).join(' ');
  const [cause] = findingsOf(record.checks);
  if (cause === undefined) {
    const checker = record.checks.find(({ verdict }) => verdict === 'invalid')?.checker ?? 'unknown';
    return { rule: checker, checker, headline };
  }
  const atUs = shownAtUs(cause.anomaly);
  const { checker, anomaly } = cause;
  return {
    ...failureOf({ rule: anomaly.kind, checker, place: anomaly.place }),
    headline,
    ...(atUs !== undefined && { atUs }),
  };
}

function reachedBy({ checks, counts }: RunRecord): string[] {
  const classes = checks.flatMap(({ coverage = [] }) =>
    coverage.filter(({ times }) => times > 0).map(({ kind, name, times }) => `${kind} ${name} ×${magnitude(times)}`),
  );
  return [...classes, `leader changes ×${magnitude(counts.leaderChanges)}`];
}

/** 0, 1 or 4 for "several". Larger numbers would only favour long runs, of which a hunt can make few. */
function magnitude(times: number): number {
  return times < 4 ? Math.min(times, 1) : 4;
}
