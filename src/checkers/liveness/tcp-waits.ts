import type { NoteEvent } from '../../core/history/events.js';
import type { NodeId } from '../../core/kernel/ids.js';
import type { Micros } from '../../core/kernel/units.js';
import type { Link } from '../../core/ports/faults.js';

/** Knows until when TCP's backoff keeps simulated connections silent although their links work. */
export class TcpBackoffTracker {
  /** For a limit that may need any connection. */
  untilUs: Micros = 0;
  /** Undefined in older histories, which name no links. */
  private links: Map<string, Link & { untilUs: Micros }> | undefined;

  observe({ timeUs, tcpWaitsUntilUs, tcpWaits }: NoteEvent): void {
    this.untilUs = tcpWaitsUntilUs ?? this.untilUs;
    if (!tcpWaits) return;
    this.links ??= new Map();
    for (const wait of this.links.values()) wait.untilUs = Math.min(wait.untilUs, timeUs);
    for (const wait of tcpWaits) this.links.set(`${wait.from} ${wait.to}`, { ...wait });
  }

  /** For a limit that needs only the connections over some links. */
  untilUsOn(isNeeded: (link: Link) => boolean): Micros {
    if (!this.links) return this.untilUs;
    let untilUs = 0;
    for (const wait of this.links.values()) if (wait.untilUs > untilUs && isNeeded(wait)) ({ untilUs } = wait);
    return untilUs;
  }
}

/** Whether a quorum may need the link. It can do without the other nodes, but clients may run on any other machine. */
export function quorumMayNeedLink(quorum: readonly NodeId[], nodes: readonly NodeId[], { from, to }: Link): boolean {
  return !nodes.includes(from) || !nodes.includes(to) || (quorum.includes(from) && quorum.includes(to));
}
