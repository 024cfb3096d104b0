import { isRestartNemesis, leavesNodesRemoved } from '../../checkers/liveness/health.js';
import type { FaultEvent } from '../../core/history/events.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { type Micros, usFromMs } from '../../core/kernel/units.js';
import { type Clock, sleep } from '../../core/ports/clock.js';
import type { TargetLosses } from '../../core/ports/disk-loss.js';
import { hasTrait } from '../../core/ports/fault-kinds.js';
import {
  type Fault,
  type FaultKind,
  type Faults,
  type InjectedFault,
  nodesMostHitBy,
  nodesOf,
  stallsThread,
} from '../../core/ports/faults.js';
import { isFileOperation } from '../../core/ports/file-operations.js';
import type { FunctionEntryPoint, PausedEntry } from '../../core/ports/functions.js';
import type { MemberChangeTracker } from '../context/trackers/changed-members.js';
import type { FaultyNodes } from '../context/trackers/faulty-nodes.js';
import { stageOf } from '../plan/change-stages.js';

/** How often healing a held membership change polls whether other faults have released the nodes that it needs. */
const RETRY_US = 10_000;

const NO_NODE = { confirmed: false, detail: 'no further node may be faulty' } as const;

export interface ActiveFault {
  readonly id: number;
  readonly nemesis: string;
  readonly fault: Fault;
  readonly injected: InjectedFault;
  /** For a thread that is held at a function. Its node stays open to all other faults. */
  readonly heldAt?: FunctionEntryPoint;
}

export interface InjectorContext {
  readonly clock: Clock;
  readonly faults: Faults;
  readonly faulty: FaultyNodes;
  readonly record: (event: FaultEvent) => void;
  /** Called before an injection, which is recorded only once it is probed. */
  readonly onBegin?: ((id: number, fault: Fault, timeUs: Micros) => void) | undefined;
  /** Called before a heal. */
  readonly onHeal?: ((id: number, timeUs: Micros) => void) | undefined;
  readonly members?: MemberChangeTracker;
  /** The nodes that have had a twin or amnesia. The run goes on if one of them does not come back. Default: none. */
  readonly traitors?: ReadonlySet<NodeId>;
  /** Called when a removed node runs again, and begins to join the cluster. */
  readonly onJoining?: (node: NodeId) => void;
  /** Hooks around each `pause` fault. The nodes resume when `beforeResume` has resolved. */
  readonly pauses?:
    | {
        beforePause(nodes: readonly NodeId[]): void;
        beforeResume(nodes: readonly NodeId[]): Promise<void> | undefined;
      }
    | undefined;
}

/** Injects and heals a run's faults, records both, and knows which are in force. */
export class FaultInjector {
  /** The faults after whose heal a node did not come back. */
  private lost: Fault[] = [];
  private readonly active = new Map<number, ActiveFault>();
  /** Ids of faults that stay in force to the end of the run. */
  private readonly lasting = new Set<number>();
  /** Nodes that a fault has taken out of the cluster. */
  private readonly away = new Set<NodeId>();
  /** Nodes that never come back: a lasting fault has taken them out, or the harness has given up adding them back. */
  private readonly gone = new Set<NodeId>();
  /**
   * Nodes whose membership change is halted at a stage (`staysAt`). Any fault may hit them, except another membership
   * change.
   */
  private readonly held = new Set<NodeId>();
  /** Removed nodes that run again, but are no full members yet. A nemesis takes such a node only at its cue. */
  private readonly joining = new Set<NodeId>();
  /** By node that starts again after a crash: the id of that fault. Only a fault at a file operation may hit it. */
  private readonly restarting = new Map<NodeId, number>();
  /** By node: the id of the latest fault whose restart another fault has interrupted. That one releases the node. */
  private readonly interrupted = new Map<NodeId, number>();
  private lastId = 0;
  private calmUs: Micros = 0;
  private jumpedUs: Micros = 0;
  /** Number of faults whose probes are measuring a link or a disk. */
  private measurements = 0;
  private changes = 0;

  constructor(private readonly context: InjectorContext) {}

  get hasLostNode(): boolean {
    return this.lost.length > 0;
  }

  get faulty(): FaultyNodes {
    return this.context.faulty;
  }

  /** Descriptions of the faults in force. */
  inForce(): string[] {
    return [...this.active.values()].map(({ nemesis, fault }) => `${nemesis} ${describeTargets(fault)}`);
  }

  /** Those of these nodes that are neither away nor in a minority that is cut off. */
  unharmed(nodes: readonly NodeId[]): NodeId[] {
    const hit = this.faults.flatMap(({ fault, heldAt }) => {
      if (fault.kind !== 'cut') return heldAt ? [] : takenBy(fault);
      const side = nodesMostHitBy(fault);
      return 2 * side.length < nodes.length ? side : [];
    });
    return nodes.filter((node) => !hit.includes(node));
  }

  /** The faults in force. */
  get faults(): ActiveFault[] {
    return [...this.active.values()];
  }

  /** How many injections have begun. */
  get injections(): number {
    return this.lastId;
  }

  /** Whether an injection or a heal of a membership change is under way. */
  get isChangingMembers(): boolean {
    return this.changes > 0;
  }

  /** When the latest fault ended or, as far as is known now, will end. Lasting faults do not count. */
  get calmFromUs(): Micros {
    return Math.max(this.calmUs, this.measurements > 0 ? this.context.clock.nowUs() : 0);
  }

  /** The latest time that a wall clock has shown, which a jump may have put into the future. */
  get latestWallUs(): Micros {
    return this.jumpedUs;
  }

  /**
   * Sleeps while the caller's faults stay in force. It also moves {@link calmFromUs} to the end of that time, so that
   * other faults that wait for the cluster do not time out meanwhile.
   */
  hold(durationUs: Micros): Promise<void> {
    const { clock } = this.context;
    this.calmUs = Math.max(this.calmUs, clock.nowUs() + durationUs);
    return sleep(clock, durationUs);
  }

  /**
   * Whether the node is unavailable as a target, because another fault holds it.
   *
   * @param kinds the faults that the caller may inject
   * @param takesJoiner whether the caller wants the node even while it joins the cluster
   */
  isAway(node: NodeId, kinds: readonly FaultKind[], takesJoiner = false): boolean {
    if (this.away.has(node) || (this.joining.has(node) && !takesJoiner)) return true;
    return (this.held.has(node) || this.joining.has(node)) && kinds.includes('remove-member');
  }

  /** Whether one of these faults can begin at a file operation of this node. */
  mayInterrupt(node: NodeId, kinds: readonly FaultKind[]): boolean {
    const isFree =
      !this.isAway(node, kinds) || (this.restarting.has(node) && kinds.every((kind) => hasTrait(kind, 'kills')));
    return isFree && kinds.every((kind) => this.faulty.allows(kind, node));
  }

  /** Whether the fault would stop a node that another fault has stopped and not yet healed. */
  isBlocked(fault: Fault, at?: FunctionEntryPoint): boolean {
    const isOpen = (node: NodeId): boolean => node === at?.node && this.restartMetBy(fault, at) !== undefined;
    return takenBy(fault).some(
      (node) => !isOpen(node) && this.isAway(node, [fault.kind], true) && !this.gone.has(node),
    );
  }

  /** Injects a fault that stays in force to the end of the run. */
  async injectLasting(nemesis: string, fault: Fault, entered?: PausedEntry, losses?: TargetLosses): Promise<void> {
    const active = await this.inject(nemesis, fault, entered, losses);
    this.lasting.add(active.id);
    for (const node of takenBy(active.heldAt ? fault : active.fault)) this.gone.add(node);
  }

  /** Heals the faults that are left if a nemesis failed in the middle of a round. Lasting faults stay in force. */
  async healEverything(): Promise<void> {
    await this.healAll([...this.active.values()].filter(({ id }) => !this.lasting.has(id)));
  }

  /** Heals the latest fault first. Removed members are added back last, because that needs a leader. */
  async healAll(faults: readonly ActiveFault[]): Promise<void> {
    const isRemoval = ({ fault }: ActiveFault) => fault.kind === 'remove-member';
    const latestFirst = [...faults].reverse();
    for (const active of latestFirst.filter((each) => !isRemoval(each))) await this.heal(active);
    for (const active of latestFirst.filter(isRemoval)) await this.heal(active);
  }

  /**
   * Injects as much of the fault as {@link FaultyNodes} admits. If that is nothing, the result is never in force.
   *
   * @param entered a thread at which the fault begins. A stall keeps it there, and any other fault lets it go on.
   */
  async inject(nemesis: string, wanted: Fault, entered?: PausedEntry, losses?: TargetLosses): Promise<ActiveFault> {
    const { faults, clock, record } = this.context;
    if (entered && stallsThread(wanted)) return this.keepHeld(nemesis, entered);
    const fault = this.faulty.admit(wanted, (node) => !this.isAway(node, [wanted.kind]));
    if (fault !== wanted && nodesOf(fault).length === 0) {
      entered?.release();
      return { id: 0, nemesis, fault, injected: { probe: NO_NODE, undo: async () => NO_NODE } };
    }
    const id = ++this.lastId;
    const restart = entered && this.restartMetBy(fault, entered);
    if (restart) {
      this.interrupted.set(entered.node, restart);
      this.restarting.delete(entered.node);
    }
    // Mark the nodes before the injection, so that no other nemesis chooses them while it is in progress.
    for (const node of takenBy(fault)) this.away.add(node);
    if (fault.kind === 'pause') this.context.pauses?.beforePause(fault.nodes);
    const beganUs = clock.nowUs();
    this.context.members?.begin(id, fault, beganUs);
    this.context.onBegin?.(id, fault, beganUs);
    const injection = faults.inject(fault, losses);
    entered?.release();
    const injected = await this.probing(fault, injection);
    const active = { id, nemesis, fault, injected };
    this.active.set(id, active);
    const { probe } = injected;
    for (const node of stageOf(fault) && probe.confirmed ? takenBy(fault) : []) {
      this.away.delete(node);
      this.held.add(node);
    }
    record({
      kind: 'fault',
      timeUs: clock.nowUs(),
      beganUs,
      id,
      nemesis,
      phase: 'inject',
      fault,
      ...(entered && { at: entryOf(entered) }),
      probe,
    });
    return active;
  }

  /** The id of the fault whose restart this one would interrupt. */
  private restartMetBy(fault: Fault, { node, function: place }: FunctionEntryPoint): number | undefined {
    return isFileOperation(place) && takenBy(fault).includes(node) ? this.restarting.get(node) : undefined;
  }

  private keepHeld(nemesis: string, entered: PausedEntry): ActiveFault {
    const { node, thread, release } = entered;
    const [id, timeUs, at] = [++this.lastId, this.context.clock.nowUs(), entryOf(entered)];
    const fault = { kind: 'pause', nodes: [node], oneThread: true } as const;
    const probe = { confirmed: true, detail: `${node}: thread ${thread} is paused as it enters ${at.function}` };
    const undo = async () => {
      release();
      return { confirmed: true, detail: `${node}: thread ${thread} may run` };
    };
    const active = { id, nemesis, fault, injected: { probe, undo }, heldAt: at };
    this.active.set(id, active);
    this.context.record({ kind: 'fault', timeUs, beganUs: timeUs, id, nemesis, phase: 'inject', fault, at, probe });
    return active;
  }

  async heal({ id, nemesis, fault, injected, heldAt }: ActiveFault): Promise<void> {
    const { clock, record, pauses } = this.context;
    if (!this.active.delete(id)) return;
    if (pauses && fault.kind === 'pause' && !heldAt) await pauses.beforeResume(fault.nodes);
    if (stageOf(fault) && injected.probe.confirmed) await this.takeBack(takenBy(fault));
    const beganUs = clock.nowUs();
    this.context.onHeal?.(id, beganUs);
    if (hasTrait(fault.kind, 'kills')) for (const node of takenBy(fault)) this.restarting.set(node, id);
    const probe = await this.probing(
      fault,
      injected.undo((node) => this.beginJoin(node)),
    );
    if (injected.probe.confirmed && probe.confirmed) this.context.members?.end(id);
    if (!probe.confirmed && takenBy(fault).some((node) => !this.context.traitors?.has(node))) this.lost.push(fault);
    if (probe.confirmed && isRestartNemesis(nemesis)) for (const node of takenBy(fault)) this.regain(node);
    const event = { kind: 'fault', timeUs: clock.nowUs(), beganUs, id, nemesis, phase: 'heal', fault, probe } as const;
    this.calmUs = Math.max(this.calmUs, event.timeUs);
    if (fault.kind === 'clock-jump') this.jumpedUs = Math.max(this.jumpedUs, event.timeUs + usFromMs(fault.byMs));
    for (const node of heldAt ? [] : takenBy(fault)) {
      if (this.restarting.get(node) === id) this.restarting.delete(node);
      if (hasTrait(fault.kind, 'kills') && id <= (this.interrupted.get(node) ?? 0)) continue;
      // Another fault may have taken a node while it joined. That fault then releases it.
      const isReleased = fault.kind === 'remove-member' && this.joining.delete(node);
      if (leavesNodesRemoved(event)) this.gone.add(node);
      if (this.gone.has(node)) this.away.add(node);
      else if (!isReleased) this.away.delete(node);
    }
    record(event);
  }

  /** A crashed node has come back, which makes up for the restart in which it crashed. */
  private regain(node: NodeId): void {
    this.lost = this.lost.filter((fault) => !(hasTrait(fault.kind, 'restarts') && takenBy(fault).includes(node)));
  }

  private beginJoin(node: NodeId): void {
    this.away.delete(node);
    this.joining.add(node);
    this.context.onJoining?.(node);
  }

  /** Waits for exclusive use of the nodes, because finishing a held membership change may wipe their disks. */
  private async takeBack(nodes: readonly NodeId[]): Promise<void> {
    while (nodes.some((node) => this.away.has(node) && !this.gone.has(node))) await sleep(this.context.clock, RETRY_US);
    for (const node of nodes) {
      this.held.delete(node);
      this.away.add(node);
    }
  }

  /**
   * Returns `work`, an injection or healing with its probe. For a link fault or a slow disk, the cluster counts as
   * disturbed until `work` ends, because the fault takes effect long before its probe is done. Other probes do not
   * count: they may themselves be waiting for the disturbance to end.
   */
  private probing<Result>(fault: Fault, work: Promise<Result>): Promise<Result> {
    if ('links' in fault || fault.kind === 'disk-slow') {
      const end = () => this.measurements--;
      this.measurements++;
      work.then(end, end);
    } else if (fault.kind === 'remove-member') {
      const end = () => this.changes--;
      this.changes++;
      work.then(end, end);
    }
    return work;
  }
}

function entryOf({ thread: _, release: __, ...entry }: PausedEntry): FunctionEntryPoint {
  return entry;
}

function takenBy(fault: Fault): NodeId[] {
  return hasTrait(fault.kind, 'takes-away') ? nodesOf(fault) : [];
}

/** Names the fault's targets briefly enough for the progress line: "n1 n3", "n2→n1 n2→n3" or "12 links". */
function describeTargets(fault: Fault): string {
  if ('nodes' in fault) return fault.nodes.join(' ');
  if (fault.links.length > 3) return `${fault.links.length} links`;
  return fault.links.map(({ from, to }) => `${from}→${to}`).join(' ');
}
