import type { NodeWords } from '../../../core/contracts/node-words.js';
import type { Phase } from '../../../core/history/events.js';
import type { TraitorPeriod } from '../../../core/history/traitors.js';
import type { TwinLifetime } from '../../../core/history/twins.js';
import type { FaultKind } from '../../../core/ports/faults.js';
import type { RunRecord } from '../../store/run-record.js';
import type { UnusualFindings } from '../../store/unusual.js';
import type { NodeState } from '../../words/describe-node.js';
import type { CausePictures } from '../cause/cause-pictures.js';
import type { Traffic } from '../messages/messages.js';
import type { PhasesView } from '../phases/view.js';

/**
 * What the report shows of a run, small enough for one page however long the run was. Long tables are stored by column,
 * because the page embeds them as JSON. Times are whole microseconds since the run's start.
 */
export interface RunView {
  readonly run: RunRecord;
  /** Present on a page of `assay check`. `run` then has that command's checks, and for an imported history little else. */
  readonly checked?: CheckedFile;
  /** Present if a campaign has compared the run with its valid runs. */
  readonly unusual?: UnusualFindings;
  /** End of the time axis. */
  readonly endUs: number;
  readonly phases: readonly PhaseSpan[];
  readonly faults: readonly FaultWindow[];
  readonly nodes: readonly NodeView[];
  /** The Raft groups, if the nodes take part in several. */
  readonly groups: readonly GroupView[];
  readonly words: NodeWords;
  /** The times during which nodes were traitors, in the order in which they began. */
  readonly traitors: readonly TraitorPeriod[];
  readonly twins: readonly TwinLifetime[];
  /** Whether the nodes recorded a trace whose file is gone. */
  readonly traceMissing: boolean;
  /** Undefined if the protocol has no batches and views, or left no trace. */
  readonly batchPhases: PhasesView | undefined;
  /** The nodes' messages around the anomalies and the chosen time. */
  readonly traffic: Traffic;
  /** Absent unless a rule broke first, and the run's files have facts about it. */
  readonly causePictures?: CausePictures | undefined;
  /** Whether the messages were read from the network, and are in a file of their own. Default: false. */
  readonly hasMessageFile?: boolean;
  /** The time that the reader chose, at which the timeline opens. */
  readonly aroundUs: number | undefined;
  readonly operations: OperationColumns;
  /** Number of rows of the operations plot. Client process `p` is on row `p mod lanes`. */
  readonly lanes: number;
  /** The row of each operation instead, for an imported history, whose processes may have any numbers. */
  readonly laneOfOperation?: readonly number[];
  readonly rate: RateSeries;
  readonly latency: readonly LatencySummary[];
  /** For each check, for each of its anomalies: the rows of `operations` that prove the anomaly. */
  readonly anomalyOperations: readonly (readonly (readonly number[])[])[];
  readonly notes: readonly HarnessNote[];
  /** The nodes' logs, in the order of time. */
  readonly logs: readonly LogLine[];
  readonly crashLog?: CrashLog | undefined;
  /** What the page leaves out, and why, each without a final full stop. Empty if the page shows everything. */
  readonly omissions: readonly string[];
}

/** What `assay check` has judged. */
export interface CheckedFile {
  readonly file: string;
  readonly format: string;
  /** Absent if the run's own checkers judged it. */
  readonly model?: string | undefined;
  /** What was skipped or assumed. */
  readonly notes: readonly string[];
  /** False for the folder of a run, which has nodes, logs and messages too. */
  readonly isImported: boolean;
  /** Whether the times are real, so that latencies and rates mean something. */
  readonly isTimed: boolean;
}

/** Operations by column, in the order of their invocations. `f`, `key` and `node` are indexes into `words`. */
export interface OperationColumns {
  /** Number of operations of the run. The columns may hold fewer. */
  readonly total: number;
  readonly words: readonly string[];
  readonly process: readonly number[];
  /** Times at which the operations were due. Latency is measured from here. */
  readonly dueUs: readonly number[];
  readonly invokeUs: readonly number[];
  /** Times of the completions. For a pending operation, the end of the axis. */
  readonly endUs: readonly number[];
  /** Indexes into {@link OUTCOMES}. */
  readonly outcome: readonly number[];
  readonly f: readonly number[];
  readonly key: readonly number[];
  readonly node: readonly number[];
  /** Arguments, as JSON: "41", "[40,41]". */
  readonly argument: readonly string[];
  /** Returned values, as JSON, or errors. */
  readonly result: readonly string[];
}

export interface PhaseSpan {
  readonly phase: Phase;
  readonly fromUs: number;
  readonly toUs: number;
}

/** A fault, from its injection to its heal. */
export interface FaultWindow {
  readonly id: number;
  readonly nemesis: string;
  readonly kind: FaultKind;
  /** What the fault did, without its kind: "n1 n2 | n3 n4 n5", "n2 by −12.3 s". */
  readonly description: string;
  readonly nodes: readonly string[];
  readonly fromUs: number;
  readonly toUs: number;
  readonly healed: boolean;
  /** Present if the probe confirmed the fault, but it had no effect. It continues "but": "reported no misdeed". */
  readonly idle?: string;
  readonly inject: { readonly confirmed: boolean; readonly detail: string };
  readonly heal?: { readonly confirmed: boolean; readonly detail: string };
  /** Number of operations acknowledged while the fault was in force. */
  readonly acknowledged: number;
}

export interface NodeView {
  readonly id: string;
  readonly spans: readonly NodeSpan[];
  /** Commit index over time: `index[i]` from `timeUs[i]` on. */
  readonly commit: { readonly timeUs: readonly number[]; readonly index: readonly number[] };
}

export interface GroupView {
  readonly id: string;
  /** The last term, and its leader. */
  readonly term: number;
  readonly leader: string | undefined;
  /** For each node of the run: the number of terms that it led, and its highest committed index. */
  readonly nodes: readonly { readonly terms: number; readonly committed: number }[];
}

export interface NodeSpan {
  readonly state: NodeState;
  readonly term?: number;
  readonly fromUs: number;
  readonly toUs: number;
}

/**
 * Numbers of operations in each time bin: `invoked` counts those that were due, the others those that completed, by
 * outcome. Bin `i` covers `[i·binUs, (i+1)·binUs)`.
 */
export interface RateSeries {
  readonly binUs: number;
  readonly invoked: readonly number[];
  readonly ok: readonly number[];
  readonly fail: readonly number[];
  readonly info: readonly number[];
}

/** Latency of all operations of one class, including those that the page does not show. Accurate to 5 %. */
export interface LatencySummary {
  /** "ok, with no active fault" */
  readonly title: string;
  readonly count: number;
  readonly p50Us: number;
  readonly p95Us: number;
  readonly p99Us: number;
  readonly maxUs: number;
}

/** An event that the harness noted for the reader: dropped operations, a crashed node. */
export interface HarnessNote {
  readonly timeUs: number;
  readonly text: string;
}

/** A line of a node's log. */
export interface LogLine extends HarnessNote {
  readonly node: string;
  /** Its line number in the log file, starting at 1. */
  readonly number: number;
  /** Whether the page leaves out the next line of the log file. */
  readonly isBeforeGap?: true;
}

/** A node's log around the line that says why it crashed. */
export interface CrashLog {
  readonly node: string;
  readonly before: readonly string[];
  readonly reason: string;
  readonly after: readonly string[];
  /** The line number of `reason`, if the stored log has it. */
  readonly number?: number | undefined;
}
