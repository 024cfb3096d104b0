import type { PartialTraceEvent, TraceHeader } from '../history/raft/schema.js';
import type { TraceEvent } from '../history/trace.js';
import type { NodeId } from '../kernel/ids.js';
import type { Checker, CheckResult } from './checker.js';
import type { MemberChanges } from './member-changes.js';

/**
 * Checks traces that other implementations recorded: `assay spec trace FILES --spec NAME`. The files are read twice:
 * first a survey finds out what the trace records, then the checkers that the survey creates judge it.
 */
export type TraceSpecification =
  | {
      /** Every step must be recorded with all its fields. */
      readonly accepts: 'complete-traces';
      /** Smallest number of nodes in a cluster. */
      readonly leastNodes: number;
      survey(): TraceSurvey;
    }
  | {
      /** Steps and fields may be missing. Rules that need them are then not checked. */
      readonly accepts: 'partial-traces';
      survey(): PartialTraceSurvey;
    };

export interface TraceSurvey {
  note(event: TraceEvent): void;
  /** All nodes that the trace names. */
  readonly nodes: readonly NodeId[];
  /** What makes the trace incomplete: "it has no event Execute". */
  missing(): string | undefined;
  checkers(nodes: readonly NodeId[]): Checker[];
}

export interface PartialTraceSurvey {
  note(event: PartialTraceEvent): void;
  /** Call this once, after the last event. */
  finish(file: TraceFileFacts): void;
  /** The nodes that the header lists, or all nodes that the trace names. */
  readonly nodes: readonly NodeId[];
  /**
   * Whether the trace has every kind of step. {@link checkers} may be used only then, and only if no step lacks a
   * field.
   */
  readonly hasAllSteps: boolean;
  /** The missing steps and message fields that make `hasAllSteps` false: `Durable`, `RequestVote.lastLogTerm`. */
  readonly lacking: readonly string[];
  /** The checkers for a trace from which nothing is missing. */
  checkers(nodes: readonly NodeId[]): Checker[];
  partialChecker(nodes: readonly NodeId[]): PartialTraceChecker;
}

export interface TraceFileFacts {
  readonly header: TraceHeader | undefined;
  /** Whether the nodes may have sent messages of kinds that the trace never records. */
  readonly hidesMessages: boolean;
  /** Nodes whose trace has lines that could not be understood. */
  readonly doubtful: Iterable<NodeId>;
  /** Whether all times come from the run's one clock. If not, each node used its own. Default: false. */
  readonly inRunTime?: boolean;
  /** Whether a fault or its design allows the node to restart without a term that it had stored. Default: never. */
  readonly mayForget?: (node: NodeId) => boolean;
  /** How often the node may have restarted by this time of its trace. Undefined, as by default: any number of times. */
  readonly mostRestarts?: (node: NodeId, timeUs: number | undefined) => number | undefined;
  /** Only for the trace of a run in which Assay changed the members. */
  readonly memberChanges?: MemberChanges | undefined;
}

export interface PartialTraceChecker {
  observe(event: PartialTraceEvent): void;
  /**
   * @param unread how many lines could not be understood
   * @param kinds what these lines are, in words
   */
  conclude(unread: number, kinds?: string): PartialTraceResult;
}

export interface PartialTraceResult extends CheckResult {
  readonly parts?: SummaryParts;
}

/** The parts of a summary that is too long for one line, because the trace lacks the data for some rules. */
export interface SummaryParts {
  /** The sentence with the verdict. */
  readonly lead: string;
  /** The sentences that follow it. */
  readonly remarks: readonly string[];
  /** The rules that were checked in full. */
  readonly checked: readonly string[];
  /** What the trace lacks, once for each rule that needs it: "starts", "all commits". */
  readonly needs: readonly string[];
}
