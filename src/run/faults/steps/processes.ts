import { RAFT_STEPS } from '../../../core/contracts/raft-steps.js';
import type { System } from '../../../core/contracts/system.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import { msFromUs, usFromMs } from '../../../core/kernel/units.js';
import { type Fault, type FaultKind, LOSE_ALL_UNSYNCED, type PowerDamage } from '../../../core/ports/faults.js';
import type { PausedEntry } from '../../../core/ports/functions.js';
import type { ActiveFault } from '../../cluster/fault-injector.js';
import { MissingFeature, type Stage, Stall } from './stage.js';

/** The faults that a script may use. */
export interface ScriptFaults {
  readonly kinds: readonly FaultKind[];
  readonly damage: readonly PowerDamage[];
}

/** A server may not finish its start without a quorum. The steps must give it one well before that counts as a failure. */
const LONGEST_START_US = usFromMs(12_000);

/**
 * Pauses, crashes, restarts and removes the nodes of a script, and begins its other faults. Steps go on while the probes
 * of those faults are under way.
 */
export class Processes {
  private readonly stopped = new Map<NodeId, { readonly kind: FaultKind; readonly injected: Promise<ActiveFault> }>();
  private readonly returning = new Map<NodeId, Promise<void>>();
  private readonly changes: Promise<ActiveFault>[] = [];
  private readonly learners = new Map<NodeId, Promise<ActiveFault>>();
  private readonly promotions: Promise<void>[] = [];
  private readonly others: Promise<ActiveFault>[] = [];
  private readonly heldSyncs = new Map<NodeId, Promise<ActiveFault>>();

  constructor(
    private readonly stage: Stage,
    readonly faults: ScriptFaults,
    private readonly system: Pick<
      System,
      'changeStages' | 'leastMembers' | 'maintenanceActions' | 'backupActions' | 'recoversFromPeers'
    >,
  ) {}

  /** The fault that has stopped the node. */
  faultOf(node: NodeId): FaultKind | undefined {
    return this.stopped.get(node)?.kind;
  }

  get hasChangedMembers(): boolean {
    return this.changes.length > 0;
  }

  get hasDisks(): boolean {
    return !this.system.recoversFromPeers;
  }

  isFree(node: NodeId): boolean {
    return !this.stopped.has(node) && !this.returning.has(node);
  }

  /** @param entered the place at which the fault begins */
  async stop(node: NodeId, kind: 'pause' | 'kill' | 'power', entered?: PausedEntry): Promise<void> {
    const { stage } = this;
    if (this.stopped.has(node)) throw new Stall(`${node} is already paused or down`);
    const or = this.returning.get(node);
    if (or) await stage.watch({ goal: () => false, or, missed: `${node} has not answered since its return` });
    const nodes = [node];
    const fault: Fault =
      kind === 'power' ? { kind, nodes, damage: [...this.faults.damage, LOSE_ALL_UNSYNCED] } : { kind, nodes };
    this.stopped.set(node, { kind, injected: stage.context.injector.inject(RAFT_STEPS, fault, entered) });
    if (kind === 'pause') return;
    stage.view.of(node).role = 'follower';
    const held = this.heldSyncs.get(node);
    this.heldSyncs.delete(node);
    if (held) await stage.context.injector.heal(await held);
  }

  /** Injects a fault that lasts until {@link restoreAll}. */
  begin(fault: Fault): Promise<ActiveFault> {
    const injected = this.stage.context.injector.inject(RAFT_STEPS, fault);
    // The end of the script awaits it, and throws its error.
    injected.catch(() => {});
    this.others.push(injected);
    return injected;
  }

  /** No sync of the node ends before its crash, or before a few elections have passed. */
  async holdSyncs(node: NodeId): Promise<void> {
    if (!this.hasDisks) throw new MissingFeature('the nodes store nothing');
    if (this.heldSyncs.has(node)) return;
    const byMs = msFromUs(this.stage.context.patienceUs / 2);
    const injected = this.begin({ kind: 'disk-slow', nodes: [node], byMs, isHeld: true });
    this.heldSyncs.set(node, injected);
    await injected;
  }

  /** @throws Stall unless the node has complied */
  async takeSnapshot(node: NodeId): Promise<void> {
    const { maintenanceActions, backupActions } = this.system;
    const action = maintenanceActions?.find((name) => /snap/i.test(name) && !backupActions?.includes(name));
    if (!action) throw new MissingFeature('no maintenance action of the adapter takes a snapshot');
    const { injected } = await this.begin({ kind: 'maintenance', nodes: [node], action });
    if (!injected.probe.confirmed)
      throw new Stall(`${node} has taken no snapshot (${injected.probe.detail})`, 'likely');
  }

  /** Resolves when the node runs again. After a crash, it must also have answered or have sent a message. */
  async bringBack(node: NodeId): Promise<void> {
    const kind = this.faultOf(node);
    if (!kind) throw new Stall(`${node} is neither paused nor down`);
    const { healed } = await this.beginHeal(node);
    if (kind !== 'pause') await this.untilBack(node, healed);
  }

  /** Resolves when a node that is restarting has sent a message, or when its heal has ended. */
  async untilBack(node: NodeId, healed: Promise<void>): Promise<void> {
    await this.stage.watch({ goal: (event) => event?.phase === 'sent' && event.from === node, or: healed });
  }

  /**
   * Asks the leader to remove a node, or to make it a learner, until {@link restoreAll}.
   *
   * @returns whether the change was made, which may take until all messages pass again
   * @throws Stall at once if the system does not allow the change
   */
  remove(node: NodeId, how: { readonly staysAt?: 'learner'; readonly via?: NodeId }): Promise<boolean> {
    const { staysAt } = how;
    const { injector, nodes } = this.stage.context;
    const { changeStages, leastMembers = 1 } = this.system;
    if (staysAt && !changeStages)
      throw new Stall('the adapter has no `changeStages` to say if there are learners', 'surely');
    if (staysAt && !changeStages?.includes(staysAt)) throw new MissingFeature('the server has no learners');
    if (nodes.length - this.changes.length <= leastMembers)
      throw new Stall(`the adapter needs ${leastMembers} members`, 'surely');
    if (!this.isFree(node) || injector.isAway(node, ['remove-member'])) throw new Stall(`another fault holds ${node}`);
    const fault = { kind: 'remove-member', nodes: [node], wipe: false, ...how } as const;
    const injected = injector.inject(RAFT_STEPS, fault);
    this.changes.push(injected);
    if (staysAt) this.learners.set(node, injected);
    return injected.then(({ injected: { probe } }) => probe.confirmed);
  }

  /** Heals the fault that has made the node a learner. A step may go on until it is `promoted`. */
  async beginPromotion(node: NodeId): Promise<{ readonly promoted: Promise<void> }> {
    const injected = this.learners.get(node);
    if (!injected) throw new Stall(`${node} is no learner`, 'surely');
    this.learners.delete(node);
    this.changes.splice(this.changes.indexOf(injected), 1);
    const promoted = this.stage.context.injector.heal(await injected);
    this.promotions.push(promoted);
    return { promoted };
  }

  /**
   * Lets all messages pass, and then heals the faults.
   *
   * @param but a node that stays paused or down
   */
  async restoreAll(but?: NodeId): Promise<void> {
    await this.stage.lift();
    for (const node of [...this.stopped.keys()]) if (node !== but) await this.beginHeal(node);
    await Promise.all([...this.returning.values(), ...this.promotions.splice(0)]);
    this.heldSyncs.clear();
    this.learners.clear();
    for (const begun of [this.others, this.changes])
      await this.stage.context.injector.healAll(await Promise.all(begun.splice(0)));
  }

  /** Like {@link bringBack}, but waits for no message, so a step may go on meanwhile. */
  async beginHeal(node: NodeId): Promise<{ readonly healed: Promise<void> }> {
    const { injector, clock } = this.stage.context;
    const active = (await this.stopped.get(node)?.injected) as ActiveFault;
    this.stopped.delete(node);
    const overdue = clock.setTimer(LONGEST_START_US, () =>
      this.stage.interrupt(`${node} does not finish its start without a quorum`),
    );
    const healed = injector.heal(active).then(() => {
      clock.clearTimer(overdue);
      this.returning.delete(node);
    });
    this.returning.set(node, healed);
    return { healed };
  }
}
