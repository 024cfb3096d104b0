import type { RunEvent } from '../../../core/history/events.js';
import { kindOfDiskStep, kindOfMessage, logLineTemplate } from '../../../core/history/signs.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import type { Micros } from '../../../core/kernel/units.js';
import { hasTrait } from '../../../core/ports/fault-kinds.js';
import { type Link, nodesOf } from '../../../core/ports/faults.js';

/** Caps the kinds of log lines, because a guest that logs random words would make every run look new. */
const MOST_KINDS_OF_LINES = 100;

/** A crash within this time after a disk step or a sent message is attributed to that step or message. */
const SOON_US = 5000;

/**
 * Collects the coverage points of a run of guests, other than message orders: kinds of log lines, orders of disk steps,
 * the step or message after which a node crashed, and the first message that it sent after its restart.
 */
export class GuestCoverage {
  readonly reached = new Set<string>();
  private readonly lines = new Set<string>();
  private readonly steps = new Map<NodeId, string>();
  private readonly latest = new Map<NodeId, { readonly timeUs: Micros; readonly sign: string }>();
  private readonly restarted = new Set<NodeId>();

  readonly onLogLine = (_: Micros, _node: NodeId, line: string): void => {
    if (this.lines.size >= MOST_KINDS_OF_LINES) return;
    const kind = logLineTemplate(line);
    this.lines.add(kind);
    this.reached.add(`logged ${kind}`);
  };

  readonly onDiskStep = (timeUs: Micros, node: NodeId, step: string, path: string): void => {
    const sign = kindOfDiskStep(step, path);
    this.reached.add(`disk ${this.steps.get(node) ?? 'start'}, then ${sign}`);
    this.steps.set(node, sign);
    this.latest.set(node, { timeUs, sign });
  };

  readonly onSend = (timeUs: Micros, { from }: Link, message: unknown): void => {
    const sign = `sent ${kindOfMessage(message)}`;
    this.latest.set(from, { timeUs, sign });
    if (this.restarted.delete(from)) this.reached.add(`restarted, then ${sign}`);
  };

  readonly onEvent = (event: RunEvent): void => {
    if (event.kind !== 'fault' || event.phase !== 'inject') return;
    const { fault, timeUs, beganUs = timeUs } = event;
    if (!hasTrait(fault.kind, 'kills')) return;
    for (const node of nodesOf(fault)) {
      const latest = this.latest.get(node);
      if (latest && beganUs - latest.timeUs <= SOON_US) this.reached.add(`${latest.sign}, then crashed`);
      this.steps.delete(node);
      this.restarted.add(node);
    }
  };
}
