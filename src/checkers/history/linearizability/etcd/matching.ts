import type { EtcdOperation } from './contradiction.js';
import type { EquivalentRequests, RevisionGap } from './gaps.js';

/**
 * Reserves a request for each unfilled gap, as a bipartite matching that is repaired along augmenting paths. This lets
 * the search notice at once when it uses a request that a much later gap needs.
 */
export class GapRequestMatching {
  private readonly gapOf = new Map<EtcdOperation, RevisionGap>();
  private readonly requestOf = new Map<RevisionGap, EtcdOperation>();

  /**
   * Reserves a request for a gap that has none.
   *
   * @returns undefined on success; otherwise the pools that are too small for the gaps that depend on them
   */
  reserve(gap: RevisionGap): ReadonlySet<EquivalentRequests> | undefined {
    const wantedBy = new Map<EtcdOperation, RevisionGap>();
    const pools = new Set<EquivalentRequests>();
    const queue = [gap];
    for (const seeker of queue) {
      for (const { pool } of seeker.fillers) {
        pools.add(pool);
        for (let index = pool.used.length; index < pool.members.length; index++) {
          const request = pool.members[index] as EtcdOperation;
          if (request.call > seeker.deadline) break;
          if (wantedBy.has(request)) continue;
          wantedBy.set(request, seeker);
          const holder = this.gapOf.get(request);
          if (holder === undefined) {
            this.augment(request, wantedBy);
            return undefined;
          }
          queue.push(holder);
        }
      }
    }
    return pools;
  }

  /**
   * Fills a gap with the next request of a pool.
   *
   * @returns like {@link reserve}. If it fails, nothing has changed.
   */
  take(gap: RevisionGap, pool: EquivalentRequests): ReadonlySet<EquivalentRequests> | undefined {
    const request = pool.members[pool.used.length] as EtcdOperation;
    const own = this.requestOf.get(gap) as EtcdOperation;
    const holder = this.gapOf.get(request);
    pool.used.push(gap);
    if (holder === gap) return undefined;
    this.gapOf.delete(own);
    this.pair(gap, request);
    if (holder === undefined) return undefined;
    this.requestOf.delete(holder);
    const exhausted = this.reserve(holder);
    if (exhausted === undefined) return undefined;
    pool.used.pop();
    this.pair(holder, request);
    this.pair(gap, own);
    return exhausted;
  }

  private augment(free: EtcdOperation, wantedBy: ReadonlyMap<EtcdOperation, RevisionGap>): void {
    for (let request: EtcdOperation | undefined = free; request !== undefined; ) {
      const gap = wantedBy.get(request) as RevisionGap;
      const released = this.requestOf.get(gap);
      this.pair(gap, request);
      request = released;
    }
  }

  private pair(gap: RevisionGap, request: EtcdOperation): void {
    this.gapOf.set(request, gap);
    this.requestOf.set(gap, request);
  }
}
