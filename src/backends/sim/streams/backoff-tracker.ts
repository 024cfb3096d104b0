import type { TcpWait } from '../../../core/history/events.js';
import { groupBy } from '../../../core/kernel/maps.js';
import { type Micros, usFromMs } from '../../../core/kernel/units.js';
import type { Fault, Link } from '../../../core/ports/faults.js';
import type { FaultHit } from '../../../core/ports/probe.js';
import { type ActiveFault, addUntilUndone } from '../../active-fault.js';
import type { World } from '../world.js';
import type { Sender, StallObserver } from './retransmission.js';

/** The time for a retransmission to be acknowledged. A connection counts as waiting only after that. */
const ROUND_TRIP_US = 50_000;

/** Gets the links on which a connection stays silent although they work, the longest wait first, and the one to tell of. */
export type BackoffListener = (waits: readonly TcpWait[], news?: TcpWait) => void;

interface BreakingCut {
  readonly links: readonly Link[];
  readonly afterUs: Micros;
  /** The first break of each direction. */
  readonly hits: Map<string, FaultHit>;
}

/** Knows the connections that back off. It tells how long they outlast a fault, and breaks them early if a cut says so. */
export class BackoffTracker {
  private readonly waiting = new Map<Sender, { readonly dueUs: Micros; readonly link: Link }>();
  private readonly cuts: BreakingCut[] = [];
  private told: readonly TcpWait[] = [];
  private isReviewDue = false;

  constructor(
    private readonly world: World,
    private readonly onWait: BackoffListener = () => {},
  ) {}

  /** For a socket that sends over this link. */
  observerOf(link: Link): StallObserver {
    return {
      breaks: (stalledUs) => this.breaks(link, stalledUs),
      onBackoff: (sender, dueUs) => {
        if (dueUs === undefined) this.waiting.delete(sender);
        else this.waiting.set(sender, { dueUs, link });
        this.reviewSoon();
      },
    };
  }

  /** Adds the early breaks of a fault that has just begun, and reports what still waits after its heal. */
  during(fault: Fault, active: ActiveFault): ActiveFault {
    const hits = new Map<string, FaultHit>();
    const remove =
      fault.kind === 'cut' && fault.breaksAfterMs !== undefined
        ? addUntilUndone(this.cuts, { links: fault.links, afterUs: usFromMs(fault.breaksAfterMs), hits })
        : undefined;
    this.review();
    return {
      confirm: () => active.confirm(),
      // An `await` would change the events of seeds that stall no connection.
      undo: (onJoining) => {
        remove?.();
        const undoing = active.undo(onJoining);
        undoing.then(
          () => this.review(),
          () => {},
        );
        return hits.size > 0 ? undoing.then((probe) => ({ ...probe, hits: [...hits.values()] })) : undoing;
      },
    };
  }

  private breaks({ from, to }: Link, stalledUs: Micros): boolean {
    const isBetween = (link: Link) => (link.from === from && link.to === to) || (link.from === to && link.to === from);
    const cut = this.cuts.find(({ links, afterUs }) => stalledUs >= afterUs && links.some(isBetween));
    const text = `a connection from ${from} to ${to} times out early`;
    if (cut && !cut.hits.has(text)) cut.hits.set(text, { timeUs: this.world.nowUs, text });
    return cut !== undefined;
  }

  private reviewSoon(): void {
    if (this.isReviewDue) return;
    this.isReviewDue = true;
    const happen = (): void => {
      this.isReviewDue = false;
      this.review();
    };
    this.world.at(this.world.nowUs + ROUND_TRIP_US, { happen });
  }

  private review(): void {
    const { nowUs } = this.world;
    const all = [...this.waiting]
      .filter(([sender]) => sender.isAwaited)
      .map(([, { dueUs, link }]) => ({ ...link, untilUs: dueUs + ROUND_TRIP_US }))
      .sort((left, right) => right.untilUs - left.untilUs);
    const waits = [...groupBy(all, ({ from, to }) => `${from} ${to}`).values()].flatMap(([longest]) => longest ?? []);
    const isTold = ({ from, to, untilUs }: TcpWait): boolean =>
      this.told.some((each) => each.from === from && each.to === to && each.untilUs >= untilUs);
    const news = waits.find((each) => !isTold(each));
    if (!news && (waits[0]?.untilUs ?? nowUs) === Math.max(this.told[0]?.untilUs ?? 0, nowUs)) return;
    this.told = waits;
    this.onWait(waits, news ?? waits[0]);
  }
}
