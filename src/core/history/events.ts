import type { NodeId } from '../kernel/ids.js';
import { isObject } from '../kernel/is-object.js';
import type { Micros } from '../kernel/units.js';
import type { Fault } from '../ports/faults.js';
import type { FunctionEntryPoint } from '../ports/functions.js';
import type { ProbeResult } from '../ports/probe.js';
import type { Behaviour } from '../ports/traitors.js';
import type { AssertionEvent } from './assertions.js';
import type { ReportedMembers } from './reported-members.js';
import type { StateDigest, StateDigests } from './state-digests.js';
import type { TraceEvent } from './trace.js';

/**
 * An event of a run. All events share one time axis: whole microseconds since the run's start, by the harness's monotonic
 * clock. `history.ndjson` has the events that the harness saw, `trace.ndjson` those that the nodes recorded.
 */
export type RunEvent =
  | OperationEvent
  | FaultEvent
  | StatusEvent
  | DigestEvent
  | CrashEvent
  | AssertionEvent
  | PhaseEvent
  | NoteEvent
  | TraceEvent;

/** The id of a client process. After an operation with the outcome `info`, a process is never used again, as in Jepsen. */
export type ProcessId = number;

/** A JSON value: the argument or the answer of an operation. */
export type Value = null | boolean | number | string | readonly Value[] | { readonly [key: string]: Value };

/** What a client asks for: a function, the key that it applies to, and its argument. */
export interface Operation {
  /** `read`, `write`, `cas`, `append`, … A `cas` has the value `[expected, new]`. */
  readonly f: string;
  readonly key?: string;
  readonly value?: Value;
  /** The node to ask, for a client that can choose: a final read of each replica. Default: the client's choice. */
  readonly node?: NodeId;
}

/** `ok`: it happened. `fail`: it did not happen. `info`: nobody knows. */
export type Outcome =
  | { readonly type: 'ok'; readonly value?: Value }
  | { readonly type: 'fail'; readonly error: string }
  | { readonly type: 'info'; readonly error: string };

export type OperationEvent = InvokeEvent | CompletionEvent;

export interface InvokeEvent extends Operation {
  readonly kind: 'invoke';
  readonly timeUs: Micros;
  readonly process: ProcessId;
  /** The scheduled time. It is earlier than `timeUs` if all processes were busy. */
  readonly dueUs?: Micros;
  /** In a run with several workloads: the one that it belongs to. */
  readonly workload?: string;
  /** See {@link isAside}. */
  readonly isAside?: true;
  /** Whether the run added it, as an audit adds reads. Otherwise the workload drew it. */
  readonly isAdded?: true;
  /** Whether the workload took fresh keys just before it drew this one. */
  readonly renewsKeys?: true;
  /** How many operations the workload drew in vain before this one, after any renewal of its keys. */
  readonly skipped?: number;
}

export interface CompletionEvent extends Operation {
  readonly kind: 'ok' | 'fail' | 'info';
  readonly timeUs: Micros;
  readonly process: ProcessId;
  readonly error?: string;
  /** See {@link isAside}. */
  readonly isAside?: true;
  /** The node that answered, if the client knows it. */
  readonly node?: NodeId;
}

export interface FaultEvent {
  readonly kind: 'fault';
  /** When the fault, or its undo, was complete and probed. */
  readonly timeUs: Micros;
  /** When the injection, or the undo, began. Absent in histories of older versions. */
  readonly beganUs?: Micros;
  /** Shared by an injection and its heal. */
  readonly id: number;
  readonly nemesis: string;
  readonly phase: 'inject' | 'heal';
  readonly fault: Fault;
  /** The entry into a function, or the file operation, that the fault has waited for. */
  readonly at?: FunctionEntryPoint;
  readonly probe: ProbeResult;
}

/** A node's answer to a status request. */
export interface StatusEvent {
  readonly kind: 'status';
  readonly timeUs: Micros;
  readonly node: NodeId;
  readonly status: NodeStatus;
  /** How long the nodes' machine took at that time to sync a file. Only in Docker, and only if a checker needs it. */
  readonly syncUs?: Micros;
}

/** A node's answer when all nodes were asked for the digests of their states at once. Empty if it gave none. */
export interface DigestEvent {
  readonly kind: 'digest';
  readonly timeUs: Micros;
  readonly node: NodeId;
  readonly applied: readonly StateDigest[];
}

export interface NodeStatus {
  readonly up: boolean;
  readonly role?: 'leader' | 'candidate' | 'follower';
  readonly leader?: NodeId;
  readonly term?: number;
  readonly commitIndex?: number;
  /** The index of the log's last entry, or of the snapshot if the log is empty. */
  readonly lastIndex?: number;
  /** The applied index, and a digest of the state there. Equal indexes need equal digests. */
  readonly applied?: StateDigests;
  /**
   * The members, as this node sees them. Nodes must agree on the members at each committed index. Omit it while the node
   * has only the configuration that it was started with in order to join. A value of another shape is ignored.
   */
  readonly members?: ReportedMembers;
  /** True if the system has placed all replicas on other nodes, so that this one need not catch up or follow a leader. */
  readonly holdsNoReplica?: boolean;
  /** The server's version. Reports and certificates name it. */
  readonly version?: string;
  /** How often the injected known bug took effect in this process. Absent if the node has no such bug. */
  readonly bugEffects?: number;
  /** Only on a traitor: its behaviour. `misdeeds` counts its dishonest actions since its process started. */
  readonly behaviour?: Behaviour;
  readonly misdeeds?: number;
}

/**
 * Why a node's process ended or panicked without a fault of the run:
 *
 * - `exit`: it exited by itself
 * - `panic`: it logged a panic and continued, or the run stopped it before it could exit
 * - `crash`: the simulator ended a guest that trapped or threw
 * - `never-ready`: it ended before it ever answered, without a panic; most likely it was started wrongly
 * - `killed`: something outside the run killed it
 * - `no-memory`, `no-space`: the machine had no memory or disk space left
 */
export const CRASH_CAUSES = ['exit', 'panic', 'crash', 'never-ready', 'killed', 'no-memory', 'no-space'] as const;
export type CrashCause = (typeof CRASH_CAUSES)[number];

/** The function that a line of source code lies in. */
export interface SourceFunction {
  readonly name: string;
  /** How far the line is below the function's first. Edits outside the function do not change that. */
  readonly linesBelow: number;
}

/** A function on the stack of a process that has died in the simulator. */
export interface Caller {
  /** Absent if its file has no symbol for it. */
  readonly name?: string;
  /** The program or library, without its folder. Empty for generated code. */
  readonly file: string;
  /** From the start of the function, or else of the file. */
  readonly offset: number;
  /** The functions that the compiler has inlined there, the innermost first. It needs debug information. */
  readonly inlined?: readonly string[];
}

export interface CrashEvent {
  readonly kind: 'crash';
  readonly timeUs: Micros;
  readonly node: NodeId;
  readonly cause: CrashCause;
  /** Absent if the process did not end, or ended without a code. */
  readonly exitCode?: number;
  /** The reason in the node's own words, if it logged one: "panic: tocommit(9) is out of range". */
  readonly reason?: string;
  /** Lines of the node's log: from the panic on if there was one, otherwise the last lines. */
  readonly log: readonly string[];
  /** For an exit without a reason: the innermost cause of the exception that it had just logged, and its frames. */
  readonly exception?: readonly string[];
  /**
   * The lines that say what has failed, and then their frames, if `reason` and `exception` do not, or are of a runtime
   * whose frames `log` does not reveal. Empty if the log does not tell.
   */
  readonly complaint?: readonly string[];
  /** For an end without a reason: the stack at the death, the innermost function first. */
  readonly callers?: readonly Caller[];
  /** What the program's debug information says of the lines that failed, by `FILE:LINE`. */
  readonly functions?: Readonly<Record<string, SourceFunction>>;
  /** Present if the process lived on after its panic. */
  readonly hasSurvived?: true;
  /** What the simulator had refused this process shortly before, and no process of the node had outlived. */
  readonly refused?: readonly string[];
}

/** The phases of a run, in their order: during `load`, faults are injected; `heal` undoes all of them. */
export const PHASES = ['setup', 'load', 'heal', 'recovery', 'final', 'end'] as const;
export type Phase = (typeof PHASES)[number];

export interface PhaseEvent {
  readonly kind: 'phase';
  readonly timeUs: Micros;
  readonly phase: Phase;
}

/** Why a node's end or panic is not a crash. `backends/crashes/rule.ts` decides that. */
export const EXCUSES = [
  'bad-disk',
  'no-member',
  'lost-connection',
  'shutdown',
  'traitor',
  'companion-exit',
  'restarted',
  'harmless-line',
  'stalled-disk',
  'unclassified',
] as const;
export type Excuse = (typeof EXCUSES)[number];

/** How a note begins that tells of a wait which the start has given up. The run's evidence repeats it as a warning. */
export const START_WARNING = 'At the start, ';

/** It follows a node's id in a note. Later faults on that node strike no server. */
export const ENDED_AS_JOB = ' has ended without having listened, and idles from now on';

/** A remark of the harness for the reader of the report: dropped operations, a node without a trace. */
export interface NoteEvent {
  readonly kind: 'note';
  readonly timeUs: Micros;
  readonly text: string;
  /** Present if the note tells of an end or a panic that is not a crash. */
  readonly excuse?: Excuse;
  /** That end or panic. Without an excuse, it is the crash of a companion. */
  readonly crash?: CrashEvent;
  /**
   * The nodes that are traitors from now on, because their first twin or amnesia begins. The fault's own event comes only
   * after its probe. Hosted nodes, whose lies are scripted, get no such note.
   */
  readonly traitors?: readonly NodeId[];
  /** A node without a disk that takes part again, and so has got its state from its peers. */
  readonly recovered?: NodeId;
  /** Until then, TCP's backoff keeps a simulated connection silent although its links work. It replaces an earlier such time. */
  readonly tcpWaitsUntilUs?: Micros;
  /** The same for each link that has such a connection. */
  readonly tcpWaits?: readonly TcpWait[];
}

export interface TcpWait {
  readonly from: NodeId;
  readonly to: NodeId;
  readonly untilUs: Micros;
}

/** Whether the event is an invocation or a completion. */
export function isOperation(event: RunEvent): event is OperationEvent {
  return event.kind === 'invoke' || event.kind === 'ok' || event.kind === 'fail' || event.kind === 'info';
}

/**
 * Whether the event is of an operation that a cluster may serve while it commits nothing, such as a watch, in a run whose
 * other workloads have real updates. It must not count as service, or it would hide that those updates are stuck.
 */
export function isAside(event: RunEvent): boolean {
  return isOperation(event) && event.isAside === true;
}

/** The fields of a value. Whatever is not an object has none. */
export function fields(value: Value | undefined): { readonly [key: string]: Value } {
  return isObject(value) ? (value as { readonly [key: string]: Value }) : {};
}

/** When the injection or heal began. Its event is recorded only after the probe. */
export function beganUsOf({ timeUs, beganUs = timeUs }: FaultEvent): Micros {
  return beganUs;
}

/** The crash that an event is or tells of, excused or not. */
export function crashIn(event: RunEvent): CrashEvent | undefined {
  return event.kind === 'crash' ? event : event.kind === 'note' ? event.crash : undefined;
}

/** Like {@link crashIn}, but without the survived stack traces and lines that are unclassified, or that the adapter calls harmless. */
export function provenCrashIn(event: RunEvent): CrashEvent | undefined {
  const crash = crashIn(event);
  const isOnlyLine = event.kind === 'note' && (event.excuse === 'unclassified' || event.excuse === 'harmless-line');
  return isOnlyLine && crash?.hasSurvived && crash.complaint ? undefined : crash;
}
