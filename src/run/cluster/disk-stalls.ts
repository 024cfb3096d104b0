import { type LinePatterns, matchesAnyPattern } from '../../backends/crashes/line-patterns.js';
import { SHUTDOWN_GRACE_US } from '../../backends/crashes/rule.js';
import { isBadAccess } from '../../core/history/crash-words.js';
import type { CrashEvent, FaultEvent } from '../../core/history/events.js';
import { isRuntimeError } from '../../core/history/runtime-errors.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { type Micros, usFromMs } from '../../core/kernel/units.js';
import { type Fault, type FaultKind, nodesOf } from '../../core/ports/faults.js';

/** The faults under which a sync seems to take long. */
const STALLING: readonly FaultKind[] = ['disk-slow', 'pause', 'clock-jump', 'clock-rate'];

interface Stall {
  readonly nodes: readonly NodeId[];
  readonly fromUs: Micros;
  untilUs: Micros;
}

/** Tells a stop that an adapter's `diskStallLines` allow from a crash. It knows of a fault before the history does. */
export class DiskStalls {
  private readonly stalls = new Map<number, Stall>();

  constructor(private readonly lines: LinePatterns['fatalLines']) {}

  begun(id: number, fault: Fault, fromUs: Micros): void {
    if (STALLING.includes(fault.kind)) this.stalls.set(id, { nodes: nodesOf(fault), fromUs, untilUs: Infinity });
  }

  observe({ id, phase, fault, timeUs }: FaultEvent): void {
    // Nothing announces the pause of a single thread.
    if (!this.stalls.has(id)) this.begun(id, fault, timeUs);
    const stall = this.stalls.get(id);
    // A sync that has just begun is still slow.
    const lastsUs = fault.kind === 'disk-slow' ? usFromMs(fault.byMs) : 0;
    if (stall && phase === 'heal') stall.untilUs = timeUs + lastsUs + SHUTDOWN_GRACE_US;
  }

  explains(crash: CrashEvent): boolean {
    const { node, timeUs, reason, exception, complaint = [], log } = crash;
    if (isBadAccess(crash) || isRuntimeError(reason ?? '')) return false;
    // Beside another reason, a line about a stall is only a warning.
    const said = [reason, exception?.[0], ...complaint].filter((line) => line !== undefined && !line.startsWith('it '));
    const isDeclared = (said.length > 0 ? said : log).some((line = '') => matchesAnyPattern(this.lines, line));
    return (
      isDeclared &&
      [...this.stalls.values()].some(
        (each) => each.nodes.includes(node) && each.fromUs <= timeUs && timeUs <= each.untilUs,
      )
    );
  }
}
