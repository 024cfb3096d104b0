import type { ClusterOutputs, NodeObservers } from '../../backends/cluster.js';
import type { DebugObserver } from '../../backends/sim/cluster-internals.js';
import type { CheckResult } from '../../core/contracts/checker.js';
import type { DecisivePlace } from '../../core/contracts/step-variation.js';
import type { Operation, RunEvent } from '../../core/history/events.js';
import type { LivenessEvent } from '../../core/history/liveness-events.js';
import type { Optional } from '../../core/kernel/optional.js';
import type { Micros } from '../../core/kernel/units.js';
import type { FunctionTracer } from '../../core/ports/functions.js';
import type { ResultsStore } from '../../results/store/results.js';
import type { RunRecord } from '../../results/store/run-record.js';
import type { TimeCategory } from '../../results/store/time-spent.js';
import type { Catalogue } from '../catalogue/catalogue.js';
import type { Progress } from '../record/progress.js';
import type { RunLimits } from './run-limiter.js';

/** An operation that was drawn and invoked. */
export interface InvokedOperation {
  /** Its position among the operations that the workload draws. */
  readonly number: number;
  readonly timeUs: Micros;
  /** What the workload offers in its place. */
  simpler(): Iterable<Operation>;
}

/** What the caller hears of a run in progress. */
interface RunObservers {
  /** Called when the run begins to spend its time on something else. */
  readonly onUse: (use: TimeCategory) => void;
  /** Receives the real time of each turn that a simulated program takes in its first second after a restart. */
  readonly onRestartTime: (ms: number) => void;
  /** Receives every event of the history and the trace. */
  readonly onEvent: (event: RunEvent) => void;
  /** Receives the operations of a workload that has `simplerThan`. */
  readonly onDraw: (draw: InvokedOperation) => void;
  /** Receives the machine's lag and the events of the last phase. */
  readonly onLivenessEvent: (event: LivenessEvent) => void;
  /** Called before the first episode, with the nodes' system calls so far. */
  readonly onEpisodesBegin: (timeUs: Micros, systemCalls: number) => void;
  /** Called when the cluster has recovered from an episode and its audit, with the faults and system calls so far. */
  readonly onEpisodeEnd: (timeUs: Micros, faults: RunRecord['counts']['faults'], systemCalls: number) => void;
}

/** How much a run does and keeps. Each switch is off by default. */
interface RunSettings {
  /** Default: the run is not cut off. */
  readonly limits: RunLimits;
  /** Whether the servers of other runs may use the machine meanwhile. */
  readonly isAmongServers: boolean;
  /**
   * Whether to skip the long wait that distinguishes a stuck cluster from a slow one, if the run is invalid either way.
   */
  readonly needsOnlyVerdict: boolean;
  /** Whether faults that could depose the leader, but all miss it, are too little evidence instead of a warning. */
  readonly mustStrikeLeader: boolean;
  /** Whether to hash the event stream of a simulated run that is not stored; a stored one is always hashed. */
  readonly hashed: boolean;
  /**
   * Whether to delete the trace of a simulated run. It is by far the largest file, and a replay restores it. `true`
   * deletes the trace of every valid run; a function decides for each run.
   */
  readonly dropReplayableTrace: boolean | ((record: RunRecord) => boolean);
}

/** Looks inside the nodes, which costs time. */
interface Inspection extends Omit<NodeObservers, 'onAnswer'>, Pick<ClusterOutputs, 'onLog'> {
  readonly onlooker: DebugObserver;
  /** Functions that the cluster must see, as users type them. That changes no event. */
  readonly awaitedFunctions: readonly string[];
  /** Receives the view into the programs of guests when the load begins. Needs `onFunctions`. */
  readonly onProgramsLoaded: (functions: FunctionTracer) => void;
  /** Receives the places of a script's decisive step, once that has reached its goal. Setting it changes no event. */
  readonly onDecisivePlaces: (script: string, places: readonly DecisivePlace[]) => void;
  /** Receives, at the end of a run of guests, which of their functions ran. Setting it changes no event. */
  readonly onFunctions: (functions: FunctionTracer, firstFaultUs: Micros | undefined) => void;
}

export type RunOrigin = Pick<RunRecord, 'campaign' | 'isShrunk'>;

/** What becomes of the results, in this order. */
interface ResultHandling {
  /** A hook that may change the checks before the verdict is derived from them. */
  readonly review: (
    checks: CheckResult[],
    error: RunRecord['error'],
    played: Pick<RunRecord, 'options' | 'cutOff'>,
  ) => CheckResult[] | Promise<CheckResult[]>;
  /** Changes the finished record before it is stored. */
  readonly amend: (record: RunRecord) => RunRecord;
  /** If it returns false, the run's folder is left unfinished, for the caller to delete. */
  readonly needsReport: (record: RunRecord) => boolean;
  /** Store that gets the run's folder; if undefined, no files are written and only the record is returned. */
  readonly store: ResultsStore;
  /** Who makes the run, for its record. */
  readonly origin: RunOrigin;
}

export interface RunEnvironment extends Optional<RunObservers & RunSettings & Inspection & ResultHandling> {
  readonly catalogue: Catalogue;
  readonly signal: AbortSignal;
  readonly onProgress: (progress: Progress) => void;
}

/** Whether this run's trace is to be deleted, because the caller can restore it by a replay. */
export function dropsTrace(
  { dropReplayableTrace: drop }: Pick<RunEnvironment, 'dropReplayableTrace'>,
  record: RunRecord,
): boolean {
  return typeof drop === 'function' ? drop(record) : drop === true && record.verdict === 'valid';
}
