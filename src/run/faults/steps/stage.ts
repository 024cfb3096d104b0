import type { Quorums } from '../../../core/contracts/quorums.js';
import { RAFT_STEPS } from '../../../core/contracts/raft-steps.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import { formatDuration, type Micros } from '../../../core/kernel/units.js';
import { type Clock, sleep } from '../../../core/ports/clock.js';
import { allLinks, type Link, type SteeredLink } from '../../../core/ports/faults.js';
import type { MessagePattern } from '../../../core/ports/message-patterns.js';
import type { ActiveFault, FaultInjector } from '../../cluster/fault-injector.js';
import type { ClusterView, GroupWire, WireEvent } from '../../context/trackers/cluster-view.js';

/**
 * How long after a message the next step begins. No message arrives so soon, and the sender's turn is over by then. A
 * schedule could not repeat the order of a fault and an event in the same microsecond.
 */
const DECISION_US = 317;

/** Thrown by a step that cannot reach its goal. */
export class Stall extends Error {
  /** @param recurs whether another attempt would stall alike: surely, or if this is the second such stall */
  constructor(
    reason: string,
    readonly recurs?: 'surely' | 'likely',
  ) {
    super(reason);
  }
}

/** Thrown by a step that needs a feature which the server does not have. No other stall rules a case out. */
export class MissingFeature extends Stall {
  constructor(reason: string) {
    super(reason, 'surely');
  }
}

/** Thrown by a witness. The script goes on to the harm, and can no longer pass. */
export class WrongDecision extends Stall {}

/** The stall that has ended the work, if any. */
export async function stallOf(work: () => Promise<unknown>): Promise<Stall | undefined> {
  try {
    await work();
    return undefined;
  } catch (error) {
    if (error instanceof Stall) return error;
    throw error;
  }
}

/** A link that a step uses. */
export interface Opening extends Link {
  readonly passes: readonly MessagePattern[];
  /** Whether only these pass, and nothing is lost. Default: so do messages that can change nothing, and others are lost. */
  readonly isExact?: boolean;
}

/** What a step waits for. */
export interface Wait {
  /** Asked again after each message. Default: no link is open. */
  readonly openings?: () => readonly Opening[];
  /** Gets each message until the wait resolves, and is also asked once without any. @throws Stall */
  readonly goal: (event: WireEvent | undefined) => boolean;
  /** Ends the wait too. */
  readonly or?: Promise<unknown> | undefined;
  /** Completes "within 2 s, …". Absent: the end of the time is no stall. */
  readonly missed?: string;
  /** Default: time for a few elections. */
  readonly withinUs?: Micros;
}

export interface StageContext {
  readonly quorums: Quorums;
  readonly clock: Clock;
  readonly nodes: readonly NodeId[];
  readonly injector: FaultInjector;
  readonly wire: GroupWire;
  /** Time for a few elections. */
  readonly patienceUs: Micros;
  readonly signal: AbortSignal;
}

/** Decides which messages arrive. Each change is a cut of its own, which the checks treat like any other fault. */
export class Stage {
  /** The step that is being played, with the nodes' names. */
  step = '';
  /** The messages that stay on their links from step to step. */
  held: (Link & { pattern: MessagePattern })[] = [];
  /**
   * Whether closed links lose their messages at once. Servers differ: one waits for ever on a silent connection, and
   * another backs off after each reset.
   */
  isLossy = false;
  /** The links that stay open from step to step. */
  kept: Opening[] = [];
  /** Those of the latest wait. */
  openings: readonly Opening[] = [];
  private cut: { readonly active: ActiveFault; readonly key: string } | undefined;

  private interruption: Stall | undefined;
  private endWait: ((stall: Stall) => void) | undefined;

  constructor(readonly context: StageContext) {}

  get view(): ClusterView {
    return this.context.wire.view;
  }

  get isInterrupted(): boolean {
    return this.interruption !== undefined;
  }

  /** Stalls this and every later wait, until all messages pass again. */
  interrupt(reason: string): void {
    if (!this.cut) return;
    this.interruption = new Stall(reason);
    this.endWait?.(this.interruption);
  }

  isHeld(one: NodeId, other: NodeId): boolean {
    return this.held.some(({ from, to }) => (from === one && to === other) || (from === other && to === one));
  }

  /**
   * Opens the links, and resolves with whether the goal was reached.
   *
   * @throws Stall
   */
  async until(wait: Wait): Promise<boolean> {
    return await this.watch(wait, () => this.steer(wait.openings?.() ?? []));
  }

  /** Like {@link until}, but leaves the links as they are. */
  async watch(wait: Wait, beforeWaiting?: () => Promise<void>): Promise<boolean> {
    const { clock, wire, patienceUs, signal } = this.context;
    const { goal, openings, missed, withinUs = patienceUs } = wait;
    let outcome: boolean | Error | undefined = this.interruption;
    let wake = (): void => {};
    let isOver = false;
    const soon = (): void => void (isOver || clock.setTimer(DECISION_US, () => wake()));
    const end = (result: boolean | Error): void => {
      outcome ??= result;
      soon();
    };
    const observe = (event?: WireEvent): void => {
      try {
        if (goal(event)) end(true);
        else if (event && openings && JSON.stringify(openings()) !== JSON.stringify(this.openings)) soon();
      } catch (error) {
        end(error as Error);
      }
    };
    wire.onEvent = observe;
    this.endWait = end;
    void wait.or?.then(() => end(true));
    const timer = clock.setTimer(withinUs, () => end(false));
    try {
      observe();
      while (outcome === undefined && !signal.aborted) {
        const woken = new Promise<void>((resolve) => {
          wake = resolve;
        });
        await beforeWaiting?.();
        await woken;
      }
    } finally {
      isOver = true;
      wire.onEvent = undefined;
      clock.clearTimer(timer);
    }
    if (outcome instanceof Error) throw outcome;
    if (signal.aborted) throw new Stall('the run has ended');
    if (!outcome && missed) throw new Stall(`within ${formatDuration(withinUs)}, ${missed}`);
    return outcome === true;
  }

  /** Closes all other links. */
  async steer(openings: readonly Opening[]): Promise<void> {
    const { nodes, injector, clock } = this.context;
    this.openings = openings;
    const key = JSON.stringify([this.step, openings, this.held, this.kept]);
    if (key === this.cut?.key) return;
    const isLossy = this.isLossy && !openings.some(({ isExact }) => isExact);
    const links = allLinks(nodes).map((link): SteeredLink => {
      const isOwn = ({ from, to }: Link) => from === link.from && to === link.to;
      const [own, holds] = [
        [...openings, ...this.kept].filter(isOwn),
        this.held.filter(isOwn).map(({ pattern }) => pattern),
      ];
      const isOpen = own.some(({ isExact }) => !isExact);
      const harmless = isOpen ? [{ belowTerm: this.view.of(link.to).term }, { kind: 'PreVote' } as const] : [];
      return {
        ...link,
        ...(own.length > 0 && { passes: [...own.flatMap(({ passes }) => passes), ...harmless] }),
        ...(holds.length > 0 && { holds }),
        ...((isOpen || isLossy) && { loses: true }),
      };
    });
    const before = this.cut;
    this.cut = { active: await injector.inject(RAFT_STEPS, { kind: 'cut', links, step: this.step }), key };
    if (!before) return;
    await sleep(clock, 1);
    await injector.heal(before.active);
  }

  /** Lets all messages pass, the held ones too. */
  async lift(): Promise<void> {
    const { cut } = this;
    this.cut = undefined;
    this.interruption = undefined;
    this.held = [];
    this.kept = [];
    if (cut) await this.context.injector.heal(cut.active);
  }
}

/** Opens the links in both directions between a node and some others. */
export function between(
  node: NodeId,
  others: readonly NodeId[],
  out: readonly MessagePattern[],
  back: readonly MessagePattern[],
): Opening[] {
  return others.flatMap((other) => [
    { from: node, to: other, passes: out },
    { from: other, to: node, passes: back },
  ]);
}
