import type { NemesisContext } from '../../../core/contracts/nemesis.js';
import { areGuests } from '../../../core/contracts/node-traits.js';
import { declaredQuorums } from '../../../core/contracts/quorums.js';
import { toleranceOf } from '../../../core/contracts/tolerance.js';
import { count } from '../../../core/kernel/count.js';
import { majority, type NodeId, nodeIdsOfRun } from '../../../core/kernel/ids.js';
import { hasTrait } from '../../../core/ports/fault-kinds.js';
import type { Fault, FaultKind } from '../../../core/ports/faults.js';
import { describeFaultyLimit, makesFaulty } from '../../plan/most-faulty.js';
import { quorumForFaults, type RunPlan } from '../../plan/plan-run.js';

/**
 * Knows which nodes have been traitors. With the option `mostFaulty` it also counts crashed nodes, and keeps faults from all
 * further nodes. So it does for nodes without a disk, which count until they have recovered.
 */
export class FaultyNodes {
  /** How often a node was spared a fault. */
  spared = 0;
  private readonly faulty: NodeId[] = [];
  private readonly nodes: readonly NodeId[];
  private readonly most: number | undefined;
  private readonly recoversFromPeers: boolean;
  private readonly promised: ReturnType<typeof toleranceOf>;
  private readonly quorum: number;
  private readonly onlyCopies: boolean;
  /** Whether the run's first traitors are still to come. A crash must not take their places, or they could seldom lead. */
  private isReserved: boolean;

  constructor(plan: RunPlan) {
    const { system, systemOptions, options, traits, nemeses } = plan;
    // A cluster that needs all its nodes still gets faults.
    this.quorum = Math.min(quorumForFaults(plan), options.nodes - 1);
    this.nodes = nodeIdsOfRun(options);
    const { serving, commit } = declaredQuorums(system, systemOptions, options.nodes);
    this.recoversFromPeers = system.recoversFromPeers === true && options.mostFaulty === undefined;
    // The others must be a quorum, and some copy of each commit must remain.
    this.most = this.recoversFromPeers ? Math.min(options.nodes - serving, commit - 1) : options.mostFaulty;
    this.promised = toleranceOf(system, systemOptions, options.nodes);
    this.onlyCopies = areGuests(system, traits);
    this.isReserved = nemeses.some(
      ({ kinds, episode = 1, after, cue, at }) => kinds.includes('byzantine') && episode === 1 && !(after ?? cue ?? at),
    );
  }

  /** What a nemesis is told. */
  get known(): Pick<NemesisContext<unknown>, 'tolerated' | 'quorum' | 'faulty' | 'onlyCopies'> {
    const { faulty, quorum, onlyCopies } = this;
    const tolerated = (this.recoversFromPeers ? undefined : this.most) ?? this.promised?.traitors;
    return {
      ...(tolerated !== undefined && { tolerated }),
      ...(quorum > majority(this.nodes.length) && { quorum }),
      ...(onlyCopies && { onlyCopies, faulty }),
    };
  }

  /** Whether faults of this kind cannot strike every node. */
  limits(kind: FaultKind): boolean {
    return this.most !== undefined && makesFaulty(kind, this.promised?.durable);
  }

  /** The wanted node if faults of these kinds may strike it, and otherwise one that they may strike. */
  victimFor(kinds: readonly FaultKind[], wanted: NodeId): NodeId {
    const isAllowed = kinds.every((kind) => this.allows(kind, wanted));
    return isAllowed ? wanted : (this.faulty[0] ?? wanted);
  }

  allows(kind: FaultKind, node: NodeId): boolean {
    if (!this.limits(kind) || this.faulty.includes(node) || !this.nodes.includes(node)) return true;
    return this.faulty.length < (this.most ?? 0) && (kind === 'byzantine' || !this.isReserved);
  }

  /**
   * The fault on those of its nodes that it may strike, which count as faulty from now on. A crash that may strike none
   * goes to a node that is faulty already and `isFree`. The result may have no nodes.
   */
  admit(fault: Fault, isFree: (node: NodeId) => boolean): Fault {
    const { kind } = fault;
    if (!('nodes' in fault) || (kind !== 'byzantine' && !this.limits(kind))) return fault;
    const struck: NodeId[] = [];
    for (const node of fault.nodes) {
      if (!this.allows(kind, node)) continue;
      struck.push(node);
      if (this.nodes.includes(node) && !this.faulty.includes(node)) this.faulty.push(node);
    }
    if (kind === 'byzantine') this.isReserved = false;
    if (struck.length === fault.nodes.length) return fault;
    this.spared += fault.nodes.length - struck.length;
    const nodes = struck.length === 0 && hasTrait(kind, 'takes-away') ? this.faulty.filter(isFree).slice(0, 1) : struck;
    return { ...fault, nodes } as Fault;
  }

  /** Call when a node without a disk has its state again. Returns whether it had counted as faulty. */
  release(node: NodeId): boolean {
    const at = this.recoversFromPeers ? this.faulty.indexOf(node) : -1;
    if (at >= 0) this.faulty.splice(at, 1);
    return at >= 0;
  }

  /** What the run has left out. Undefined if nothing. */
  get untested(): string | undefined {
    const { most, spared, promised } = this;
    if (most === undefined || spared === 0) return undefined;
    const limit = this.recoversFromPeers
      ? `more than ${count(most, 'node')} without ${most === 1 ? 'its' : 'their'} state at a time`
      : describeFaultyLimit(most, promised?.durable);
    return `${limit} (a fault skipped another node ${count(spared, 'time')})`;
  }
}
