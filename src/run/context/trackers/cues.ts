import { messageType } from '../../../core/history/message-type.js';
import { kindOfDiskStep } from '../../../core/history/signs.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import type { Micros } from '../../../core/kernel/units.js';
import type { Clock } from '../../../core/ports/clock.js';
import type { Link } from '../../../core/ports/faults.js';
import type { Cue } from '../../plan/round-options.js';
import { isOfType } from '../../plan/typed-cues.js';
import { MessageOrderTracker, orderOption, unbundled } from './message-orders.js';

/**
 * How many consecutive messages of one type on a link count as cues. It is more than one because the second and third
 * often complete what the first began.
 */
const FIRST_MESSAGES = 3;

/** How many messages of a node that has returned count as cues: enough for a greeting and a snapshot in a few parts. */
export const REJOIN_CUE_COUNT = 5;

/** How many types of the run's messages a note lists. Those of a user's program may be random. */
const MOST_TYPES = 20;

/** An order of messages counts as rare for this many occurrences in a run. */
const RARE_TIMES = 3;

/**
 * A burst is the disk steps of a node between two of its messages. Steps beyond this position in a burst share one
 * counter.
 */
const LONGEST_BURST = 16;

/** The minimum weight of a disk step, however common it is, so that every wait ends. */
const LEAST_WEIGHT = 0.02;

/** The node that caused a cue. Undefined for an `ack` if the client does not report which node answered. */
export interface CueSource {
  readonly node: NodeId | undefined;
}

/** How often a node has done these. */
interface DiskSteps {
  /** Created, cut, renamed or removed a file. A log only appends, so these are snapshots and their like. */
  readonly rewrites: number;
  readonly syncs: number;
}

/** Which occurrences of a cue count. Default: all. */
interface CueFilter {
  /** For `rare`: the only order of messages. */
  readonly order?: string | undefined;
  /** For `message`: the only type. */
  readonly type?: string | undefined;
  /** With `type`: the only senders. */
  readonly isSender?: (node: NodeId) => boolean;
}

interface Waiter extends CueFilter {
  readonly cue: Cue;
  skips: number;
  readonly wake: (cued: CueSource | undefined) => void;
}

/**
 * Lets nemeses wait for a cue, such as a vote or an acknowledgement. Right after such a promise, a fault is most likely
 * to expose a bug.
 */
export class CueWaiter {
  private readonly waiters = new Set<Waiter>();
  /** By link: the type of the latest message, and how many of that type were sent in a row. */
  private readonly streaks = new Map<string, { readonly type: string; length: number }>();
  /** By node: its disk steps since it last sent a message. */
  private readonly bursts = new Map<NodeId, number>();
  /** Nodes whose latest step since they sent a message was a sync. */
  private readonly synced = new Set<NodeId>();
  /** Nodes that have sent a message since they were last hit between two changes. The others are still starting. */
  private readonly working = new Set<NodeId>();
  /** By node that has returned to the cluster: how many of its next messages are cues. */
  private readonly joiners = new Map<NodeId, number>();
  /** How often each kind of disk step was taken at each position in a burst. */
  private readonly steps = new Map<string, number>();
  /** The same for the steps that followed a sync. */
  private readonly gaps = new Map<string, number>();
  /** How often each order of messages was sent. */
  private readonly orderTimes = new Map<string, number>();
  private readonly counted = new Map<NodeId, DiskSteps>();
  /** The types of the messages so far, if a nemesis waits for a type. */
  readonly sentTypes = new Set<string>();
  /** The types that a nemesis of the whole run has never got. */
  readonly missedTypes = new Set<string>();
  readonly orders = new MessageOrderTracker((order, from) => this.ordered(order, from));

  acknowledged(node: NodeId | undefined): void {
    this.give('ack', node);
  }

  /** A node has written to a test command. Assay cannot read that, so any answer may be an acknowledgement. */
  answered(node: NodeId): void {
    this.endBurst(node);
    this.acknowledged(node);
  }

  stalled(node: NodeId | undefined): void {
    this.give('stall', node);
  }

  joining(node: NodeId): void {
    this.joiners.set(node, REJOIN_CUE_COUNT);
  }

  sent({ from, to }: Link, message: unknown): void {
    const joinCues = this.joiners.get(from) ?? 0;
    if (joinCues > 0) {
      this.joiners.set(from, joinCues - 1);
      this.give('join', from);
    }
    this.endBurst(from);
    const link = `${from} ${to}`;
    const type = messageType(message);
    const streak = this.streaks.get(link);
    if (streak?.type !== type) this.streaks.set(link, { type, length: 1 });
    else if (++streak.length > FIRST_MESSAGES) return;
    this.give('message', from);
  }

  /** Signals a message to the nemesis that has waited longest for its type. */
  sentTyped(from: NodeId, message: unknown): void {
    for (const each of unbundled(message)) {
      if (this.sentTypes.size < MOST_TYPES) this.sentTypes.add(messageType(each));
      for (const waiter of this.waiters) {
        if (waiter.type === undefined || !isOfType(each, waiter.type) || waiter.isSender?.(from) === false) continue;
        this.waiters.delete(waiter);
        waiter.wake({ node: from });
        return;
      }
    }
  }

  /**
   * Signals a disk step as a cue, weighted by its rarity: a step that is ten times as common as the median counts as a
   * tenth of a cue. So faults hit the rare write of a vote as often as the frequent append to the log.
   */
  stepped(node: NodeId, step: string, path: string): void {
    const index = Math.min(LONGEST_BURST, (this.bursts.get(node) ?? 0) + 1);
    this.bursts.set(node, index);
    const kind = `${index} ${kindOfDiskStep(step, path)}`;
    this.giveByRarity('disk', node, kind, this.steps);
    if (step === 'sync') this.synced.add(node);
    else if (this.synced.delete(node) && this.working.has(node)) this.giveByRarity('between', node, kind, this.gaps);
  }

  countStep(node: NodeId, step: string): void {
    if (step === 'write') return;
    const steps = this.stepsOf(node);
    const kind = step === 'sync' ? 'syncs' : 'rewrites';
    this.counted.set(node, { ...steps, [kind]: steps[kind] + 1 });
  }

  /** Counted only in a run that holds threads. */
  stepsOf(node: NodeId): DiskSteps {
    return this.counted.get(node) ?? { rewrites: 0, syncs: 0 };
  }

  /** Returns whether a nemesis has waited for this. */
  storedDuringHold(node: NodeId): boolean {
    const isAwaited = this.isAwaited('hold');
    this.give('hold', node);
    return isAwaited;
  }

  /** Ends the waits for a cue that can no longer come. */
  cancel(cue: Cue): void {
    for (const waiter of this.waiters) if (waiter.cue === cue && this.waiters.delete(waiter)) waiter.wake(undefined);
  }

  private isAwaited(cue: Cue): boolean {
    for (const waiter of this.waiters) if (waiter.cue === cue) return true;
    return false;
  }

  private endBurst(node: NodeId): void {
    this.bursts.delete(node);
    this.synced.delete(node);
    this.working.add(node);
  }

  private giveByRarity(cue: Cue, node: NodeId, kind: string, counts: Map<string, number>): void {
    const times = (counts.get(kind) ?? 0) + 1;
    counts.set(kind, times);
    if (!this.isAwaited(cue)) return;
    const all = new Uint32Array([...counts.values()]).sort();
    const usual = all[Math.floor((all.length - 1) / 2)] ?? times;
    this.give(cue, node, Math.min(1, Math.max(LEAST_WEIGHT, usual / times)));
  }

  /**
   * Signals a rare order of messages as a cue. Unlike other cues, these are few, so none is skipped. All waiting
   * nemeses get the same one, which makes their faults coincide.
   */
  private ordered(order: string, node: NodeId): void {
    const times = (this.orderTimes.get(order) ?? 0) + 1;
    this.orderTimes.set(order, times);
    for (const waiter of this.waiters) {
      const isDue = waiter.order === undefined ? times <= RARE_TIMES : waiter.order === orderOption(order);
      if (waiter.cue !== 'rare' || !isDue) continue;
      this.waiters.delete(waiter);
      waiter.wake({ node });
    }
  }

  /**
   * Lets `skips` cues pass and resolves after the next one. Undefined if that has not come by `untilUs`.
   * No cue with a `type` is skipped, because votes are few.
   */
  next(cue: Cue, skips: number, clock: Clock, untilUs: Micros, only?: CueFilter): Promise<CueSource | undefined> {
    return new Promise((resolve) => {
      const timer = clock.setTimer(Math.max(0, untilUs - clock.nowUs()), () => {
        this.waiters.delete(waiter);
        resolve(undefined);
      });
      const wake = (cued: CueSource | undefined): void => {
        clock.clearTimer(timer);
        // Resolve one microsecond later. A schedule that records this time then also injects the fault after the event,
        // not before it.
        clock.setTimer(1, () => resolve(cued));
      };
      const waiter: Waiter = { ...only, cue, skips, wake };
      this.waiters.add(waiter);
    });
  }

  /**
   * Gives a cue to the nemesis that has waited longest for that kind. The others do not get it, so that they strike at
   * different moments.
   */
  private give(cue: Cue, node: NodeId | undefined, weight = 1): void {
    for (const waiter of this.waiters) {
      if (waiter.cue !== cue || waiter.type !== undefined) continue;
      waiter.skips -= weight;
      if (waiter.skips > -1) return;
      if (cue === 'between' && node !== undefined) this.working.delete(node);
      this.waiters.delete(waiter);
      waiter.wake({ node });
      return;
    }
  }
}
