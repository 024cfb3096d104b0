import type { TraceEvent } from '../../../core/history/trace.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import { getOrAdd } from '../../../core/kernel/maps.js';
import { type Micros, showTime } from '../../../core/kernel/units.js';
import type { ClusterFacts } from './cluster.js';

type Served = TraceEvent & { readonly name: 'ServeRead' };

/** The arrival of a read. */
interface Arrival {
  /** The highest index that any node had committed when the read arrived. */
  readonly committed: number;
  readonly timeUs: Micros;
}

/**
 * Checks reads that bypass the log against the commits and elections before them. This needs the events of all nodes in
 * their true order, which only the simulator gives. The clocks of real machines cannot show which of two nodes acted
 * first.
 */
export class ReadChecker {
  /** Reads that wait to be served, by node and number. */
  private readonly waiting = new Map<NodeId, Map<number, Arrival>>();
  /** The most recently elected leader, that is, the one with the highest term. */
  private latest: { readonly node: NodeId; readonly term: number; readonly timeUs: Micros } | undefined;
  private checked = 0;
  private served = 0;

  constructor(private readonly inOrder: boolean) {}

  elected(node: NodeId, term: number, timeUs: Micros): void {
    this.forget(node);
    if (term > (this.latest?.term ?? 0)) this.latest = { node, term, timeUs };
  }

  /** Forgets the reads that a node received before its restart or in an earlier leadership. */
  forget(node: NodeId): void {
    this.waiting.get(node)?.clear();
  }

  arrives(cluster: ClusterFacts, node: NodeId, read: number): void {
    if (!this.inOrder) return;
    const waiting = getOrAdd(this.waiting, node, () => new Map());
    waiting.set(read, { committed: cluster.highestCommit, timeUs: cluster.nowUs });
  }

  serves(cluster: ClusterFacts, event: Served): void {
    this.served += event.reads.length;
    if (!this.inOrder || event.how === 'follower') return;
    if (event.how === 'lease') {
      this.leaseDisjoint(cluster, event);
      const arrival = { committed: cluster.highestCommit, timeUs: event.timeUs };
      for (const _ of event.reads) this.readFreshness(cluster, event, arrival);
      return;
    }
    const waiting = this.waiting.get(event.node);
    for (const read of event.reads) {
      const arrival = waiting?.get(read);
      // Skip a read whose arrival is unknown. `raft-steps` reports a read that was served without having been received.
      if (arrival === undefined) continue;
      waiting?.delete(read);
      this.readFreshness(cluster, event, arrival);
    }
  }

  /**
   * Checks LeaseDisjoint (thesis §6.4.1): no later leader may be elected while a lease lasts. Clocks that drift by more
   * than the configured bound can violate this rule, and clients may then really read stale values.
   */
  private leaseDisjoint(cluster: ClusterFacts, { node, term, timeUs, index }: Served): void {
    const { latest } = this;
    if (latest === undefined || latest.term <= term) return;
    cluster.report(
      'LeaseDisjoint',
      `${node} served a lease read in term ${term}, although ${latest.node} already led term ${latest.term}`,
      [node, latest.node],
      [
        `${showTime(latest.timeUs)}: ${latest.node} became leader of term ${latest.term}.`,
        `${showTime(timeUs)}: ${node} considered its lease of term ${term} valid and served a read at index ${index}.`,
        'A lease must end before the voters can elect another leader (thesis §6.4.1), on every clock within the drift bound.',
      ],
      timeUs,
    );
  }

  /** Checks ReadFreshness (§8): a read must see everything that any node had committed when the read arrived. */
  private readFreshness(cluster: ClusterFacts, { node, how, index, timeUs }: Served, arrival: Arrival): void {
    this.checked++;
    if (index >= arrival.committed) return;
    const commit = cluster.committed.get(arrival.committed);
    cluster.report(
      'ReadFreshness',
      `${node} served a read at index ${index}, although index ${arrival.committed} was committed before the read arrived`,
      [node, ...(commit ? [commit.node] : [])],
      [
        ...(commit
          ? [
              `${showTime(commit.timeUs)}: ${commit.node} committed index ${arrival.committed} of term ${commit.cell.term}.`,
            ]
          : []),
        `${showTime(arrival.timeUs)}: a read arrived at ${node}.`,
        `${showTime(timeUs)}: ${node} served the read by ${how} from the state after index ${index}, so the read misses later writes (§8).`,
      ],
      timeUs,
    );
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
