import { type ReadOrUpdate, readOrUpdateOf } from '../../checkers/liveness/availability.js';
import type { LivenessChecks } from '../../checkers/liveness/liveness.js';
import type { Wait } from '../../core/contracts/waits.js';
import type { NodeStatus, Operation, RunEvent } from '../../core/history/events.js';
import { isAside } from '../../core/history/events.js';
import type { QuiescenceEvent } from '../../core/history/liveness-events.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { getOrAdd } from '../../core/kernel/maps.js';
import { type Micros, usFromMs } from '../../core/kernel/units.js';
import type { RunOptions } from '../../results/store/run-record.js';

/** A service is out once this many of its operations in a row have ended without success. A quiet time shows nothing. */
const LEAST_UNSERVED = 3;

/**
 * Notices a wait that has lasted as long as `giveUpMs` allows. That proves nothing, because the cluster may be slow. The
 * watch only reads events, so the run has the same ones as without it.
 */
export class WaitWatch {
  /** The faults whose heal has begun. One stays in force until its nodes are back. */
  private readonly healing = new Set<number>();
  /** When a fault or a heal last began or ended. Each wait begins again then. */
  private changedUs: Micros = 0;
  private hasServed = false;
  private readonly unserved = new Map<ReadOrUpdate, { readonly sinceUs: Micros; operations: number }>();
  private readonly standings = new Map<NodeId, { readonly commitIndex: number; readonly sinceUs: Micros }>();
  private readonly downSinceUs = new Map<NodeId, Micros>();
  private isJudging = false;

  constructor(
    private readonly limitsMs: NonNullable<RunOptions['giveUpMs']>,
    private readonly liveness: LivenessChecks,
  ) {}

  onChange(timeUs: Micros): void {
    this.changedUs = timeUs;
    this.hasServed = false;
    this.unserved.clear();
  }

  onHealBegun(id: number, timeUs: Micros): void {
    this.healing.add(id);
    this.onChange(timeUs);
  }

  /** Call it after the liveness checks have seen the event. Returns the wait that is overdue now, if any. */
  observe(event: RunEvent): Wait | undefined {
    if (isAside(event)) return undefined;
    switch (event.kind) {
      case 'phase':
        this.isJudging = event.phase !== 'setup' && event.phase !== 'end';
        return undefined;
      case 'fault':
        if (event.phase === 'heal') this.healing.delete(event.id);
        this.onChange(event.timeUs);
        return undefined;
      case 'ok':
      case 'fail':
      case 'info':
        return this.observeOutcome(event, event.kind === 'ok', event.timeUs);
      case 'status':
        return this.observeStatus(event.node, event.status, event.timeUs);
      default:
        return undefined;
    }
  }

  /** The same for the last phase, as long as it waits for the cluster to converge. */
  observeLastPhase(event: QuiescenceEvent): Wait | undefined {
    const { lastPhase } = this.liveness;
    const { kind, timeUs } = event;
    this.isJudging = lastPhase?.convergence.pending() !== undefined;
    if (kind === 'asked') return this.observeOutcome(event.operation, event.answer.type === 'ok', timeUs);
    if (kind !== 'statuses' || !lastPhase) return undefined;
    const { statuses } = lastPhase;
    return statuses.nodes.map((node) => this.observeStatus(node, statuses.of(node), timeUs)).find(Boolean);
  }

  private observeOutcome(operation: Operation, isServed: boolean, timeUs: Micros): Wait | undefined {
    const service = readOrUpdateOf(operation);
    if (isServed) {
      this.hasServed = true;
      this.unserved.delete(service);
      return undefined;
    }
    const outage = getOrAdd(this.unserved, service, () => ({ sinceUs: timeUs, operations: 0 }));
    if (++outage.operations < LEAST_UNSERVED || !this.isOverdue('service', outage.sinceUs, timeUs)) return undefined;
    return this.isHealed || this.liveness.healedMajority?.awaits(timeUs) === 'service' ? 'service' : undefined;
  }

  private observeStatus(node: NodeId, status: NodeStatus, timeUs: Micros): Wait | undefined {
    const { commitIndex, up, holdsNoReplica } = status;
    if (up) this.downSinceUs.delete(node);
    else getOrAdd(this.downSinceUs, node, () => timeUs);
    if (holdsNoReplica) this.standings.delete(node);
    else if (commitIndex !== undefined && commitIndex !== this.standings.get(node)?.commitIndex)
      this.standings.set(node, { commitIndex, sinceUs: timeUs });
    // A cluster that does not serve has another failure than one node's, which may be new.
    if (!this.hasServed || [...this.unserved.values()].some(({ operations }) => operations >= LEAST_UNSERVED))
      return undefined;
    if (up) return this.staysBehind(node, timeUs) ? 'catch-up' : undefined;
    return this.staysDown(node, timeUs) ? 'restart' : undefined;
  }

  private staysBehind(node: NodeId, nowUs: Micros): boolean {
    const { catchUp, healedMajority, health, lastPhase } = this.liveness;
    const own = this.standings.get(node);
    if (!own || !this.isOverdue('catch-up', own.sinceUs, nowUs)) return false;
    if ([...this.standings.values()].every(({ commitIndex }) => commitIndex <= own.commitIndex)) return false;
    if (lastPhase || healedMajority?.awaitsNode(node, nowUs)) return true;
    const isRejoining = health.timeline.had({ node, kind: 'remove-member', fromUs: nowUs });
    return this.isHealed && (isRejoining || catchUp?.awaitsNode(node, nowUs) === true);
  }

  /** No run waits for a node that has crashed, or for a traitor. */
  private staysDown(node: NodeId, nowUs: Micros): boolean {
    const { crashed, traitors } = this.liveness.health;
    const isAwaited = this.isHealed && !crashed.has(node) && !traitors.has(node);
    return isAwaited && this.isOverdue('restart', this.downSinceUs.get(node) ?? nowUs, nowUs);
  }

  private get isHealed(): boolean {
    return this.liveness.health.inForce().every(({ id }) => this.healing.has(id));
  }

  private isOverdue(wait: Wait, sinceUs: Micros, nowUs: Micros): boolean {
    const { health } = this.liveness;
    const limitMs = this.limitsMs[wait];
    if (limitMs === undefined || !this.isJudging) return false;
    const fromUs = Math.max(sinceUs, this.changedUs, health.tcp.untilUs);
    return nowUs > fromUs && health.usableUs(fromUs, nowUs) >= health.slowdown * usFromMs(limitMs);
  }
}
