import type { NodeId } from '../../../core/kernel/ids.js';
import type { Unsigned } from '../authentication.js';
import type { Checkpoint, Commit, Decided, PbftMessage, Prepare, ViewChange, Voucher } from '../messages.js';
import { BoundedMap } from './bounded-map.js';
import type { BehaviourHooks, Effects } from './hooks.js';
import { ForgedMessageCache } from './memo.js';
import type { TraitorTools } from './tools.js';

type Vote = Prepare | Commit | Checkpoint | Decided;

const VOTES: ReadonlySet<string> = new Set<Vote['type']>(['Prepare', 'Commit', 'Checkpoint', 'Decided']);

/** Fraction of votes that are followed by a forged VIEW-CHANGE. */
const VIEW_CHANGES = 0.1;
/** Fraction of votes that are followed by a malformed message: the type of one kind with the fields of another. */
const MISTYPED = 0.1;
const MAX_HEARD = 100;

/**
 * Adds votes and VIEW-CHANGEs in the names of other replicas. It signs them with its own key, or reuses the other
 * replica's signature from a vote with another digest or type. A replica that accepts such a forgery counts a vote that
 * nobody gave. Some messages are malformed.
 */
export function forgedSender(tools: TraitorTools): BehaviourHooks {
  const forged = new ForgedMessageCache<Vote, readonly PbftMessage[]>();
  /** Real votes of other replicas, whose signatures it reuses. */
  const heard = new BoundedMap<NodeId, Prepare | Commit>(MAX_HEARD);

  function forge(vote: Vote): readonly PbftMessage[] {
    const { random } = tools;
    const replica = random.pick(tools.peers);
    const forgeries: PbftMessage[] = [tools.authenticator.authenticate<Vote>({ ...vote, replica })];
    const real = heard.get(replica);
    if (real !== undefined) {
      const type = real.type === 'Prepare' ? 'Commit' : 'Prepare';
      forgeries.push(random.chance(0.5) ? { ...real, type } : { ...real, digest: tools.falseDigest(real.digest) });
    }
    if (random.chance(MISTYPED)) forgeries.push({ ...vote, type: 'NewView' } as unknown as PbftMessage);
    if (random.chance(VIEW_CHANGES)) forgeries.push(forgedViewChange(random.pick(tools.peers)));
    return forgeries;
  }

  function forgedViewChange(replica: NodeId): ViewChange {
    const view = tools.view() + 1;
    const empty: Unsigned<ViewChange> = {
      type: 'ViewChange',
      view,
      replica,
      stable: 0,
      proof: [],
      prepared: [],
      prePrepared: [],
    };
    return tools.authenticator.authenticate<ViewChange>(empty);
  }

  return {
    filterInput(input) {
      if (input.kind !== 'receive') return input;
      const { message } = input;
      if (message.type === 'Prepare' || message.type === 'Commit') heard.set(message.replica, message);
      return input;
    },
    send(to, message): Effects {
      if (!isVote(message)) return [{ kind: 'send', to, message }];
      const forgeries = forged.of(message, () => forge(message));
      return [{ kind: 'send', to, message }, ...forgeries.map((forgery) => tools.sendFalse(to, forgery))];
    },
    /** Replies in the name of another replica. */
    reply(id, response, asked) {
      if (response.type !== 'vouched' || asked === undefined) return [{ kind: 'reply', id, response }];
      tools.misdeeds++;
      const voucher = { ...(response.voucher as Voucher), replica: tools.random.pick(tools.peers) };
      return [{ kind: 'reply', id, response: { ...response, voucher } }];
    },
  };
}

function isVote(message: PbftMessage): message is Vote {
  return VOTES.has(message.type);
}
