import type { Answer } from '../../core/contracts/system.js';
import type { WorkloadRun } from '../../core/contracts/workload.js';
import type { Operation } from '../../core/history/events.js';
import { onlyReads } from '../../core/history/only-reads.js';
import type { NodeId } from '../../core/kernel/ids.js';
import type { Random } from '../../core/kernel/random.js';
import { type Micros, usFromMs } from '../../core/kernel/units.js';
import { type Clock, sleep } from '../../core/ports/clock.js';
import type { Entered } from '../../core/ports/functions.js';
import type { Cues } from '../faults/cues.js';
import { type Aimed, updateAt } from './aimed.js';
import type { ClientLoad } from './client-load.js';

interface RivalsContext {
  readonly clock: Clock;
  readonly nodes: readonly NodeId[];
  readonly random: Random;
  readonly workload: Pick<WorkloadRun, 'readsOf' | 'renewKeys'>;
  /** Whether the workload bears it that some of its draws are never invoked. */
  readonly maySkip: boolean;
  readonly load: () => ClientLoad;
  readonly cues: Pick<Cues, 'stepsOf' | 'storedDuringHold'>;
}

/** The operations that go with one hold. */
export interface Race {
  /** Takes the place of the given entry, so that the race learns of the release. */
  readonly entered: Entered;
  /** Call after the release. Resolves with whether the next hold should follow, instead of an audit. */
  end(): Promise<boolean>;
}

const SHARES = {
  /** Reads come first. An update would often make them wait for the held thread. */
  readsFirst: 0.7,
  /** A second update follows one that succeeded. */
  secondUpdate: 0.25,
  /** The keys are renewed although no update got through. The other times they stay, so that some have a past. */
  renewal: 0.5,
  /** Of the hold: how long an operation may take before the next one begins. */
  patience: 0.4,
} as const;

const MOST_KEYS = 2;
const GAP_US = 500;
const POLL_US = usFromMs(10);

/** The longest wait for what a release sets off, and how long a node that has written a snapshot leaves its files alone. */
const AFTER = { longestUs: usFromMs(250), quietUs: usFromMs(30) } as const;

/** If no node has answered during this many holds, the program has only one thread that serves. */
const MOST_MUTE_HOLDS = 16;

/**
 * Sends operations that conflict with a held thread, and looks at the result before anything overwrites it.
 *
 * - The held operation is among the outstanding ones. A thread in the background may work on the latest update.
 * - During the hold, the held node gets updates and reads of that key.
 * - At the release the load moves on to fresh keys, and the old ones are read.
 */
export class Rivals {
  private latest: Operation | undefined;
  private holds = 0;
  private hasAnswered = false;

  constructor(private readonly context: RivalsContext) {}

  onOutcome(operation: Operation, { type }: Answer): void {
    if (type === 'ok' && !onlyReads(operation)) this.latest = operation;
  }

  /**
   * Call as the hold begins.
   *
   * @param endUs when the load ends, if that is fixed. A schedule lists no later operation.
   */
  race(entered: Entered, holdUs: Micros, endUs = Number.POSITIVE_INFINITY): Race {
    const hold: Hold = { node: entered.node, holdUs, endUs, updates: [], isHeld: true, isRaced: false, isStuck: false };
    const { cues } = this.context;
    const { rewrites, syncs } = cues.stepsOf(hold.node);
    let after = Promise.resolve(false);
    this.holds++;
    void this.during(hold);
    const release = (): void => {
      hold.isHeld = false;
      after = this.after(hold, rewrites);
      entered.release();
      if (hold.isStuck && cues.stepsOf(hold.node).syncs > syncs) cues.storedDuringHold(hold.node);
    };
    return {
      entered: { ...entered, release },
      end: async () => !(await after) && (this.hasAnswered || this.holds < MOST_MUTE_HOLDS),
    };
  }

  private async during(hold: Hold): Promise<void> {
    const { random, load } = this.context;
    const suspects = [...load().outstandingOperations, ...(this.latest ? [this.latest] : [])];
    // The held operation is the one that does not end.
    const suspect = () => suspects.find((each) => load().outstandingOperations.includes(each)) ?? suspects.at(-1);
    hold.updates.push(...suspects.filter((each) => !onlyReads(each)).slice(0, MOST_KEYS));
    const other = this.otherThan(hold.node);
    const reads = random.chance(SHARES.readsFirst) ? this.readsOf(hold.updates) : [];
    // What one node has shown, the held one must show too.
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
   * @returns whether the node went on to write a snapshot. Only a crash before its next one shows what that lacks.
   */
  private async after(hold: Hold, before: number): Promise<boolean> {
    const { clock, random, workload, load, cues } = this.context;
    const { node, isRaced } = hold;
    const rewrites = () => cues.stepsOf(node).rewrites;
    const outstanding = load().outstandingOperations;
    const untilUs = Math.min(hold.endUs, clock.nowUs() + AFTER.longestUs);
    const wait = (us: Micros) => sleep(clock, Math.max(0, Math.min(us, untilUs - clock.nowUs())));
    const atRelease = rewrites();
    if (isRaced || random.chance(SHARES.renewal)) {
      load().renewKeys(() => workload.renewKeys?.());
      this.latest = undefined;
    }
    await wait(POLL_US);
    // A node that did so during the hold may do so for each update.
    const isSnapshot = isRaced && atRelease === before && rewrites() > before;
    const isBusy = () => load().outstandingOperations.some((each) => outstanding.includes(each));
    while (isBusy() && clock.nowUs() < untilUs) await wait(POLL_US);
    const readers = new Set([node, isRaced ? this.otherThan(node) : node]);
    const reads = this.readsOf(hold.updates).flatMap((read) => [...readers].map((each) => ({ ...read, node: each })));
    await Promise.all(reads.map((read) => this.ask(read, Math.min(hold.endUs, clock.nowUs() + AFTER.longestUs))));
    for (let seen = atRelease; isSnapshot && seen < rewrites() && clock.nowUs() < untilUs; ) {
      seen = rewrites();
      await wait(AFTER.quietUs);
    }
    return isSnapshot;
  }

  /** The workload's next update of a key that `suspect` has. */
  private updateOf(suspect: Operation | undefined, node: NodeId, hold: Hold): Aimed {
    return updateAt(node, {
      like: suspect,
      maySkip: this.context.maySkip,
      onTaken: (each) => hold.updates.unshift(each),
    });
  }

  private async send(hold: Hold, request: Operation | Aimed): Promise<Answer | undefined> {
    const onAnswer = ({ type, node = hold.node }: Answer): void => {
      if (!hold.isHeld) return;
      hold.isRaced ||= type === 'ok' && 'takes' in request;
      this.hasAnswered ||= type !== 'info' && node === hold.node;
    };
    const untilUs = Math.min(hold.endUs, this.context.clock.nowUs() + Math.round(SHARES.patience * hold.holdUs));
    const answer = await this.ask(request, untilUs, () => hold.isHeld, onAnswer);
    hold.isStuck ||= !answer && request.node === hold.node;
    return answer;
  }

  /** Undefined if no answer comes by `untilUs`. */
  private async ask(
    request: Operation | Aimed,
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
    const { nodes, random } = this.context;
    return nodes.length > 1 ? random.pick(nodes.filter((each) => each !== node)) : node;
  }
}

interface Hold {
  readonly node: NodeId;
  readonly holdUs: Micros;
  readonly endUs: Micros;
  /** The rivals, the latest first, and then the updates that the thread may be working on. */
  readonly updates: Operation[];
  isHeld: boolean;
  /** Whether a rival has succeeded during the hold. */
  isRaced: boolean;
  /** Whether the held node has left a request unanswered. */
  isStuck: boolean;
}
