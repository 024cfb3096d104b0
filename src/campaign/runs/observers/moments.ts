import type { RunEvent } from '../../../core/history/events.js';
import { messageType } from '../../../core/history/message-type.js';
import { nodeChangeOf } from '../../../core/history/protocols.js';
import { kindOfDiskStep } from '../../../core/history/signs.js';
import { nameInGroup } from '../../../core/history/trace-vocabulary.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import { nodeIdsOfRun } from '../../../core/kernel/ids.js';
import type { Micros } from '../../../core/kernel/units.js';
import { usFromMs } from '../../../core/kernel/units.js';
import type { Link } from '../../../core/ports/faults.js';
import { findingsOf, provenAtUs } from '../../../results/verdict/findings.js';
import type { RunRequest } from '../run-request.js';
import type { InjectionPoint } from './moment.js';
import type { RunObserver } from './observer.js';

/** Name of the moment at which a node broke a rule. */
export const VIOLATION_MOMENT = 'violation';

/**
 * How many occurrences of the same step on a node, or of the same message type on a link, count as moments. Later ones
 * rarely add anything.
 */
const OCCURRENCES = 2;

/** Collects the moments of a run between `afterUs` and `untilUs`, both measured from the start of the load. */
export class MomentCollector {
  readonly all: InjectionPoint[] = [];
  private startUs = Number.POSITIVE_INFINITY;
  private readonly seen = new Map<string, number>();
  private readonly leaders = new Set<NodeId>();

  constructor(
    private readonly nodes: readonly NodeId[],
    private readonly afterUs: Micros,
    private readonly untilUs: Micros,
  ) {}

  readonly onEvent = (event: RunEvent): void => {
    if (event.kind === 'phase' && event.phase === 'load') this.startUs = event.timeUs;
    if (event.kind === 'status') this.setRole(event.node, event.status.role);
    if (event.kind !== 'trace' || event.name === 'Send' || event.name === 'Receive') return;
    this.setRole(event.node, nodeChangeOf(event, this.nodes)?.role);
    this.add(event.timeUs, event.node, nameInGroup(event));
  };

  readonly onSend = (timeUs: Micros, { from, to }: Link, message: unknown): void => {
    this.add(timeUs, from, messageType(message), to);
  };

  readonly onDiskStep = (timeUs: Micros, node: NodeId, step: string, path: string): void => {
    this.add(timeUs, node, kindOfDiskStep(step, path));
  };

  /** Adds the moment at which a node broke a rule. A fault right then may keep the cluster from repairing the damage. */
  addViolation(timeUs: Micros, node: NodeId): void {
    this.add(timeUs, node, VIOLATION_MOMENT);
  }

  private setRole(node: NodeId, role: string | undefined): void {
    if (role === 'leader') this.leaders.add(node);
    else if (role !== undefined) this.leaders.delete(node);
  }

  private add(timeUs: Micros, node: NodeId, name: string, to?: NodeId): void {
    const atUs = timeUs - this.startUs;
    if (atUs <= this.afterUs || atUs >= this.untilUs) return;
    const isLeader = this.leaders.has(node);
    const key = `${node} ${name} ${to} ${isLeader}`;
    const times = this.seen.get(key) ?? 0;
    if (times >= OCCURRENCES) return;
    this.seen.set(key, times + 1);
    this.all.push({ atUs, node, name, to, isLeader });
  }
}

/** Collects the moments after the last fault of a run's schedule. */
export function momentsObserver({ options }: RunRequest): RunObserver {
  const afterUs = (options.schedule?.faults.at(-1)?.fromUs ?? 0) + 1;
  const moments = new MomentCollector(nodeIdsOfRun(options), afterUs, usFromMs(options.timeLimitMs));
  return {
    onEvent: moments.onEvent,
    onSend: moments.onSend,
    onDiskStep: moments.onDiskStep,
    conclude({ checks }) {
      const cause = findingsOf(checks)[0]?.anomaly;
      if (cause?.nodes?.[0] !== undefined) moments.addViolation(provenAtUs(cause), cause.nodes[0]);
      return { moments: moments.all };
    },
  };
}
