import type { PartialStep, RecordableEvent } from '../history/raft/schema.js';
import type { NodeId } from '../kernel/ids.js';
import type { Micros } from '../kernel/units.js';

/** A Raft step that was read from a line of a server's log. `assay docs traces` describes the steps. */
export type LogStep = PartialStep & {
  /** The node that took the step. */
  readonly node: NodeId;
  /** Number of the line in this node's log, or of the record in `file`, from 1. */
  readonly line: number;
  /** The path of a data file, if the step is from there. Default: the node's log. */
  readonly file?: string;
};

/** A file that a server left in its container. */
export interface DataFile {
  /** Its absolute path. */
  readonly path: string;
  /** Its content without trailing zeros, which some servers write to preallocate space. */
  readonly bytes: Uint8Array;
}

/** The steps of one Raft cluster that the logs of all servers show. */
export interface LogSteps {
  /** The name of the Raft group, if a server takes part in several. Each group is checked alone. */
  readonly group?: string;
  /** The members of the group. Default: all nodes. */
  readonly nodes?: readonly NodeId[];
  /** How many of them are members at a time, if other nodes replace those that Assay removes. Default: all of them. */
  readonly replicas?: number;
  /** The kinds of steps that the logs record completely. Steps of other kinds may be missing. */
  readonly recorded: readonly RecordableEvent[];
  /** Whether by design a node may start without a term that it has led. That is then a warning. Default: false. */
  readonly forgetsTerms?: boolean;
  /** The steps of each node in the order in which it took them. */
  readonly steps: Iterable<LogStep>;
}

/** The log of one node, over all its restarts. */
export interface ServerLog {
  readonly lines: readonly ServerLogLine[];
  /** Whether the backend dropped the beginning, because the log became too long. */
  readonly isCutOff: boolean;
}

/** Where the backend saves a node's data file in the run's folder. `path` is the file's absolute path on the node. */
export function savedDataFile(node: NodeId, path: string): string {
  return `nodes/${node}${path}`;
}

export interface ServerLogLine {
  readonly text: string;
  /** When the server wrote the line, in the run's time. Undefined if that is unknown. */
  readonly timeUs?: Micros;
}
