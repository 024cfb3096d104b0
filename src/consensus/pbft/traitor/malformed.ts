import type { Statement } from '../authentication.js';
import type { PbftMessage } from '../messages.js';
import type { BehaviourHooks } from './hooks.js';
import { ForgedMessageCache } from './memo.js';
import { type Fields, isFields } from './message-parts.js';
import type { TraitorTools } from './tools.js';

/** Replacements for any value: one of each JSON type, and a string that is longer than any name or key. */
const STRANGE: readonly unknown[] = [null, true, 'text', 0.5, [], [null], {}, 'long'.repeat(300)];

/**
 * The first 4 messages of a type get 16 malformed copies each, because most types are rare. Later messages get one copy
 * with probability {@link LATER}.
 */
const FIRST = { messages: 4, copies: 16 } as const;
const LATER = 0.3;

/** Fraction of the changes to a list or object that alter its own shape instead of a part inside it. */
const WHOLE = 0.3;

/**
 * Sends malformed copies of the messages that it receives, and of its own messages just before the originals. In each
 * copy one part, at any depth, is missing, is extra, or has the wrong type or size. The traitor re-authenticates its
 * own statements, so only the shape check can reject them.
 */
export function malformed(tools: TraitorTools): BehaviourHooks {
  const { random, authenticator, id, peers } = tools;
  const seen = new Map<PbftMessage['type'], number>();
  const copies = new ForgedMessageCache<PbftMessage, readonly PbftMessage[]>();

  function copiesOf(message: PbftMessage): PbftMessage[] {
    const earlier = seen.get(message.type) ?? 0;
    seen.set(message.type, earlier + 1);
    const length = earlier < FIRST.messages ? FIRST.copies : Number(random.chance(LATER));
    return Array.from({ length }, () => inFields(message as unknown as Fields) as unknown as PbftMessage);
  }

  function changed(value: unknown): unknown {
    if (isFields(value) && !random.chance(WHOLE)) return inFields(value);
    if (Array.isArray(value) && value.length > 0) {
      const index = random.int(0, value.length - 1);
      if (!random.chance(WHOLE)) return value.with(index, changed(value[index]));
      if (random.chance(0.5)) return [...value, ...peers.map(() => value[index])];
    }
    return random.pick(STRANGE);
  }

  function inFields(part: Fields): Fields {
    // Skip an operation's `value`, which may be anything.
    const fields = Object.keys(part).filter((each) => each !== 'value');
    // Sometimes add an extra field. Authentication does not cover it, so a careless replica would store and relay it.
    if (fields.length === 0 || random.chance(WHOLE)) return { ...part, surplus: random.pick(STRANGE) };
    const field = random.pick(fields);
    const { [field]: before, ...rest } = part;
    const after = random.chance(1 / STRANGE.length) ? rest : { ...part, [field]: changed(before) };
    const hasText = !['type', 'auth'].includes(field) && (after.type !== 'Status' || Array.isArray(after.missing));
    if (after.replica !== id || !hasText) return after;
    const statement = after as unknown as Statement;
    const again = 'signature' in statement.auth ? authenticator.sign(statement) : authenticator.authenticate(statement);
    return again as unknown as Fields;
  }

  return {
    send(to, message) {
      const before = copies.of(message, () => copiesOf(message));
      return [...before.map((copy) => tools.sendFalse(to, copy)), { kind: 'send', to, message }];
    },
    afterInput(input) {
      const others = peers.filter((peer) => tools.isAgainst(peer));
      if (input.kind !== 'receive' || others.length === 0) return [];
      return copiesOf(input.message).map((copy) => tools.sendFalse(random.pick(others), copy));
    },
  };
}
