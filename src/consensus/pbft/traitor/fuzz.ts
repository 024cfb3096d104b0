import type { Effect } from '../../../core/contracts/protocol.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import { usFromMs } from '../../../core/kernel/units.js';
import type { NewView, PbftMessage, ViewChange } from '../messages.js';
import { primaryOf } from '../quorums.js';
import type { BehaviourHooks, Effects } from './hooks.js';
import { ForgedMessageCache } from './memo.js';
import { MessageMutator } from './message-mutator.js';
import { RecentMessages } from './message-parts.js';
import { MessageRepairer } from './message-repairer.js';
import type { TraitorTools } from './tools.js';
import { UntimelyMessages } from './untimely-messages.js';

const TICK = 'fuzz';
/**
 * Ticks per view-change timeout. On each tick the traitor sends unsolicited messages, and those that it has held back.
 */
const TICKS = 8;
/**
 * Possible values for the fraction of messages that the traitor lies about. Each time the replica turns traitor, it
 * draws one value per message type.
 */
const LIE_SHARES = [0, 0.05, 0.2, 1];
/**
 * Length of a volley: the number of false versions of one VIEW-CHANGE or NEW-VIEW that are sent in a row. A rejected
 * lie changes nothing, so the next can follow at once.
 */
const VOLLEY = 16;
/**
 * Approximate limit on the number of prepared claims or pre-prepares in a whole volley. Large messages get shorter
 * volleys, because each lie is expensive to sign and verify.
 */
const VOLLEY_CLAIMS = 150;
/** Fraction of the lies after which the true message is not sent. */
const WITHHELD = 0.25;
/**
 * Fraction of the false proposals that are for a later sequence number. It is high because a false proposal for the
 * current one soon gets the traitor deposed.
 */
const AHEAD = 0.85;
/**
 * Probability that the traitor keeps sending VIEW-CHANGEs for ever higher views, drawn each time the replica turns
 * traitor.
 */
const RESTLESS = 0.3;
const MAX_HELD = 1000;

/** Makes the lies that take the place of a true message. */
export interface LieGenerator {
  of(message: PbftMessage): PbftMessage;
  /** Falsifies the evidence in the message, but keeps its view number. */
  ofEvidence(message: ViewChange | NewView): PbftMessage;
}

/**
 * A behaviour without a script. It sends slightly mutated messages before the true ones or instead of them, and
 * messages that are premature or do not fit its role. It lies about every VIEW-CHANGE and NEW-VIEW, because these are
 * rare and need the most validation.
 */
export function fuzz(tools: TraitorTools): BehaviourHooks {
  return fuzzWith(tools, (parts, fixer) => new MessageMutator(tools, parts, fixer));
}

/** Like {@link fuzz}, but `liesOf` supplies the lies. */
export function fuzzWith(
  tools: TraitorTools,
  liesOf: (parts: RecentMessages, fixer: MessageRepairer) => LieGenerator,
): Required<Pick<BehaviourHooks, 'begin' | 'end' | 'filterInput' | 'send' | 'timer'>> {
  const { random, peers, options, context } = tools;
  const parts = new RecentMessages(random.fork('parts'));
  const fixer = new MessageRepairer(tools);
  const changes = liesOf(parts, fixer);
  const untimely = new UntimelyMessages(tools, parts, fixer);
  const isRestless = random.chance(RESTLESS);
  const lieShares = new Map<PbftMessage['type'], number>();
  const plots = new ForgedMessageCache<PbftMessage, (to: NodeId) => Effects>();
  const tick = tools.timer(TICK, Math.ceil(usFromMs(options.viewChangeTimeoutMs) / TICKS));
  let held: Effect<PbftMessage>[] = [];

  /** Delays the effects until the next tick, so that messages sent now arrive before them. */
  function hold(effects: Effects): void {
    if (held.length < MAX_HELD) held.push(...effects);
  }

  function release(): Effects {
    const released = held;
    held = [];
    return released;
  }

  function tell(to: NodeId, lies: readonly PbftMessage[]): Effects {
    return lies.map((lie) => tools.sendFalse(to, lie));
  }

  /** Adds the traitor's votes to a false proposal, which makes it more likely to prepare and commit. */
  function withVotes(message: PbftMessage | undefined): PbftMessage[] {
    if (message === undefined) return [];
    return message.type === 'PrePrepare' ? [message, ...untimely.votesFor(message)] : [message];
  }

  /**
   * Several false versions of a message. The receiver ignores all after the first valid one, so the kinds that are
   * rarely valid come first.
   */
  function volley(message: ViewChange | NewView): PbftMessage[] {
    const claims = (message.type === 'NewView' ? message.prePrepares : message.prepared).length;
    const length = Math.min(VOLLEY, Math.ceil(VOLLEY_CLAIMS / (claims + 1)));
    const first = random.pick([0, length / 2, length / 2, length]);
    return Array.from({ length }, (_, index) => (index < first ? changes.ofEvidence(message) : changes.of(message)));
  }

  function lieShareOf({ type }: PbftMessage): number {
    // The traitor is rarely the primary, so it lies about pre-prepares at one of the higher rates.
    const share = lieShares.get(type) ?? random.pick(LIE_SHARES.slice(type === 'PrePrepare' ? 2 : 0));
    lieShares.set(type, share);
    return share;
  }

  /** What the traitor does in place of sending the message. Decided once, for all receivers and repetitions. */
  function plotFor(message: PbftMessage): (to: NodeId) => Effects {
    const isWithheld = random.chance(WITHHELD);
    const truth = (to: NodeId): Effects => (isWithheld ? tools.withhold() : [{ kind: 'send', to, message }]);
    if (message.type === 'NewView' && message.replica === tools.id) return plotForNewView(message, isWithheld);
    if (message.type === 'ViewChange') {
      const lies = volley(message);
      const primary = primaryOf(message.view, context.nodes);
      const told = new Set<NodeId>();
      return (to) => {
        if (told.has(to)) return truth(to);
        told.add(to);
        hold(truth(to));
        // Only the new primary uses a VIEW-CHANGE's content, so the others get just one lie.
        return tell(to, to === primary ? lies : lies.slice(0, 1));
      };
    }
    if (!random.chance(lieShareOf(message))) return (to) => [{ kind: 'send', to, message }];
    if (message.type === 'PrePrepare' && message.replica === tools.id && random.chance(AHEAD)) {
      const ahead = withVotes(changes.of(untimely.proposalAhead(message)));
      return (to) => [{ kind: 'send', to, message }, ...tell(to, ahead)];
    }
    const lies = withVotes(changes.of(message));
    const isForAll = random.chance(0.6);
    return (to) =>
      isForAll || tools.isAgainst(to) ? [...tell(to, lies), ...truth(to)] : [{ kind: 'send', to, message }];
  }

  /**
   * Plans the lies around a NEW-VIEW: first a false proposal, then a volley of false NEW-VIEWs before the true one.
   * Each backup gets its own volley, which tests more lies, since a backup ignores all after the first valid one.
   */
  function plotForNewView(message: NewView, isWithheld: boolean): (to: NodeId) => Effects {
    const proposal = untimely.proposalBefore(message);
    const early = withVotes(proposal && changes.of(proposal));
    const told = new Set<NodeId>();
    return (to) => {
      if (isWithheld) return tools.withhold();
      if (told.has(to)) return [{ kind: 'send', to, message }];
      told.add(to);
      hold([...tell(to, volley(message)), { kind: 'send', to, message }]);
      return tell(to, early);
    };
  }

  function unasked(): PbftMessage[] {
    const echo = untimely.echo();
    const lies =
      echo?.type === 'ViewChange'
        ? [changes.ofEvidence(echo)]
        : withVotes(echo && random.chance(0.5) ? changes.of(echo) : echo);
    return isRestless ? [...lies, untimely.nextViewChange()] : lies;
  }

  return {
    begin: () => [tick],
    end: () => [tools.clearTimer(TICK), ...release()],
    filterInput(input) {
      if (input.kind === 'receive') parts.remember(input.message);
      return input;
    },
    send(to, message) {
      parts.remember(message);
      return plots.of(message, () => plotFor(message))(to);
    },
    timer() {
      const lies = unasked();
      return [...release(), ...peers.flatMap((peer) => tell(peer, lies)), tick];
    },
  };
}
