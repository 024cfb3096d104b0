import type { Anomaly } from '../../core/contracts/checker.js';
import type { NodeWords } from '../../core/contracts/node-words.js';
import type { FaultEvent, StatusEvent } from '../../core/history/events.js';
import { count } from '../../core/kernel/count.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { formatDuration, type Micros, showTime, usFromMs } from '../../core/kernel/units.js';
import { stopsGracefully } from '../../core/ports/faults.js';
import type { HealthTracker } from './health.js';
import { faultsKnownUntilUs } from './pending-faults.js';

/**
 * Time added to an election's limit. It covers the election's messages and fsyncs in the simulator, and the reply to a
 * status poll.
 */
const MESSAGES_US = usFromMs(50);

/**
 * The significance level. The check fails if the probability that a correct cluster has this many slow elections is
 * below it.
 */
const LEAST_CHANCE = 1e-9;

/** Number of slow elections that a story lists. */
const LISTED = 3;

/** An election that starts when a fault removes the leader from a healthy cluster. */
interface Election {
  readonly former: NodeId;
  readonly fromUs: Micros;
  /**
   * The nodes that may still turn out to have won in time. A node is removed once it reports, after the time limit,
   * that it does not lead. If none is left, the election was slow.
   */
  readonly undecided: Set<NodeId>;
  /** When the status reports showed that the election was over, or that it was slow. */
  knownUs: Micros;
}

/**
 * Measures elections in virtual time, from the nodes' status reports. One slow election proves nothing, because votes
 * may split. So the check judges the share of slow elections in the whole run.
 */
export class ElectionTimes {
  private readonly limitUs: Micros;
  /** The leaders in order of increasing term, each with the time of its first report. */
  private readonly leaders: { readonly node: NodeId; readonly term: number; readonly sinceUs: Micros }[] = [];
  private current: Election | undefined;
  private ended: Election[] = [];

  /** @param mostSlow the share of elections that may take longer than `electionUs` */
  constructor(
    private readonly health: HealthTracker,
    electionUs: Micros,
    private readonly mostSlow: number,
  ) {
    this.limitUs = electionUs + MESSAGES_US;
  }

  observeStatus({ node, timeUs, status: { up, role, term = 0 } }: StatusEvent): void {
    const { current, leaders } = this;
    if (up && role === 'leader' && term > (leaders.at(-1)?.term ?? -1)) {
      leaders.push({ node, term, sinceUs: timeUs });
      this.end(timeUs);
    } else if (up && current && timeUs > current.fromUs + this.limitUs) {
      current.undecided.delete(node);
      if (current.undecided.size === 0) this.end(timeUs);
    }
  }

  /** @param quorum the nodes that are healthy now, if they form a quorum and no other node can reach them */
  observeFault({ fault, timeUs, beganUs = 0 }: FaultEvent, quorum: readonly NodeId[] | undefined): void {
    // Discard the elections that ended after this fault began, because it may have disturbed them. They can exist
    // because a fault's event is recorded only after its probe.
    this.ended = this.ended.filter(({ knownUs }) => knownUs <= beganUs);
    this.current = undefined;
    // A leader may go on leading while it shuts down.
    if (stopsGracefully(fault)) return;
    const { wasCalm, changedUs } = this.health.before;
    const wasHealthy = wasCalm && changedUs <= beganUs;
    const former = this.leaders.findLast(({ sinceUs }) => sinceUs <= beganUs);
    if (!wasHealthy || !quorum || !former || quorum.includes(former.node)) return;
    this.current = { former: former.node, fromUs: beganUs, undecided: new Set(quorum), knownUs: timeUs };
    if (former !== this.leaders.at(-1)) this.end(timeUs);
  }

  facts(): Record<string, number> {
    return this.ended.length === 0 ? {} : { elections: this.ended.length, slowElections: this.slow().length };
  }

  /** Undefined unless too many elections were slow. It leaves out those that an unrecorded fault may have delayed. */
  anomaly(words: NodeWords): Anomaly | undefined {
    const { health, limitUs, mostSlow } = this;
    const untilUs = health.loadEndUs === undefined ? faultsKnownUntilUs(health) : Infinity;
    const ended = this.ended.filter(({ knownUs }) => knownUs <= untilUs);
    const slow = this.slow(ended);
    const [first] = slow;
    if (first === undefined || chanceOfAtLeast(slow.length, ended.length, mostSlow) >= LEAST_CHANCE) return undefined;
    const limit = formatDuration(limitUs);
    return {
      kind: 'slow-elections',
      title: `${slow.length} of ${count(ended.length, words.change)} took longer than ${limit}, the longest that the timeouts allow`,
      story: [
        ...slow
          .slice(0, LISTED)
          .map(
            ({ former, fromUs }) =>
              `${showTime(fromUs)}: a healthy cluster lost its ${words.leader} ${former}. ${limit} later, it had no new ${words.leader}.`,
          ),
        `That happened ${slow.length} of ${ended.length} times. Split votes can explain such a delay in at most ${Math.round(100 * mostSlow)} % of elections.`,
      ],
      operations: [],
      nodes: [first.former],
      // Date the anomaly at the first slow election, which represents all of them in the report's story.
      fromUs: first.fromUs + limitUs,
      toUs: first.fromUs + limitUs,
    };
  }

  private slow(ended = this.ended): Election[] {
    return ended.filter(({ undecided }) => undecided.size === 0);
  }

  private end(knownUs: Micros): void {
    if (this.current) this.ended.push({ ...this.current, knownUs });
    this.current = undefined;
  }
}

/**
 * Chernoff's upper bound on the probability of at least `hits` successes in `tries` trials, each with probability
 * `share`.
 */
function chanceOfAtLeast(hits: number, tries: number, share: number): number {
  const seen = hits / tries;
  if (seen <= share) return 1;
  return (share / seen) ** hits * ((1 - share) / (1 - seen)) ** (tries - hits);
}
