import type { NodeId } from '../../../core/kernel/ids.js';
import { NULL_DIGEST } from '../authentication.js';
import type { NewView, PbftMessage, PrePrepare, ViewChange } from '../messages.js';
import { BoundedMap } from './bounded-map.js';
import { withFalseClaim } from './false-claims.js';
import type { BehaviourHooks } from './hooks.js';
import { ForgedMessageCache } from './memo.js';
import type { TraitorTools } from './tools.js';

/** Maximum number of pre-prepares that the traitor remembers. */
const MAX_HEARD = 100;

/**
 * Sends false VIEW-CHANGE and NEW-VIEW messages. The VIEW-CHANGE hides prepared certificates or invents one. The
 * NEW-VIEW has too few, repeated or forged VIEW-CHANGEs, or proposals that do not follow from them.
 */
export function badNewView(tools: TraitorTools): BehaviourHooks {
  const falseMessages = new ForgedMessageCache<PbftMessage, PbftMessage>();
  /** Real pre-prepares of other replicas, by sequence number. */
  const heard = new BoundedMap<number, PrePrepare>(MAX_HEARD);
  return {
    filterInput(input) {
      if (input.kind !== 'receive' || input.message.type !== 'PrePrepare') return input;
      const { requests: _, ...header } = input.message;
      heard.set(header.sequence, header);
      return input;
    },
    send(to, message) {
      switch (message.type) {
        case 'ViewChange':
          return [
            tools.sendFalse(
              to,
              falseMessages.of(message, () =>
                tools.random.chance(0.5)
                  ? tools.alter(message, { prepared: [], prePrepared: [] })
                  : withFalseClaim(tools, message, heard.values()),
              ),
            ),
          ];
        case 'NewView':
          return [
            tools.sendFalse(
              to,
              falseMessages.of(message, () => falseNewView(tools, message)),
            ),
          ];
        default:
          return [{ kind: 'send', to, message }];
      }
    },
  };
}

function falseNewView(tools: TraitorTools, message: NewView): NewView {
  const { viewChanges, prePrepares } = message;
  const [first] = viewChanges;
  const fewer = viewChanges.slice(1);
  const candidates: Partial<NewView>[] = [{ viewChanges: fewer }, { prePrepares: withOneMore(tools, message) }];
  if (fewer[0]) candidates.push({ viewChanges: [...fewer, fewer[0]] });
  if (first) candidates.push({ viewChanges: [...fewer, unsentBy(tools, first, fewer)] });
  if (prePrepares.length > 0) {
    const index = tools.random.int(0, prePrepares.length - 1);
    candidates.push({ prePrepares: prePrepares.toSpliced(index, 1) });
    const { digest } = prePrepares[index] as PrePrepare;
    candidates.push({ prePrepares: withDigest(tools, prePrepares, index, tools.falseDigest(digest)) });
    if (digest !== NULL_DIGEST) candidates.push({ prePrepares: withDigest(tools, prePrepares, index, NULL_DIGEST) });
  }
  return tools.alter(message, tools.random.pick(candidates));
}

/** The NEW-VIEW's pre-prepares (O), plus one at the end for a batch that never prepared. */
function withOneMore(tools: TraitorTools, { view, viewChanges, prePrepares }: NewView): readonly PrePrepare[] {
  const last = prePrepares.at(-1)?.sequence ?? Math.max(0, ...viewChanges.map(({ stable }) => stable));
  const sequence = last + 1;
  const digest = tools.falseDigest(String(sequence));
  const { authenticator, id } = tools;
  return [...prePrepares, authenticator.sign<PrePrepare>({ type: 'PrePrepare', view, sequence, digest, replica: id })];
}

function withDigest(tools: TraitorTools, prePrepares: readonly PrePrepare[], position: number, digest: string) {
  return prePrepares.map((prePrepare, index) =>
    index === position ? tools.authenticator.sign<PrePrepare>({ ...prePrepare, digest }) : prePrepare,
  );
}

/** A forged VIEW-CHANGE without prepared batches, in the name of a replica that is not in `others`. */
function unsentBy(tools: TraitorTools, like: ViewChange, others: readonly ViewChange[]): ViewChange {
  const silent = tools.peers.filter((peer) => others.every(({ replica }) => replica !== peer));
  const replica: NodeId = tools.random.pick(silent.length > 0 ? silent : tools.peers);
  return tools.authenticator.sign<ViewChange>({ ...like, replica, prepared: [], prePrepared: [] });
}
