import type { FactMessage } from '../../core/contracts/message-log.js';
import { compareEpochs, type Epoch, EpochLeaders, showEpoch } from '../../core/contracts/quorum-facts.js';
import { firstIndexWhere } from '../../core/kernel/binary-search.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { getOrAdd } from '../../core/kernel/maps.js';
import type { Micros } from '../../core/kernel/units.js';
import type { JudgeContext } from './context.js';

/** At least this many of the latest slots are remembered, and at most twice as many. */
const KEPT_SLOTS = 50_000;

/** Slots in ascending order. They come nearly in that order, so adding one takes few steps. */
export class SortedSlots {
  slots: number[] = [];

  add(slot: number): void {
    this.slots.splice(this.slots.findLastIndex((other) => other < slot) + 1, 0, slot);
  }

  takeUpTo(last: number): number[] {
    const end = firstIndexWhere(this.slots, (slot) => slot > last);
    return this.slots.splice(0, end);
  }

  firstAfter(slot: number): number | undefined {
    return this.slots[firstIndexWhere(this.slots, (other) => other > slot)];
  }
}

/** One node in one epoch. */
export class Acceptor {
  /** The highest slot whose proposal has reached it while it was free to accept that. */
  reached = Number.NEGATIVE_INFINITY;
  /** The proposals that came too late, each with the message by which it had left the epoch. */
  readonly barred = new Map<number, { readonly proposal: FactMessage; readonly promise: FactMessage }>();
  /** Its highest acceptance of a whole log: of those that it has sent, and of those that have arrived. */
  readonly wholeLog: Acceptances = {};
  /** The slots that it has accepted before any message showed their proposal. */
  readonly unplaced = new Set<number>();
  /** How many syncs it had completed when it was first asked for its promise: by each node, if a promise is a vote. */
  readonly syncsWhenAsked = new Map<NodeId | undefined, number | undefined>();
  /** The same for the first other message of the epoch that reached it. */
  syncsWhenTold: number | undefined;
  /** The slots with a new value that it has not accepted yet, and how many syncs it had completed when each arrived. */
  readonly fresh: { readonly slot: number; readonly syncs: number }[] = [];
  report: Report | undefined;
}

/** What the parts of one promise have reported of a log with holes, and what they had to. */
export interface Report {
  /** The latest part. */
  message: FactMessage;
  readonly owed: Map<number, { readonly offer: Offer; readonly acceptance: FactMessage }>;
  /** The latest epoch that it has named for each slot. */
  readonly told: Map<number, Epoch>;
  /** Whether the lines do not say what some part holds. */
  isOpaque: boolean;
  hasArrived: boolean;
}

export interface Acceptances {
  sent?: FactMessage | undefined;
  arrived?: FactMessage | undefined;
}

export class EpochRecord {
  /** The latest of the requests for promises that ask for the fewest slots. */
  request: FactMessage | undefined;
  /** The nodes that have led it beside its first leader. */
  readonly rivals = new Set<NodeId>();
  /** The last slot that each node beside its leader has sent. It may have accepted those, or may think that it leads. */
  readonly relayed = new Map<NodeId, number>();
  /** The highest slot that it has proposed. */
  lastSlot: number | undefined;
  /** The first promise that has arrived, by receiver and sender. */
  readonly promises = new Map<NodeId, Map<NodeId, FactMessage>>();
  /** The slots that it has proposed, until its leader commits them as a whole log. */
  readonly uncommitted = new SortedSlots();
  private readonly acceptors = new Map<NodeId, Acceptor>();

  constructor(
    readonly epoch: Epoch,
    /** "ballot 3.1" */
    readonly name: string,
    readonly beganUs: Micros,
  ) {}

  of(node: NodeId): Acceptor {
    return getOrAdd(this.acceptors, node, () => new Acceptor());
  }

  isBefore(other: EpochRecord): boolean {
    return this !== other && compareEpochs(this.epoch, other.epoch) < 0;
  }
}

/** What one epoch has proposed for one slot. */
export interface Offer {
  readonly epoch: EpochRecord;
  /** NaN until a message has shown it. */
  value: number;
  message: FactMessage;
  /** In a log with holes: the nodes that it has reached while they were free to accept it. */
  readonly reached: NodeId[];
  /** The acceptances of this slot alone. */
  acceptances?: Map<NodeId, Acceptances>;
}

export interface SlotRecord {
  readonly offers: Offer[];
  /** `epoch` is the latest in which the value may have been chosen. `value` is absent if no message has shown it. */
  chosen?: { readonly epoch: EpochRecord; readonly value: number | undefined; readonly by: readonly FactMessage[] };
}

interface WholeLog {
  readonly epoch: EpochRecord;
  readonly upTo: number;
  readonly message: FactMessage;
}

/** What the messages have shown of one log. */
export class Instance {
  readonly epochs = new Map<number | string, EpochRecord>();
  latest: EpochRecord | undefined;
  readonly leaders = new EpochLeaders<{ readonly node: NodeId; readonly message: FactMessage }, EpochRecord>();
  /** Each node's highest promise. In some protocols, accepting a whole log is one too. */
  readonly promises = new Map<NodeId, { readonly epoch: EpochRecord; readonly message: FactMessage }>();
  /** The whole log that each node must still have. */
  readonly logs = new Map<NodeId, WholeLog>();
  /** The log with which each node's latest leader began. The node must have it once it reports a log of that epoch. */
  readonly inherited = new Map<NodeId, WholeLog>();
  /** The slots with a proposal. Those that are chosen leave it only now and then. */
  readonly open = new SortedSlots();
  readonly chosen = new SortedSlots();
  readonly slots = new Map<number, SlotRecord>();
  private forgottenUpTo = Number.NEGATIVE_INFINITY;

  /** @param suffix tells it from other instances: " of instance 7" */
  constructor(
    readonly context: JudgeContext,
    private readonly suffix: string,
  ) {}

  epochOf(epoch: Epoch, timeUs: Micros): EpochRecord {
    const key = keyOf(epoch);
    return getOrAdd(this.epochs, key, () => {
      const record = new EpochRecord(
        epoch,
        `${this.context.settings.words.epoch} ${showEpoch(epoch)}${this.suffix}`,
        timeUs,
      );
      if (!this.latest || this.latest.isBefore(record)) this.latest = record;
      return record;
    });
  }

  /** Undefined if the slot is too old to be remembered. */
  slotOf(slot: number): SlotRecord | undefined {
    if (this.slots.size > 2 * KEPT_SLOTS) {
      this.forgottenUpTo = [...this.slots.keys()].sort((one, other) => one - other)[KEPT_SLOTS] as number;
      for (const old of this.slots.keys()) if (old <= this.forgottenUpTo) this.slots.delete(old);
      for (const sorted of [this.open, ...[...this.epochs.values()].map(({ uncommitted }) => uncommitted)])
        sorted.takeUpTo(this.forgottenUpTo);
    }
    return slot > this.forgottenUpTo ? getOrAdd(this.slots, slot, () => ({ offers: [] })) : undefined;
  }

  offerOf(epoch: EpochRecord | undefined, slot: number): Offer | undefined {
    return this.slots.get(slot)?.offers.find((offer) => offer.epoch === epoch);
  }

  leaderOf(epoch: EpochRecord): NodeId | undefined {
    return this.leaders.get(epoch)?.node;
  }

  /** The message by which a node has accepted a slot in an epoch. */
  acceptance(phase: keyof Acceptances, node: NodeId, epoch: EpochRecord, slot: number): FactMessage | undefined {
    const whole = epoch.of(node).wholeLog[phase];
    return upToIn(whole) >= slot ? whole : this.offerOf(epoch, slot)?.acceptances?.get(node)?.[phase];
  }

  /** "slot 7" */
  slotName(slot: number): string {
    const { words } = this.context.settings;
    return `${words.slot} ${words.showSlot(slot)}`;
  }
}

export function latestFirst(one: EpochRecord, other: EpochRecord): number {
  return one.isBefore(other) ? 1 : -1;
}

/** Equal epochs have the same key. */
export function keyOf(epoch: Epoch): number | string {
  if (typeof epoch === 'number') return epoch;
  return epoch.length === 1 ? (epoch[0] as number | string) : showEpoch(epoch);
}

export function upToIn(acceptance: FactMessage | undefined): number {
  return acceptance?.facts?.accepted?.upTo ?? Number.NEGATIVE_INFINITY;
}
