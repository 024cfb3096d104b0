import { AssayError, type Micros, type NodeId } from 'assay/plugin';
import type { KnownVoters, VoterChange } from '../../core/contracts/member-changes.js';
import type { QuorumTable } from '../../core/contracts/message-log.js';
import { type GivenQuorums, type QuorumSizes, quorumSizes, wholeNodes } from '../../core/contracts/quorums.js';
import type { PossibleVoters } from '../../core/history/raft/schema.js';

/** A leader may use its former configuration for this long after it has announced the commit of the change. */
const APPLY_US = 500_000;
/** A group that nobody founds alone has at least so many voters. */
export const LEAST_VOTERS = 3;
const UNCHANGED: readonly VoterChange[] = [{ out: [], changing: [] }];

/** What one leader may know of the changes of members. */
interface Leader {
  readonly term: number;
  /** The nodes that had taken part in an election when it was elected. */
  readonly electors: readonly NodeId[];
  /** The position of the oldest change whose configuration it may still use. */
  oldest: number;
  /** The position of the last change, the end of the logs at that change, and since when it has committed that far. */
  latest: { readonly at: number; readonly index: number; committedUs?: Micros; lastOld?: number | undefined };
  /** What it was last told. */
  told?: string;
}

/** Which nodes of one group may count towards a commit. */
export class Voters {
  /** Whether some nodes may be outside the group: it is one of several, or its founder adds the members one by one. */
  mayBeFewer: 'one of several' | 'founded' | undefined;
  /** The nodes that have led, campaigned, or been asked for a vote. */
  readonly electors = new Set<NodeId>();
  /** The nodes that have led, campaigned or granted a vote, and those that a request for a vote has reached. */
  readonly active = new Set<NodeId>();
  readonly reached = new Set<NodeId>();
  /** The numbers of voters that the decoder has given. */
  private sizes: { readonly latest: number; readonly fewest: number } | undefined;
  private readonly leaders = new Map<NodeId, Leader>();
  private highestIndex = 0;

  /** @param declared how many of the nodes vote, if the adapter says so */
  constructor(
    private readonly nodes: readonly NodeId[],
    private readonly declared: number | undefined,
  ) {}

  /**
   * The nodes that may be learners, if nothing else says who votes: they were never asked for a vote, or have never
   * granted one although a request has reached them.
   */
  get undeclaredLearners(): NodeId[] {
    const { nodes, electors, active, reached } = this;
    if (this.declared !== undefined || this.sizes || active.size === 0) return [];
    const refusing = nodes.filter((node) => !active.has(node) && reached.has(node));
    // Under a founder, the nodes that were never asked are allowed for already.
    if (this.mayBeFewer && refusing.length === 0) return [];
    return nodes.filter((node) => refusing.includes(node) || !(active.has(node) || electors.has(node)));
  }

  noteSize(size: number): void {
    if (size !== this.sizes?.latest) this.sizes = { latest: size, fewest: Math.min(size, this.sizes?.fewest ?? size) };
  }

  /** The fewest voters that the group may have at this moment. */
  fewest(members: KnownVoters | undefined, leader?: NodeId): number {
    const { nodes, declared = nodes.length, sizes } = this;
    const { out = [], changing = [], isProbed } = members?.changes.at(-1) ?? {};
    const founded = leader && this.mayBeFewer && !sizes ? this.leastOf([...this.electors]) : nodes.length;
    const left = Math.min(declared, founded, nodes.length) - out.length - changing.length - Number(isProbed === true);
    return Math.max(1, Math.min(left, sizes?.fewest ?? left));
  }

  /**
   * Called for each request of a leader. Returns the configurations in which it may have committed, if they are news.
   *
   * @param end the last index in the request
   */
  ofLeader(
    { timeUs, node, members }: { timeUs: Micros; node: NodeId; members: KnownVoters | undefined },
    { term, commit, end }: { term: number; commit: number; end: number },
  ): PossibleVoters[] | undefined {
    this.highestIndex = Math.max(this.highestIndex, end);
    this.electors.add(node);
    this.active.add(node);
    if (!members && !this.sizes && !this.mayBeFewer && this.declared === undefined) return undefined;
    const { changes = UNCHANGED, calmFromUs = 0 } = members ?? {};
    const at = changes.length - 1;
    let leader = this.leaders.get(node);
    if (leader?.term !== term) leader = { term, electors: [...this.electors], oldest: 0, latest: { at: -1, index: 0 } };
    this.leaders.set(node, leader);
    if (leader.latest.at !== at) leader.latest = { at, index: this.highestIndex };
    const { latest } = leader;
    if (commit >= latest.index) latest.committedUs ??= timeUs;
    const hasApplied = timeUs >= Math.max(latest.committedUs ?? Number.POSITIVE_INFINITY, calmFromUs) + APPLY_US;
    // It may have committed by the old configuration whatever it has sent until now.
    latest.lastOld = hasApplied ? (latest.lastOld ?? this.highestIndex) : undefined;
    if (commit > (latest.lastOld ?? Number.POSITIVE_INFINITY)) leader.oldest = at;
    const told = `${leader.oldest} ${at} ${this.sizes?.latest}`;
    if (told === leader.told) return undefined;
    leader.told = told;
    const bases = this.basesOf(leader.electors);
    const all = changes
      .slice(leader.oldest)
      .reverse()
      .flatMap((change) => bases.flatMap((base) => after(change, base)));
    return [...new Map(all.map((each) => [JSON.stringify(each), each])).values()];
  }

  /** The possible voters before Assay has changed any. */
  private basesOf(electors: readonly NodeId[]): PossibleVoters[] {
    const { nodes, declared = nodes.length, sizes } = this;
    const unsure = nodes.filter((node) => !electors.includes(node));
    if (sizes) return [sizes.latest, sizes.fewest].map((size) => ({ voters: nodes, size: Math.min(size, declared) }));
    if (declared < nodes.length) {
      // Some servers ask their learners too.
      const sure = electors.length > declared ? electors.filter((node) => this.active.has(node)) : electors;
      const others = nodes.filter((node) => !sure.includes(node));
      return [sure.length === declared ? { voters: sure } : { voters: sure, unsure: others, size: declared }];
    }
    if (!this.mayBeFewer || unsure.length === 0) return [{ voters: nodes }];
    const least = this.leastOf(electors);
    return [{ voters: nodes }, { voters: electors, unsure, ...(least > electors.length && { size: least }) }];
  }

  private leastOf(electors: readonly NodeId[]): number {
    return Math.max(electors.length, this.mayBeFewer === 'founded' ? 1 : Math.min(LEAST_VOTERS, this.nodes.length));
  }
}

function after(
  { out, changing, isProbed }: VoterChange,
  { voters, unsure = [], size }: PossibleVoters,
): PossibleVoters[] {
  const stays = (node: NodeId): boolean => !out.includes(node);
  const sure = voters.filter((node) => stays(node) && !changing.includes(node));
  const others = [...voters, ...unsure].filter((node) => stays(node) && !sure.includes(node));
  const lists = { voters: sure, ...(others.length > 0 && { unsure: others }) };
  const fewer = (by: number) => ({ ...lists, size: Math.max(1, (size ?? voters.length) - out.length - by) });
  const now = size === undefined ? [lists] : [fewer(0), fewer(changing.length)];
  return isProbed ? [...now, fewer(changing.length + 1)] : now;
}

/**
 * The declared quorums for each number of voters up to `all`.
 *
 * @throws AssayError `bad-option` if an election and a commit need not share a node
 */
export function quorumTable(given: GivenQuorums, all: number, declaredVoters = all): QuorumTable | undefined {
  if (given === undefined) return undefined;
  const nodes = Math.min(all, declaredVoters);
  // A number holds for the whole cluster. With fewer voters, the server may well use less.
  const sizesOf = (voters: number): QuorumSizes =>
    quorumSizes(given, voters, voters < nodes ? Math.ceil(voters / 2) : undefined);
  const { election, commit } = sizesOf(nodes);
  const isSize = (size: number): boolean => Number.isInteger(size) && size >= 1 && size <= nodes;
  if (election + commit <= nodes || !isSize(election) || !isSize(commit)) {
    throw new AssayError(
      'bad-option',
      `\`quorums\` lets ${election} of ${nodes} nodes elect and ${commit} commit, but each must be a whole number of nodes, and both together must exceed ${nodes}`,
      'For clusters of several sizes, give functions, such as `commit: (voters) => Math.ceil(voters / 2)`.',
    );
  }
  const sizes = (kind: keyof QuorumSizes): number[] =>
    Array.from({ length: all }, (_, at) => wholeNodes(sizesOf(at + 1)[kind], at + 1));
  return { election: sizes('election'), commit: sizes('commit') };
}
