import { type Catalogue, hasGuests } from '../../catalogue/catalogue.js';
import type { NodeId } from '../../kernel/ids.js';
import type { Micros } from '../../kernel/units.js';
import type { Link } from '../../ports/faults.js';
import { kindOfLine, kindOfMessage } from '../../run/guest-signs.js';
import { joinListeners } from '../../run/listeners.js';
import type { RunRecord } from '../../store/run-record.js';
import type { Observer, RunRequest } from '../run-request.js';
import { GuestSituations } from './guest-situations.js';

/** Collects the actions, outcomes of guards and states that a run reaches, each with a magnitude: `state split vote ×4`. */
export function situationsObserver({ options, traces = true }: RunRequest, catalogue: Catalogue): Observer {
  const orders = traces && catalogue.systems.get(options.system)?.traceSpecification ? undefined : new MessageOrders();
  if (hasGuests(options, catalogue)) {
    const guests = new GuestSituations();
    return {
      ...joinListeners(orders, guests),
      conclude: (record) => ({
        situations: [...reachedBy(record), ...(orders?.reached ?? []), ...guests.reached, ...warningsOf(record)],
      }),
    };
  }
  return {
    onSend: orders?.onSend,
    conclude: (record) => ({ situations: [...reachedBy(record), ...(orders?.reached ?? [])] }),
  };
}

/** A warning proves nothing, but variations of its run may make the harm show. */
function warningsOf({ checks }: RunRecord): string[] {
  return checks.filter(({ caveat }) => caveat === 'warning').map(({ summary }) => `warning ${kindOfLine(summary)}`);
}

function reachedBy({ checks, counts }: RunRecord): string[] {
  const classes = checks.flatMap(({ coverage = [] }) =>
    coverage.filter(({ times }) => times > 0).map(({ kind, name, times }) => `${kind} ${name} ×${magnitude(times)}`),
  );
  return [...classes, `leader changes ×${magnitude(counts.leaderChanges)}`];
}

/** 0, 1 or 4 for "several". Larger numbers would only favour long runs, of which a hunt can make few. */
function magnitude(times: number): number {
  return times < 4 ? Math.min(times, 1) : 4;
}

/**
 * What a run reaches if there is no trace: which kinds of messages a node sent one after the other. A vote right after a
 * snapshot, or a rejection right after a request for votes, shows a rare state of the sender.
 */
export class MessageOrders {
  readonly reached = new Set<string>();
  private readonly latest = new Map<NodeId, string>();

  readonly onSend = (_: Micros, { from }: Link, message: unknown): void => {
    for (const each of unbundled(message)) this.note(from, kindOfMessage(each));
  };

  private note(from: NodeId, kind: string): void {
    const before = this.latest.get(from);
    if (kind === before) return;
    this.latest.set(from, kind);
    if (before !== undefined) this.reached.add(`sent ${before}, then ${kind}`);
  }
}

/** The messages in a bundle's field `messages`, where each may be wrapped as `[group, message]`. Otherwise the message itself. */
function unbundled(message: unknown): readonly unknown[] {
  const inside = (message as { readonly messages?: unknown } | null | undefined)?.messages;
  return Array.isArray(inside) ? inside.map((each) => (Array.isArray(each) ? each.at(-1) : each)) : [message];
}
