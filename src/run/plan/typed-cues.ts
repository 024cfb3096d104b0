import type { FactMessage } from '../../core/contracts/message-log.js';
import type { PeerMessages } from '../../core/contracts/peer-messages.js';
import { messageType } from '../../core/history/message-type.js';
import { RAFT_MESSAGE_TYPES } from '../../core/history/raft/schema.js';
import { keysOf } from '../../systems/messages/facts/fact-lines.js';

/** The fields of a message that a type can name. */
type Fields = Readonly<Record<string, unknown>> & Pick<FactMessage, 'facts'>;

/** The two promises of a quorum protocol, by the names that the option `type` has for them. A pre-vote promises nothing (thesis §9.6). */
const PROMISES: ReadonlyMap<string, (message: Fields) => boolean> = new Map([
  [
    'vote',
    ({ type, granted, preVote, facts }: Fields) =>
      facts ? !!facts.promised : type === 'RequestVoteResponse' && granted === true && !preVote,
  ],
  [
    'acknowledgement',
    ({ type, success, facts }: Fields) =>
      facts ? !!facts.accepted : type === 'AppendEntriesResponse' && success === true,
  ],
]);

/** The values of the option `type` for a server with `peerMessages`. */
export function peerCueTypes({ facts }: PeerMessages): string[] {
  return [...PROMISES.keys(), ...(facts ? Object.keys(facts) : RAFT_MESSAGE_TYPES)];
}

/**
 * Whether the message is what a nemesis's option `type` names: a promise, a type such as `RequestVote`, or a
 * type with a field that is true, such as `request_vote_res.vote_granted`.
 */
export function isOfType(message: unknown, wanted: string): boolean {
  const type = messageType(message);
  if (type === wanted) return true;
  const fields = Object(message) as Fields;
  if (fields.facts && keysOf(type).includes(wanted)) return true;
  if (wanted.startsWith(`${type}.`)) return fields[wanted.slice(type.length + 1)] === true;
  return PROMISES.get(wanted)?.(fields) ?? false;
}
