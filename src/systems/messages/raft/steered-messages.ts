import type { Wires } from 'assay/plugin';
import { type FieldFinder, normalizeName, wholeNumberIn } from './fields.js';
import { isTimeoutNow } from './other-messages.js';
import type { Written } from './traffic.js';

/** The most unanswered pre-votes that are remembered. */
const MOST_OPEN = 256;

/**
 * Passes on the messages that steps in Raft's words act on. The checks drop a pre-vote with a type of its own, but a step
 * needs it to decide who campaigns.
 */
export class SteeredMessages {
  private readonly open = new Set<string>();

  note({ readings, envelope, group }: Written, names: FieldFinder, wire: NonNullable<Wires['raftWire']>): void {
    const read = readings[0];
    // A mapping may call it a heartbeat, or ignore it. Some servers give it no term.
    if (envelope && !envelope.body.in_reply_to && isTimeoutNow(String(envelope.body.type)))
      return void wire.note({ type: 'TimeoutNow', term: read?.message.term ?? 0 }, read?.group ?? group);
    if (read) return void wire.note(read.message, read.group);
    if (!envelope) return;
    const { writer, dest, body } = envelope;
    const isAnswer = this.open.delete(`${dest} ${writer} ${body.in_reply_to}`);
    if (!isAnswer && !normalizeName(String(body.type)).includes('prevote')) return;
    const fields = names.unwrap(body);
    const granted = names.get(fields, 'RequestVoteResponse', 'granted');
    const term = Number(wholeNumberIn(names.get(fields, 'RequestVote', 'term'))) || 0;
    if (isAnswer || body.in_reply_to || granted !== undefined)
      return void wire.note({ type: 'RequestVoteResponse', preVote: true, term, granted: Boolean(granted) }, group);
    if (this.open.add(`${writer} ${dest} ${body.msg_id}`).size > MOST_OPEN)
      this.open.delete(this.open.values().next().value as string);
    wire.note({ type: 'RequestVote', preVote: true, term }, group);
  }
}
