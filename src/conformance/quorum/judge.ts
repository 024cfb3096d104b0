import type { FactMessage, LogListener, LogPlace, NodeFacts } from '../../core/contracts/message-log.js';
import type { Epoch, QuorumFacts } from '../../core/contracts/quorum-facts.js';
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

/** Gets a part of a message with sure facts, and all parts. */
type Phase = (
  instance: Instance,
  epoch: EpochRecord | undefined,
  message: FactMessage,
  facts: QuorumFacts<number>,
  parts: readonly FactMessage[],
) => void;

/** Each phase gets all parts of a message before the next one does, so a fact may rest on any of an earlier phase. */
const PHASES: readonly Phase[] = [
  (instance, epoch, message, facts) => {
    if (!epoch) return;
    noteSaid(instance, epoch, message);
    if (facts.asked && (facts.fromSlot ?? 0) >= (epoch.request?.facts?.fromSlot ?? 0)) epoch.request = message;
    if (facts.proposed?.values.length && (facts.proposed.slot === undefined || message.isCounted))
      instance.context.slotless ??= message;
    if (facts.led ?? (facts.proposed && showsLeader(instance, epoch, message))) onLed(instance, epoch, message);
  },
  (instance, epoch, message, { proposed }) => {
    if (epoch && proposed?.slot !== undefined) onProposed(instance, epoch, message, proposed);
  },
  (instance, epoch, message, { accepted }) => {
    if (epoch && accepted) onAcceptanceSent(instance, epoch, message, accepted);
  },
  (instance, epoch, message, { committed }) => {
    if (committed) onCommitted(instance, epoch, message, committed);
  },
  (instance, epoch, message, facts, parts) => {
    const { lastPromise, log, entries, promised } = facts;
    if (lastPromise !== undefined) checkLastPromise(instance, message, lastPromise);
    if (log) checkLog(instance, epoch, message, log);
    if (epoch && (entries || (promised && !reportsEntries(parts, facts.instance, epoch))))
      noteReport(instance, epoch, message, entries);
  },
  (instance, epoch, message, { promised }) => {
    if (epoch && promised) onPromiseSent(instance, epoch, message);
  },
];

const AT_ONCE = [PHASES];
/** The first round only notes the parts' epochs, because every phase must know the latest. */
const ONE_BY_ONE = [[], ...PHASES.map((phase) => [phase])];

function reportsEntries(parts: readonly FactMessage[], name: QuorumFacts['instance'], { epoch }: EpochRecord): boolean {
  return parts.some(
    ({ facts }) =>
      facts?.entries && !facts.isGuess && facts.instance === name && keyOf(facts.epoch ?? 0) === keyOf(epoch),
  );
}

/** A request for promises comes first, and proposals in the order of their slots. */
function inOrder(parts: readonly FactMessage[]): readonly FactMessage[] {
  return parts.length > 1 ? parts.toSorted((one, other) => rankOf(one) - rankOf(other)) : parts;
}

function rankOf({ facts }: FactMessage): number {
  return facts?.asked ? Number.MIN_SAFE_INTEGER : (facts?.proposed?.slot ?? Number.MAX_SAFE_INTEGER);
}

/**
 * Checks the rules of `spec/quorum/` on the facts of a cluster's messages, which it gets in the order of time. A violation
 * rests only on sure facts. A quorum also counts the possible ones: a leader's own vote, and each unknown message.
 */
export class QuorumJudge implements LogListener {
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

  noted(node: NodeId, { started }: NodeFacts, { timeUs = 0 }: LogPlace): void {
    if (started) appendTo(this.context.startsUs, node, timeUs);
    if (started?.mayHaveForgotten) this.context.forgotUs.set(node, timeUs);
  }

  sent(parts: readonly FactMessage[]): void {
    const ordered = inOrder(parts);
    for (const phases of parts.length > 1 ? ONE_BY_ONE : AT_ONCE)
      for (const message of ordered) this.judge(message, parts, phases);
  }

  private judge(message: FactMessage, parts: readonly FactMessage[], phases: readonly Phase[]): void {
    const { facts } = message;
    if (!facts || facts.isGuess || this.forgotten.has(facts.instance)) return;
    const instance = this.instanceOf(facts);
    const epoch = facts.epoch === undefined ? undefined : instance.epochOf(facts.epoch, message.sentUs);
    for (const phase of phases) phase(instance, epoch, message, facts, parts);
  }

  delivered(parts: readonly FactMessage[], { timeUs = 0 }: Pick<LogPlace, 'timeUs'>): void {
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
    const known = this.instances.get(name);
    if (known) return known;
    if (this.instances.size >= KEPT_INSTANCES)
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
