import type { CheckResult } from '../../core/contracts/checker.js';
import type { NodeStatus } from '../../core/history/events.js';
import type { NodeId } from '../../core/kernel/ids.js';
import type { Random } from '../../core/kernel/random.js';
import type { Clock } from '../../core/ports/clock.js';
import type { FunctionTracer } from '../../core/ports/functions.js';
import type { Identities } from '../../core/ports/keys.js';
import type { MachineId, ProgramRunner } from '../../core/ports/programs.js';
import type { AddressOf, Requests } from '../../core/ports/requests.js';
import type { ResolvedClusterOptions } from '../cluster.js';
import type { LinkNetwork } from '../network/network.js';
import type { SimNode } from './node.js';
import type { SimRequests } from './requests.js';
import type { BackoffTracker } from './streams/backoff-tracker.js';
import type { PendingResets } from './streams/resets.js';
import type { Twins } from './twins/twins.js';
import type { World } from './world.js';

/** What every simulated cluster has, whatever its nodes are. */
export interface SimContext {
  readonly world: World;
  /** The harness's clock. */
  readonly clock: Clock;
  readonly network: LinkNetwork;
  readonly address: AddressOf;
  readonly options: ResolvedClusterOptions;
}

/** The nodes of a simulated cluster: protocols that Assay hosts, or guests. */
export interface SimNodeSet {
  readonly identities?: Identities | undefined;
  readonly functions?: FunctionTracer | undefined;
  /** Absent if the nodes have no TCP. */
  readonly resets?: PendingResets;
  readonly stalls?: BackoffTracker | undefined;
  /** Absent if the nodes are no guests. */
  readonly twins?: Twins;
  readonly facts?: Readonly<Record<string, string>>;
  /** The machines that are no nodes. Default: none. */
  readonly companions?: ReadonlyMap<MachineId, SimNode>;
  readonly programs?: ProgramRunner | undefined;
  /** Those of all machines, if some are fixed. */
  readonly addresses?: ReadonlyMap<MachineId, string> | undefined;
  createNode(id: NodeId, random: Random): SimNode;
  /** How clients and the system's adapter reach the nodes. `direct` reaches `SimNode.handleRequest`. */
  requests(direct: SimRequests): { readonly ofClients: Requests; readonly ofHarness: Requests };
  /** Whether {@link start} boots the machines, because some wait for others. Default: all boot at once. */
  readonly startsInOrder?: boolean;
  /** Waits until the nodes can be used. */
  start?(): Promise<void>;
  /** A node's status. If this returns undefined, the adapter's `status` is called instead. */
  status?(node: NodeId): Promise<NodeStatus> | undefined;
  systemCalls?(): string | undefined;
  caveats?(): Record<string, string>;
  checks?(): CheckResult[];
  /** Reports the latest panics that the nodes have survived, when the simulation stops. */
  examineLogs?(): void;
  /** Delivers and saves the nodes' logs when the run has ended. */
  handOverLogs?(): void;
  /** Stops anything else that was started along with the nodes. */
  stop?(): void;
}
