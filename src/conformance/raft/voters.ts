import type { Configuration } from '../../core/history/trace.js';
import { majority, type NodeId } from '../../core/kernel/ids.js';

/**
 * A predicate over nodes, by their index in the cluster: for example, whether a node has granted its vote or
 * acknowledged an entry.
 */
type Has = (nodeIndex: number) => boolean;

/** Creates the {@link Voters} for each configuration of one cluster. */
export class VotersFactory {
  private readonly nodeIndexes: ReadonlyMap<NodeId, number>;
  /** Before the first change, all nodes vote. */
  readonly initial: Voters;

  constructor(nodes: readonly NodeId[]) {
    this.nodeIndexes = new Map(nodes.map((id, nodeIndex) => [id, nodeIndex]));
    this.initial = new Voters({ voters: nodes }, this.nodeIndexes, true);
  }

  /** The voters of a configuration that a trace records; undefined stands for the initial one. */
  of(configuration: Configuration | undefined): Voters {
    return configuration === undefined ? this.initial : new Voters(configuration, this.nodeIndexes, false);
  }
}

/** A list of voters, of which a majority decides. */
interface List {
  readonly ids: readonly NodeId[];
  /** The voters' indexes in the cluster; -1 for a voter that is not in the cluster. */
  readonly nodeIndexes: readonly number[];
  readonly majority: number;
}

/**
 * The nodes whose votes and copies count in one configuration. Normally one list; in joint consensus two, and a quorum
 * needs a majority of each (thesis §4.3).
 */
export class Voters {
  private readonly lists: readonly List[];

  constructor(
    readonly configuration: Configuration,
    nodeIndexes: ReadonlyMap<NodeId, number>,
    private readonly isInitial: boolean,
  ) {
    const { voters, next } = configuration;
    this.lists = (next === undefined ? [voters] : [voters, next]).map((ids) => ({
      ids,
      nodeIndexes: ids.map((id) => nodeIndexes.get(id) ?? -1),
      majority: majority(ids.length),
    }));
  }

  includes(id: NodeId): boolean {
    return this.lists.some(({ ids }) => ids.includes(id));
  }

  /** Whether the node gets entries: as a voter or as a learner. */
  isMember(id: NodeId): boolean {
    return this.includes(id) || this.configuration.learners?.includes(id) === true;
  }

  /** Whether this is a joint configuration that the leader must replace once it is committed. */
  get mustBeLeft(): boolean {
    return this.lists.length > 1 && this.configuration.held !== true;
  }

  /**
   * How many more nodes are needed for a majority, besides those for which `has` is true. 0 if they already form one.
   */
  lacking(has: Has): number {
    let lacking = 0;
    for (const list of this.lists) lacking = Math.max(lacking, list.majority - countOf(list, has));
    return lacking;
  }

  /** The size of a majority; in joint consensus, that of the larger list. */
  get majority(): number {
    return Math.max(...this.lists.map((list) => list.majority));
  }

  equals({ configuration: other }: Voters): boolean {
    const { configuration: own } = this;
    return (
      own === other ||
      (sameNodes(own.voters, other.voters) &&
        sameNodes(own.next, other.next) &&
        sameNodes(own.learners ?? [], other.learners ?? []))
    );
  }

  /** Number of voters for which `has` is true. */
  count(has: Has): number {
    const counted = new Set<number>();
    for (const { nodeIndexes } of this.lists)
      for (const nodeIndex of nodeIndexes) if (has(nodeIndex)) counted.add(nodeIndex);
    return counted.size;
  }

  /**
   * Describes how far a count falls short: "1 of the 2 votes that it needs". After a membership change, it also names
   * the voters.
   */
  tally(what: string, has: Has): string {
    const [first, second] = this.lists as [List, List?];
    const need = `${countOf(first, has)} of the ${first.majority} ${what} that it needs`;
    if (this.isInitial) return need;
    const joint =
      second === undefined
        ? ''
        : `, and ${countOf(second, has)} of the ${second.majority} that it needs from ${second.ids.join(', ')}`;
    return `${need} from ${first.ids.join(', ')}${joint}`;
  }

  /** Describes the configuration: "the voters n1, n2, and the learner n3". */
  describe(): string {
    const { voters, next, learners = [] } = this.configuration;
    const joint = next === undefined ? '' : `, changing to ${inWords('voter', next)}`;
    return `${inWords('voter', voters)}${joint}${learners.length === 0 ? '' : `, and ${inWords('learner', learners)}`}`;
  }

  /** For the story of a violation: which nodes vote, and why. Empty if all nodes vote, which is what readers assume. */
  explain(id: NodeId): string[] {
    if (this.isInitial) return [];
    const rule =
      this.lists.length > 1
        ? 'While two configurations overlap, a decision needs a majority of each (thesis §4.3).'
        : 'A node uses the latest configuration in its log, committed or not (thesis §4.1).';
    return [`The latest configuration in the log of ${id} had ${this.describe()}. ${rule}`];
  }
}

function inWords(what: string, ids: readonly NodeId[]): string {
  return `the ${what}${ids.length === 1 ? '' : 's'} ${ids.join(', ')}`;
}

function countOf({ nodeIndexes }: List, has: Has): number {
  let count = 0;
  for (const nodeIndex of nodeIndexes) if (has(nodeIndex)) count++;
  return count;
}

function sameNodes(one: readonly NodeId[] | undefined, other: readonly NodeId[] | undefined): boolean {
  if (one === undefined || other === undefined) return one === other;
  return one.length === other.length && one.every((id) => other.includes(id));
}
