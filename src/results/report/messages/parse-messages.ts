import type { FactMessage, LogLine } from '../../../core/contracts/message-log.js';
import { factsOfRaft, type RaftMessage, raftFieldsOf } from '../../../core/history/raft/facts.js';
import { type PartialMessage, type PartialTraceEvent, raftMessageSchema } from '../../../core/history/raft/schema.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import { getOrAdd } from '../../../core/kernel/maps.js';
import { tryOrUndefined } from '../../../core/kernel/thrown.js';
import { pairArrivals } from './pair-arrivals.js';
import type { TraceLine } from './trace-lines.js';

export interface ParsedMessage extends FactMessage {
  /** Only for Raft: the message in the paper's words, and the line of its arrival. Its findings cite that too. */
  readonly fields?: PartialMessage;
  deliveryId?: number | undefined;
}

/** A node's start, or another step of a trace. */
export type ParsedStep = PartialTraceEvent & { readonly timeUs: number };

/** Earlier releases have named the node of a start in `started`. */
type Line = LogLine | PartialTraceEvent | { readonly started: NodeId; readonly node?: never };

/**
 * Parses lines of a log of messages, or of a trace of Raft. Earlier releases have stored Raft's messages as a trace too.
 * Damaged lines are skipped.
 */
export function parseMessages(lines: readonly TraceLine[], isRaft: boolean): (ParsedMessage | ParsedStep)[] {
  const all: (ParsedMessage | ParsedStep)[] = [];
  const byId = new Map<number, ParsedMessage>();
  const copies = new TracedCopies();
  for (const { text, number, timeUs } of lines) {
    const line: Line = Object(tryOrUndefined(() => JSON.parse(text)));
    const place = { file: '', line: number, timeUs };
    if ('name' in line) {
      if (typeof line.node === 'string') all.push(...copies.note({ ...line, ...place }));
    } else if ('id' in line) {
      const message = isRaft ? tryOrUndefined(() => ({ ...line, fields: raftFieldsOf(line as RaftMessage) })) : line;
      if (message) all.push(getOrAdd(byId, message.id, () => message));
    } else if ('delivered' in line) {
      const message = byId.get(line.delivered);
      if (!message || message.deliveredUs !== undefined) continue;
      message.deliveredUs = timeUs;
      if (isRaft) message.deliveryId = number;
    } else if ('started' in line) all.push({ name: 'InitState', node: line.node ?? line.started, ...place, line: -1 });
  }
  copies.pair();
  return all;
}

/** A trace cannot tell identical messages apart. */
class TracedCopies {
  private readonly copies = new Map<string, { sent: ParsedMessage[]; arrivals: ParsedStep[] }>();

  /** Returns the step or the sent message. */
  note(event: ParsedStep): (ParsedMessage | ParsedStep)[] {
    if (event.name !== 'Send' && event.name !== 'Receive') return [event];
    const { data: fields } = raftMessageSchema.safeParse(event.message);
    const [from, to] = event.name === 'Send' ? [event.node, event.to] : [event.from, event.node];
    if (!fields || from === undefined || to === undefined) return [];
    const said = factsOfRaft(fields);
    const { round, sentAtUs } = Object(event.message);
    // An arrival need not repeat the entries.
    const key = JSON.stringify([from, to, { ...raftFieldsOf(said), lastEntries: undefined }, round, sentAtUs]);
    const { sent, arrivals } = getOrAdd(this.copies, key, () => ({ sent: [], arrivals: [] }));
    if (event.name === 'Receive') arrivals.push(event);
    else sent.push({ id: event.line, from, to, sentUs: event.timeUs, ...said, fields });
    return event.name === 'Send' ? sent.slice(-1) : [];
  }

  pair(): void {
    for (const { sent, arrivals } of this.copies.values()) {
      const lines = new Map(arrivals.toReversed().map(({ timeUs, line }) => [timeUs, line]));
      const timesUs = pairArrivals(
        sent.map(({ sentUs }) => sentUs),
        arrivals.map(({ timeUs }) => timeUs),
      );
      for (const [at, each] of sent.entries()) {
        each.deliveredUs = timesUs[at];
        each.deliveryId = lines.get(timesUs[at] ?? -1);
      }
    }
  }
}
