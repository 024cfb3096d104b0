import type { BuiltInStep } from '../../../core/history/trace.js';
import { type Micros, showTime } from '../../../core/kernel/units.js';
import type { LeadersAndCommits } from './commits.js';
import type { RaftFindings } from './rules.js';

type Served = BuiltInStep & { readonly name: 'ServeRead' };

/** The arrival of a read. */
interface Arrival {
  /** The highest commit of any node when the read arrived. */
  readonly commit: LeadersAndCommits['highest'];
  readonly timeUs: Micros;
}

/**
 * Checks reads that bypass the log against the commits and elections before them. This needs the events of all nodes in
 * their true order, which only the simulator gives. The clocks of real machines cannot show which of two nodes acted
 * first.
 */
export class ReadChecker {
  /** Reads that wait to be served, by node and number. */
  private readonly waiting: Map<number, Arrival>[] = [];
  /** The most recently elected leader, that is, the one with the highest term. */
  private latest: { readonly self: number; readonly term: number; readonly timeUs: Micros } | undefined;
  private checked = 0;
  private served = 0;

  constructor(
    private readonly safety: RaftFindings,
    private readonly past: LeadersAndCommits,
    private readonly inOrder: boolean,
  ) {}

  elected(self: number, term: number): void {
    this.forget(self);
    if (term > (this.latest?.term ?? 0)) this.latest = { self, term, timeUs: this.safety.nowUs };
  }

  /** Forgets the reads that a node received before its restart or in an earlier leadership. */
  forget(self: number): void {
    this.waiting[self] = new Map();
  }

  arrives(self: number, read: number): void {
    if (this.inOrder) this.waiting[self]?.set(read, { commit: this.past.highest, timeUs: this.safety.nowUs });
  }

  serves(self: number, event: Served): void {
    this.served += event.reads.length;
    if (!this.inOrder || event.how === 'follower') return;
    if (event.how === 'lease') this.leaseDisjoint(self, event);
    for (const read of event.reads) {
      const arrival =
        event.how === 'lease'
          ? { commit: this.past.highest, timeUs: this.safety.nowUs }
          : this.waiting[self]?.get(read);
      this.waiting[self]?.delete(read);
      // `raft-steps` reports a read that was served without having been received.
      if (arrival !== undefined) this.readFreshness(self, event, arrival);
    }
  }

  /**
   * Checks LeaseDisjoint (thesis §6.4.1): no later leader may be elected while a lease lasts. Clocks that drift by more
   * than the configured bound can violate this rule, and clients may then really read stale values.
   */
  private leaseDisjoint(self: number, { term, index }: Served): void {
    const { latest, safety } = this;
    const [node, timeUs] = [safety.ids[self], safety.nowUs];
    if (latest === undefined || latest.term <= term) return;
    safety.report({
      rule: 'LeaseDisjoint',
      title: `${node} served a lease read in term ${term}, although ${safety.ids[latest.self]} already led term ${latest.term}`,
      nodes: [self, latest.self],
      story: [
        safety.told(latest, `became leader of term ${latest.term}`),
        `${showTime(timeUs)}: ${node} considered its lease of term ${term} valid and served a read at index ${index}.`,
        'A lease must end before the voters can elect another leader (thesis §6.4.1), on every clock within the drift bound.',
      ],
    });
  }

  /** Checks ReadFreshness (§8): a read must see everything that any node had committed when the read arrived. */
  private readFreshness(self: number, { how, index }: Served, arrival: Arrival): void {
    const { commit } = arrival;
    this.checked++;
    if (commit === undefined || index >= commit.index) return;
    const [node, timeUs] = [this.safety.ids[self], this.safety.nowUs];
    this.safety.report({
      rule: 'ReadFreshness',
      title: `${node} served a read at index ${index}, although index ${commit.index} was committed before the read arrived`,
      nodes: [self, commit.self],
      story: [
        this.past.told(commit),
        `${showTime(arrival.timeUs)}: a read arrived at ${node}.`,
        `${showTime(timeUs)}: ${node} served the read by ${how} from the state after index ${index}, so the read misses later writes (§8).`,
      ],
    });
  }

  facts(): Record<string, number | string> {
    const { served, checked, inOrder } = this;
    if (served === 0) return { 'reads served': 'none in the trace' };
    return {
      'reads served': served,
      'reads held against the rest of the cluster': inOrder
        ? checked
        : "not checked: the order of different nodes' events is unknown",
    };
  }
}
