import type { Catalogue } from '../../catalogue/catalogue.js';
import type { NodeId } from '../../kernel/ids.js';
import type { Micros } from '../../kernel/units.js';
import type { Link } from '../../ports/faults.js';
import { messageType } from '../../run/message-type.js';
import type { RunRecord } from '../../store/run-record.js';
import type { Observer, RunRequest } from '../run-request.js';

/** Collects the actions, outcomes of guards and states that a run reaches, each with a magnitude: `state split vote ×4`. */
export function situationsObserver({ options, traces = true }: RunRequest, { systems }: Catalogue): Observer {
  const orders = traces && systems.get(options.system)?.traceSpecification ? undefined : new MessageOrders();
  return {
    onSend: orders?.onSend,
    conclude: (record) => ({ situations: [...reachedBy(record), ...(orders?.reached ?? [])] }),
  };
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
    for (const each of unbundled(message)) this.note(from, kindOf(each));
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

/** The type, and the fields that are true: a granted vote is another kind of message than a refused one. */
function kindOf(message: unknown): string {
  let kind = messageType(message);
  if (typeof message !== 'object' || ArrayBuffer.isView(message)) return kind;
  const fields = message as Record<string, unknown>;
  for (const name in fields) if (fields[name] === true) kind += ` ${name}`;
  return kind;
}
