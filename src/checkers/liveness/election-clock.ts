import type { StatusEvent } from '../../core/history/events.js';
import type { NodeId } from '../../core/kernel/ids.js';
import type { Micros } from '../../core/kernel/units.js';

/** Estimates how much time a quorum has spent on elections. The difference of two readings is the time between them. */
export class ElectionTimeMeter {
  private readonly statuses = new Map<NodeId, StatusEvent['status']>();
  private readonly terms = new Map<NodeId, number>();
  private leaderlessUs: Micros = 0;
  private observedUs: Micros = 0;

  /** @param hidesTerms whether nodes report the term of their last applied entry, which no failed election raises */
  constructor(
    private readonly electionUs: Micros,
    private readonly hidesTerms: boolean,
  ) {}

  observe({ node, status, timeUs }: StatusEvent, quorum: readonly NodeId[]): void {
    if (this.hidesTerms) this.leaderlessUs = this.read(quorum, timeUs);
    this.observedUs = timeUs;
    this.statuses.set(node, status);
    if (status.term !== undefined) this.terms.set(node, status.term);
  }

  /** Counts one election for each term. If terms are hidden, counts the time without a leader instead. */
  read(quorum: readonly NodeId[], nowUs: Micros): Micros {
    if (!this.hidesTerms) return this.electionUs * Math.max(0, ...quorum.map((node) => this.terms.get(node) ?? 0));
    return this.leaderlessUs + (this.hasLeader(quorum) ? 0 : nowUs - this.observedUs);
  }

  private hasLeader(quorum: readonly NodeId[]): boolean {
    return quorum.some((node) => {
      const { role, leader } = this.statuses.get(node) ?? {};
      return role === 'leader' || (leader !== undefined && quorum.includes(leader));
    });
  }
}
