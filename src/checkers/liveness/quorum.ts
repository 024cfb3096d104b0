import { enumerated } from '../../core/kernel/count.js';
import { majority, type NodeId } from '../../core/kernel/ids.js';
import { hasTrait } from '../../core/ports/fault-kinds.js';
import { affectsOnlyNodes, type Fault, nodesOf } from '../../core/ports/faults.js';
import type { HealthTracker } from './health.js';

/** Enough nodes to serve clients. They run, and all links among them work. */
interface Quorum {
  readonly nodes: readonly NodeId[];
  /**
   * Whether these nodes are completely cut off from the other running nodes. Always false during a membership change,
   * because some node may not know of the change, and once there is a traitor.
   */
  readonly isAlone: boolean;
  /** The same, but also during a membership change, and apart from traitors. */
  readonly isSealed: boolean;
}

/** What a cluster needs in order to serve clients. */
export interface QuorumRule {
  readonly nodes: readonly NodeId[];
  readonly quorum: number;
  /** How many of fewer members it needs. Default: a majority. */
  readonly servingAmong?: ((members: number) => number) | undefined;
  /** Whether a removed node that could not be added again stays down. Otherwise it runs with its data. Default: false. */
  readonly outsidersStayDown?: boolean;
  /** Whether a quorum is also sought while a node is removed. Default: false. */
  readonly modelsRemovals?: boolean;
  /** Knows the nodes that a quorum must do without. Default: there are none. */
  readonly faulty?: Pick<HealthTracker, 'traitors' | 'copied' | 'forgetful' | 'promise' | 'toleratedAmong'>;
}

/**
 * Finds a quorum of running, connected nodes. Undefined if there is none, or if a fault is in force whose effect is not
 * modelled. Modelled are faults that stop nodes, cut links, or hold a node at one stage of a membership change, and as
 * many twins or amnesias as the system tolerates.
 */
export function healthyQuorum(health: HealthTracker, rule: QuorumRule): Quorum | undefined {
  const events = health.unhealed();
  // If the probe did not confirm a membership change, the members are unknown.
  if (events.some(({ fault, probe }) => fault.kind === 'remove-member' && !probe.confirmed)) return undefined;
  return quorumUnder(
    events.map(({ fault }) => fault),
    { ...rule, faulty: health },
  );
}

/** The nodes that these faults have taken out of the cluster's configuration. */
export function nodesRemovedBy(faults: readonly Fault[]): NodeId[] {
  return faults.flatMap((fault) => (fault.kind === 'remove-member' && !fault.staysAt ? fault.nodes : []));
}

/**
 * Names the faults that the harness has not healed, if they leave no quorum that could recover: "the cut fault of
 * schedule".
 */
export function faultsWithoutQuorum(health: HealthTracker, rule: QuorumRule): string | undefined {
  const events = (rule.outsidersStayDown ? health.unhealed() : health.inForce()).filter(
    ({ fault }) => fault.kind === 'cut' || hasTrait(fault.kind, 'takes-away'),
  );
  const faults = events.map(({ fault }): Fault => ('nodes' in fault ? { kind: 'kill', nodes: fault.nodes } : fault));
  if (events.length === 0 || quorumUnder(faults, { ...rule, faulty: health }) !== undefined) return undefined;
  return enumerated([...new Set(events.map(({ fault, nemesis }) => `the ${fault.kind} fault of ${nemesis}`))]);
}

/** Like {@link healthyQuorum}, under these faults. */
export function quorumUnder(
  faults: readonly Fault[],
  { nodes, quorum, servingAmong = majority, modelsRemovals, faulty }: QuorumRule,
): Quorum | undefined {
  const traitors = faulty?.copied ?? new Set<NodeId>();
  if (faulty && traitors.size > faulty.toleratedAmong(nodes.length)) return undefined;
  const stopped = new Set(traitors);
  const cut = new Set<string>();
  const learners: NodeId[] = [];
  const leaving: NodeId[] = [];
  for (const fault of faults) {
    // The clients may run on the companion that it strikes, or the nodes may need that.
    if (nodesOf(fault).some((machine) => !nodes.includes(machine))) return undefined;
    if (fault.kind === 'byzantine' && affectsOnlyNodes(traitors, fault)) continue;
    if (fault.kind === 'cut') for (const { from, to } of fault.links) cut.add(`${from} ${to}`);
    else if (hasTrait(fault.kind, 'stops') && 'nodes' in fault) for (const node of fault.nodes) stopped.add(node);
    // A removed node counts as leaving, because the others may not know yet that its removal is committed.
    else if (fault.kind === 'remove-member' && (fault.staysAt || modelsRemovals))
      (fault.staysAt === 'learner' ? learners : leaving).push(...fault.nodes);
    else return undefined;
  }
  // Give up if several nodes are leaving. Starting another change ends the previous joint configuration, so any of them
  // may already be gone.
  if (leaving.length > 1) return undefined;
  const isChanging = learners.length + leaving.length > 0;
  // A Byzantine system promises its quorum only for the whole cluster, and a majority may be too few.
  if (isChanging && faulty?.promise) return undefined;
  const voters = nodes.filter((node) => !learners.includes(node));
  const electorates = [voters, voters.filter((node) => !leaving.includes(node))];
  // A system that needs more than a majority needs no fewer nodes during a change.
  const neededOf = (all: readonly NodeId[]): number =>
    all === voters && quorum > majority(nodes.length) ? quorum : servingAmong(all.length);
  // A traitor's lies may outlast their heal. After its request for a far view, for example, PBFT ignores its honest ones.
  const counts = (node: NodeId): boolean => !faulty?.forgetful.has(node) && !faulty?.traitors.has(node);
  const decides = (group: readonly NodeId[]): boolean =>
    isChanging
      ? electorates.every((all) => all.filter((node) => group.includes(node) && counts(node)).length >= neededOf(all))
      : group.filter(counts).length >= quorum;
  const running = nodes.filter((node) => !stopped.has(node));
  const works = (from: NodeId, to: NodeId): boolean => !cut.has(`${from} ${to}`);
  for (const first of running) {
    // Grow a fully connected group greedily. In a complex partition this may miss a quorum, and that period is then not
    // judged.
    const group = [first];
    for (const node of running)
      if (node !== first && group.every((inside) => works(inside, node) && works(node, inside))) group.push(node);
    const others = running.filter((node) => !group.includes(node));
    // Skip a group that excludes a learner: a learner never campaigns, so if it is cut off, it may redirect clients to
    // a dead leader for ever.
    if (!decides(group) || others.some((node) => learners.includes(node))) continue;
    // Skip a group with a removed node, which may depose every leader (thesis §4.2.3).
    if (group.some((node) => nodesRemovedBy(faults).includes(node))) continue;
    const isSealed = group.every((inside) => others.every((out) => !works(inside, out) && !works(out, inside)));
    const isAlone = isSealed && !isChanging && traitors.size === 0;
    return { nodes: running.filter((node) => group.includes(node)), isAlone, isSealed };
  }
  return undefined;
}
