import type { Answer } from '../../core/contracts/system.js';
import type { WorkloadRun } from '../../core/contracts/workload.js';
import type { Operation } from '../../core/history/events.js';
import { onlyReads } from '../../core/history/only-reads.js';
import type { NodeId } from '../../core/kernel/ids.js';
import type { Random } from '../../core/kernel/random.js';
import { type Micros, usFromMs } from '../../core/kernel/units.js';
import { type Clock, sleep } from '../../core/ports/clock.js';
import { AT_OWN_CODE, type PausedEntry } from '../../core/ports/functions.js';
import type { CueWaiter } from '../context/trackers/cues.js';
import type { ClientLoad } from './client-load.js';
import { type TargetedOperation, updateForNode } from './targeted-operation.js';

interface ConflictsContext {
  readonly clock: Clock;
  readonly nodes: readonly NodeId[];
  readonly random: Random;
  readonly workload: Pick<WorkloadRun, 'readsOf' | 'renewKeys'>;
  /** Whether the workload bears it that some of its draws are never invoked. */
  readonly maySkip: boolean;
  readonly load: () => ClientLoad;
  /** The nodes that an audit keeps away. If there are any, it reads the keys itself, and an earlier read would repair them. */
  readonly absent?: () => readonly NodeId[];
  readonly cues: Pick<CueWaiter, 'stepsOf' | 'storedDuringHold'>;
}

/** The operations that go with one hold. */
export interface RacingOperations {
  /** Takes the place of the given entry, so that the race learns of the release. */
  readonly entered: PausedEntry;
  /** Whether the node answered or synced during the hold. */
  wentOn(): boolean;
  /** Call after the release. Resolves with whether the next hold should follow, instead of an audit. */
  end(): Promise<boolean>;
}

const SHARES = {
  /** A second update follows one that succeeded. */
  secondUpdate: 0.25,
  /** The keys are renewed although no update got through. The other times they stay, so that some have a past. */
  renewal: 0.5,
} as const;

/** The share of the hold that an operation may take before the next one begins. */
const PATIENCE = { read: 0.2, update: 0.4 } as const;

const MOST_KEYS = 2;
const GAP_US = 500;
const POLL_US = usFromMs(10);

/** The longest wait for what a release sets off, and how long a node that has written a snapshot leaves its files alone. */
const AFTER = { longestUs: usFromMs(250), quietUs: usFromMs(30) } as const;

/** The pauses before the reads at a node that has crashed. It may need an election to answer. */
const RETURN_PAUSES_MS = [100, 200, 400, 800, 1600];

/** If no node has answered during this many holds, the program has only one thread that serves. */
const MOST_MUTE_HOLDS = 16;

/**
 * Sends operations that conflict with a held thread, and looks at the result before anything overwrites it.
 *
 * - The held operation is among the outstanding ones. A thread in the background may work on the latest update.
 * - During the hold, the held node gets updates and reads of that key.
 * - At the release the load moves on to fresh keys, and the old ones are read.
 * - If the node has stored something meanwhile, a nemesis may crash it, and they are read again.
 */
export class ConflictingOperations {
  private latest: Operation | undefined;
  /** By place: how often a node has synced while it was stuck there. */
  private readonly halfStored = new Map<string, number>();
  private holds = 0;
  private hasAnswered = false;

  constructor(private readonly context: ConflictsContext) {}

  onOutcome(operation: Operation, { type }: Answer): void {
    if (type === 'ok' && !onlyReads(operation)) this.latest = operation;
  }

  /**
   * Call as the hold begins.
   *
   * @param endUs when the load ends, if that is fixed. A schedule lists no later operation.
   * @param sweepsOwnCode whether the holds must reach many places. They then count as one place for crashes, and do not
   *   end early for an audit.
   */
  race(
    entered: PausedEntry,
    holdUs: Micros,
    endUs = Number.POSITIVE_INFINITY,
    sweepsOwnCode = false,
  ): RacingOperations {
    const hold: Hold = {
      node: entered.node,
      holdUs,
      endUs,
      updates: [],
      isHeld: true,
      isRaced: false,
      isStuck: false,
      wentOn: false,
    };
    const { cues } = this.context;
    const { rewrites, syncs } = cues.stepsOf(hold.node);
    const place = sweepsOwnCode ? AT_OWN_CODE : entered.function;
    let needsAudit = Promise.resolve(false);
    this.holds++;
    void this.during(hold);
    const release = (): void => {
      hold.isHeld = false;
      const hasSynced = cues.stepsOf(hold.node).syncs > syncs;
      hold.wentOn ||= hasSynced;
      const crashes = hold.isStuck && hasSynced && this.isWorthCrash(place) && cues.storedDuringHold(hold.node);
      needsAudit = crashes ? this.afterCrash(hold).then(() => false) : this.after(hold, rewrites);
      entered.release();
    };
    return {
      entered: { ...entered, release },
      wentOn: () => hold.wentOn,
      end: async () => (!(await needsAudit) || sweepsOwnCode) && (this.hasAnswered || this.holds < MOST_MUTE_HOLDS),
    };
  }

  /** A crash costs as much as several holds, so each further one at a place is less likely. */
  private isWorthCrash(place: string): boolean {
    const times = (this.halfStored.get(place) ?? 0) + 1;
    this.halfStored.set(place, times);
    return this.context.random.chance(1 / times ** 2);
  }

  private async during(hold: Hold): Promise<void> {
    const { random, load } = this.context;
    // The newest come first: the oldest may have got lost in an earlier fault.
    const outstanding = load().outstandingOperations.toReversed();
    const suspects = [...outstanding, ...(this.latest ? [this.latest] : [])];
    // The held operation is the one that does not end.
    const suspect = () => suspects.find((each) => load().outstandingOperations.includes(each)) ?? suspects.at(-1);
    // A node that lags may be held in an update that another has acknowledged.
    const pending = outstanding.filter((each) => !onlyReads(each));
    hold.updates.push(...pending.toSpliced(1, 0, ...suspects.slice(outstanding.length)).slice(0, MOST_KEYS));
    const other = this.otherThan(hold.node);
    const reads = this.readsOf(hold.updates);
    // What one node has shown, the held one must show too. An update would often make these wait for the held thread.
    for (const node of new Set([other, hold.node]))
      await Promise.all(reads.map((read) => this.send(hold, { ...read, node })));
    const first = await this.send(hold, this.updateOf(suspect(), hold.node, hold));
    if (first?.type !== 'ok' || random.chance(SHARES.secondUpdate))
      await this.send(hold, this.updateOf(suspect(), other, hold));
    const [last] = hold.isRaced ? this.readsOf(hold.updates) : [];
    if (last) await this.send(hold, { ...last, node: hold.node });
  }

  /**
   * Call just before the release.
   *
   * @param before the node's rewrites when the hold began
   * @returns whether the node still needs a crash: it went on to write a snapshot, and the next one would hide what that lacks
   */
  private async after(hold: Hold, before: number): Promise<boolean> {
    const { clock, random, workload, load, cues } = this.context;
    const { node, isRaced } = hold;
    const rewrites = () => cues.stepsOf(node).rewrites;
    const outstanding = load().outstandingOperations;
    const untilUs = Math.min(hold.endUs, clock.nowUs() + AFTER.longestUs);
    const wait = (us: Micros) => sleep(clock, Math.max(0, Math.min(us, untilUs - clock.nowUs())));
    const atRelease = rewrites();
    const isLeftToAudit = Boolean(this.context.absent?.().length);
    if (isRaced || random.chance(SHARES.renewal)) {
      load().renewKeys(() => workload.renewKeys?.());
      this.latest = undefined;
    }
    await wait(POLL_US);
    // A node that did so during the hold may do so for each update.
    const isSnapshot = isRaced && atRelease === before && rewrites() > before;
    const isBusy = () => load().outstandingOperations.some((each) => outstanding.includes(each));
    while (isBusy() && clock.nowUs() < untilUs) await wait(POLL_US);
    const readers = new Set(isLeftToAudit ? [] : [node, isRaced ? this.otherThan(node) : node]);
    const reads = this.readsOf(hold.updates).flatMap((read) => [...readers].map((each) => ({ ...read, node: each })));
    await Promise.all(reads.map((read) => this.ask(read, Math.min(hold.endUs, clock.nowUs() + AFTER.longestUs))));
    for (let seen = atRelease; isSnapshot && seen < rewrites() && clock.nowUs() < untilUs; ) {
      seen = rewrites();
      await wait(AFTER.quietUs);
    }
    if (!isSnapshot || !cues.storedDuringHold(node)) return isSnapshot;
    await this.afterCrash(hold);
    return false;
  }

  /** Reads the keys of the hold at its node, once that has returned. */
  private async afterCrash({ node, updates, endUs }: Hold): Promise<void> {
    const { clock, workload, load } = this.context;
    load().renewKeys(() => workload.renewKeys?.());
    this.latest = undefined;
    let reads = this.readsOf(updates);
    for (const pauseUs of RETURN_PAUSES_MS.map(usFromMs)) {
      if (reads.length === 0 || clock.nowUs() + pauseUs >= endUs) break;
      await sleep(clock, pauseUs);
      const untilUs = Math.min(endUs, clock.nowUs() + AFTER.longestUs);
      const answers = await Promise.all(reads.map((read) => this.ask({ ...read, node }, untilUs)));
      reads = reads.filter((_, index) => answers[index]?.type !== 'ok');
    }
  }

  /** The workload's next update of a key that `suspect` has. */
  private updateOf(suspect: Operation | undefined, node: NodeId, hold: Hold): TargetedOperation {
    return updateForNode(node, {
      like: suspect,
      maySkip: this.context.maySkip,
      onTaken: (each) => hold.updates.unshift(each),
    });
  }

  private async send(hold: Hold, request: Operation | TargetedOperation): Promise<Answer | undefined> {
    const onAnswer = ({ type, node = hold.node }: Answer): void => {
      if (!hold.isHeld) return;
      hold.isRaced ||= type === 'ok' && 'takes' in request;
      hold.wentOn ||= type !== 'info' && node === hold.node;
      this.hasAnswered ||= hold.wentOn;
    };
    const patienceUs = Math.round(('takes' in request ? PATIENCE.update : PATIENCE.read) * hold.holdUs);
    const untilUs = Math.min(hold.endUs, this.context.clock.nowUs() + patienceUs);
    const answer = await this.ask(request, untilUs, () => hold.isHeld, onAnswer);
    hold.isStuck ||= !answer && request.node === hold.node;
    return answer;
  }

  /** Undefined if no answer comes by `untilUs`. */
  private async ask(
    request: Operation | TargetedOperation,
    untilUs: Micros,
    isWanted = () => true,
    onAnswer?: (answer: Answer) => void,
  ): Promise<Answer | undefined> {
    const { clock, random, load } = this.context;
    const gapUs = random.int(1, GAP_US);
    if (clock.nowUs() + gapUs >= untilUs) return undefined;
    await sleep(clock, gapUs);
    if (!isWanted()) return undefined;
    return await new Promise((resolve) => {
      const timer = clock.setTimer(untilUs - clock.nowUs(), () => resolve(undefined));
      void load()
        .ask(request)
        .then((answer) => {
          clock.clearTimer(timer);
          if (answer) onAnswer?.(answer);
          resolve(answer);
        });
    });
  }

  private readsOf(updates: readonly Operation[]): Operation[] {
    const reads = updates.flatMap((update) => this.context.workload.readsOf?.(update) ?? []);
    return [...new Map(reads.map((read) => [JSON.stringify(read), read])).values()].slice(0, MOST_KEYS);
  }

  /** The node itself if there is no other. */
  private otherThan(node: NodeId): NodeId {
    const { nodes, random, absent } = this.context;
    const others = nodes.filter((each) => each !== node && !absent?.().includes(each));
    return others.length > 0 ? random.pick(others) : node;
  }
}

interface Hold {
  readonly node: NodeId;
  readonly holdUs: Micros;
  readonly endUs: Micros;
  /** The conflicting updates, the latest first, and then the updates that the thread may be working on. */
  readonly updates: Operation[];
  isHeld: boolean;
  /** Whether a conflicting update has succeeded during the hold. */
  isRaced: boolean;
  /** Whether the held node has left a request unanswered. */
  isStuck: boolean;
  wentOn: boolean;
}
