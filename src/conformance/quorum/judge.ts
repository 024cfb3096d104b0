import type { Epoch, FactMessage, QuorumFacts } from '../../core/contracts/quorum-facts.js';
import type { QuorumRule } from '../../core/contracts/quorum-properties.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { appendTo, getOrAdd } from '../../core/kernel/maps.js';
import type { Micros } from '../../core/kernel/units.js';
import { onCommitted } from './commits.js';
import { JudgeContext, type JudgeSettings } from './context.js';
import { type EpochRecord, Instance, keyOf } from './instance.js';
import { onLed, onProposed, showsLeader } from './leaders.js';
import { checkLastPromise, noteAcceptance, onAcceptanceSent, onPromiseSent, onProposalDelivered } from './promises.js';
import { checkLog, noteReport } from './reports.js';
import { noteHeard, noteSaid } from './syncs.js';

/** So many instances are judged at a time. The oldest then give way. */
const KEPT_INSTANCES = 10_000;

/** One part of a message, with sure facts. */
interface Said {
  readonly instance: Instance;
  readonly epoch: EpochRecord | undefined;
  readonly message: FactMessage;
  readonly facts: QuorumFacts<number>;
}

/** Each phase gets all parts of a message before the next one does, so a fact may rest on any of an earlier phase. */
const PHASES: readonly ((said: Said, all: readonly Said[]) => void)[] = [
  ({ instance, epoch, message, facts }) => {
    if (!epoch) return;
    noteSaid(instance, epoch, message);
    if (facts.asked && (facts.fromSlot ?? 0) >= (epoch.request?.facts?.fromSlot ?? 0)) epoch.request = message;
    if (facts.proposed?.values.length && (facts.proposed.slot === undefined || message.isCounted))
      instance.context.slotless ??= message;
    if (facts.led ?? (facts.proposed && showsLeader(instance, epoch, message))) onLed(instance, epoch, message);
  },
  ({ instance, epoch, message, facts: { proposed } }) => {
    if (epoch && proposed?.slot !== undefined) onProposed(instance, epoch, message, proposed);
  },
  ({ instance, epoch, message, facts: { accepted } }) => {
    if (epoch && accepted) onAcceptanceSent(instance, epoch, message, accepted);
  },
  ({ instance, epoch, message, facts: { committed } }) => {
    if (committed) onCommitted(instance, epoch, message, committed);
  },
  ({ instance, epoch, message, facts: { lastPromise, log, entries, promised } }, all) => {
    if (lastPromise !== undefined) checkLastPromise(instance, message, lastPromise);
    if (log) checkLog(instance, epoch, message, log);
    const isBare = promised && !all.some((other) => other.epoch === epoch && other.facts.entries);
    if (epoch && (entries || isBare)) noteReport(instance, epoch, message, entries);
  },
  ({ instance, epoch, message, facts }) => {
    if (epoch && facts.promised) onPromiseSent(instance, epoch, message);
  },
];

/** A request for promises comes first, and proposals in the order of their slots. */
function inOrder(parts: readonly FactMessage[]): readonly FactMessage[] {
  const rankOf = ({ facts }: FactMessage): number =>
    facts?.asked ? Number.MIN_SAFE_INTEGER : (facts?.proposed?.slot ?? Number.MAX_SAFE_INTEGER);
  return parts.length > 1 ? parts.toSorted((one, other) => rankOf(one) - rankOf(other)) : parts;
}

/**
 * Checks the rules of `spec/quorum/` on the facts of a cluster's messages, which it gets in the order of time. A violation
 * rests only on sure facts. A quorum also counts the possible ones: a leader's own vote, and each unknown message.
 */
export class QuorumJudge {
  private readonly context: JudgeContext;
  private readonly instances = new Map<QuorumFacts['instance'], Instance>();
  private readonly forgotten = new Set<QuorumFacts['instance']>();

  constructor(settings: JudgeSettings) {
    this.context = new JudgeContext(settings);
  }

  /** How often each rule could have been broken. */
  get evidence(): ReadonlyMap<QuorumRule, number> {
    return this.context.evidence;
  }

  /** What the judge has had to assume in the servers' favour. */
  get assumed(): Pick<JudgeContext, 'slotless' | 'appointed'> {
    return this.context;
  }

  startsOf(node: NodeId): readonly Micros[] {
    return this.context.startsUs.get(node) ?? [];
  }

  /** The value that an epoch has proposed for a slot, in the instance without a name. */
  valueAt(epoch: Epoch, slot: number): number | undefined {
    const instance = this.instances.get(undefined);
    return instance?.offerOf(instance.epochs.get(keyOf(epoch)), slot)?.value;
  }

  /** The nodes whose promises for an epoch have reached `node`, in the instance without a name. */
  promisedTo(node: NodeId, epoch: Epoch): NodeId[] {
    return [...(this.instances.get(undefined)?.epochs.get(keyOf(epoch))?.promises.get(node)?.keys() ?? [])];
  }

  started(timeUs: Micros, node: NodeId, mayHaveForgotten: boolean): void {
    appendTo(this.context.startsUs, node, timeUs);
    if (mayHaveForgotten) this.context.forgotUs.set(node, timeUs);
  }

  /** @param parts the facts of one message. Their order does not count. */
  sent(parts: readonly FactMessage[]): void {
    const sure: Said[] = [];
    for (const message of inOrder(parts)) {
      const { facts } = message;
      if (!facts || facts.isGuess || this.forgotten.has(facts.instance)) continue;
      const instance = this.instanceOf(facts);
      const epoch = facts.epoch === undefined ? undefined : instance.epochOf(facts.epoch, message.sentUs);
      sure.push({ instance, epoch, message, facts });
    }
    for (const phase of PHASES) for (const said of sure) phase(said, sure);
  }

  /** @param parts the facts of one message */
  delivered(timeUs: Micros, parts: readonly FactMessage[]): void {
    const { unknownUs, heardUs, settings } = this.context;
    for (const message of inOrder(parts)) {
      const { facts, from, to } = message;
      message.deliveredUs ??= timeUs;
      const heard = settings.traits.hasRaftLog ? undefined : getOrAdd(heardUs, to, () => new Map());
      heard?.set(from, Math.max(message.sentUs, heard.get(from) ?? 0));
      if (!facts || facts.isGuess) {
        unknownUs.from.set(from, timeUs);
        unknownUs.to.set(to, timeUs);
      } else if (facts.epoch !== undefined && !this.forgotten.has(facts.instance)) {
        const instance = this.instanceOf(facts);
        const epoch = instance.epochOf(facts.epoch, timeUs);
        noteHeard(instance, epoch, message);
        if (facts.promised)
          getOrAdd(
            getOrAdd(epoch.promises, to, () => new Map()),
            from,
            () => message,
          );
        const { report } = facts.promised || facts.entries ? epoch.of(from) : {};
        if (report) report.hasArrived = true;
        if (facts.proposed) onProposalDelivered(instance, epoch, message, facts.proposed);
        if (facts.accepted) noteAcceptance(instance, epoch, message, 'arrived');
      }
    }
  }

  private instanceOf({ instance: name }: QuorumFacts): Instance {
    if (this.instances.size >= KEPT_INSTANCES && !this.instances.has(name))
      for (const old of [...this.instances.keys()].slice(0, KEPT_INSTANCES / 2)) {
        this.instances.delete(old);
        this.forgotten.add(old);
      }
    return getOrAdd(
      this.instances,
      name,
      () => new Instance(this.context, name === undefined ? '' : ` of instance ${name}`),
    );
  }
}
