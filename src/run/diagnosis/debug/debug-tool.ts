import type { PowerFailureLosses } from '../../../backends/sim/files/file-system.js';
import { HostedSimNode } from '../../../backends/sim/hosted-node.js';
import type { SimNode } from '../../../backends/sim/node.js';
import type { Wiretap } from '../../../backends/sim/wiretap.js';
import type { CrashEvent } from '../../../core/history/events.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import type { Micros } from '../../../core/kernel/units.js';
import type { MachineId } from '../../../core/ports/programs.js';
import { GuestNode } from '../../../guests/hosting/guest-node.js';
import { ScriptProcess } from '../../../guests/javascript/process.js';
import { NativeProcess } from '../../../guests/linux/process.js';
import type { RunRecord } from '../../../results/store/run-record.js';
import type { Listeners } from '../../context/listeners.js';

/**
 * What one flag of `assay debug` does with a replay. The whole cluster stands still during each call, which may block.
 * If a method throws, the replay ends with that error.
 */
export interface DebugTool {
  readonly listeners?: Listeners;
  /** Called once, before the first replay. */
  open?(): Promise<void>;
  /** Called before the nodes boot, in each replay. It throws if the nodes cannot show what the flag asks for. */
  onStart?(replay: ReplayedCluster): void;
  /** Called when a guest has a new process, before its first turn. */
  onProcess?(node: SimNode, replay: ReplayedCluster): void;
  /** Called before a node's disk loses power. The function that it returns is called after that. */
  onPowerFailure?(node: SimNode, replay: ReplayedCluster): (losses: PowerFailureLosses) => void;
  /** Called at the moment, which may be inside a turn. It must change nothing in the cluster. */
  atMoment?(stop: StoppedReplay, replay: ReplayedCluster): void;
  /** Called after the moment, between two events, if the replay is to end there. It may change the cluster. */
  atLast?(runAlone: RunNodesOnly, replay: ReplayedCluster): void;
  beforeEvent?(): void;
  /** Called at the end of the run, while the nodes are still there. */
  beforeEnd?(): void;
  /** Called after each replay. It has a record if it went on to the end of the run. */
  onEnd?(record: ReplayEnding | undefined): void;
  /** Called once, after the last replay, also if that has failed. */
  close?(): Promise<void>;
}

/** How a whole replay has ended. The doctor's steps have no hash and no verdict. */
export type ReplayEnding = Partial<Pick<RunRecord, 'streamHash' | 'error' | 'verdict'>>;

/** Lets the nodes go on without clients and new faults, until `isDone` or for `mostUs`. */
export type RunNodesOnly = (isDone: () => boolean, mostUs: Micros) => void;

/** A cluster that is being replayed. */
export interface ReplayedCluster {
  readonly nowUs: Micros;
  /** What the wall clocks showed at the time 0. */
  readonly startMs: number;
  /** With the twins that have started so far. */
  readonly nodes: ReadonlyMap<NodeId, SimNode>;
  readonly companions: readonly MachineId[];
  /** Those of all machines, if some are fixed. */
  readonly addresses?: ReadonlyMap<MachineId, string> | undefined;
  /** @throws AssayError `bad-argument` that names the flag, if the run has no such node */
  node(id: string, flag: string): SimNode;
  /** Shows each packet of this replay to `wiretap`. */
  tap(wiretap: Wiretap): void;
  /** Keeps the replay from ending at the moment. It goes on as recorded, to the end of the run or until {@link end}. */
  goOn(): void;
  /** Ends the replay before the next event. A turn that has begun is finished first. */
  end(): void;
  /** Like {@link end}, and then starts another replay to the same moment, with these looks. */
  again(looks: readonly DebugTool[]): void;
}

/** Where a replay has stopped. */
export interface StoppedReplay {
  readonly timeUs: Micros;
  /** Continues "Stopped at 1.250 s, ": "as n1 enters `put`". */
  readonly why: string;
  /** The nodes that the moment is about. Empty if it is about none in particular. */
  readonly nodes: readonly NodeId[];
  /** Present if the one node in `nodes` is crashing: how that ends. */
  readonly crash?: CrashEvent;
  /** Present inside a turn: the thread of the one node in `nodes` that has come to the moment. */
  readonly thread?: number | undefined;
}

/** The node's running process, if that is a Linux program. */
export function linuxProcessOf(node: SimNode): NativeProcess | undefined {
  return node instanceof GuestNode && node.guest instanceof NativeProcess ? node.guest : undefined;
}

/** Whether Node's inspector can look into the node's running process. */
export function isJavaScript(node: SimNode): boolean {
  return node instanceof HostedSimNode || (node instanceof GuestNode && node.guest instanceof ScriptProcess);
}
