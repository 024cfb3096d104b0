import type { CheckResult } from '../../../core/contracts/checker.js';
import type { MemberChanges } from '../../../core/contracts/member-changes.js';
import { count } from '../../../core/kernel/count.js';
import type { NodeId } from '../../../core/kernel/ids.js';

const FEWEST_VOTERS = 'fewest voters';
const SECOND_VOTES = 'second votes of wiped nodes';
const FORGOTTEN = 'starts that may follow a wipe';

/** The changes of members and the wipes that Assay made, as far as the trace does not record them. */
export class UnrecordedChanges {
  /** A majority of this many voters may have sufficed. Undefined if the members never changed, or the trace says how. */
  readonly fewestVoters: number | undefined;
  /** For each wiped node: how many of its wipes have not yet explained a loss. */
  private readonly wipes = new Map<NodeId, number>();
  private forgotten = 0;
  private secondVotes = 0;

  constructor(changes?: MemberChanges, recorded = { voters: false, wipes: false }) {
    this.fewestVoters = recorded.voters ? undefined : changes?.fewestVoters;
    for (const { node } of recorded.wipes ? [] : (changes?.wipes ?? []))
      this.wipes.set(node, (this.wipes.get(node) ?? 0) + 1);
  }

  /** After a wipe, a voter is another server with the same name, and may vote again in a term. */
  explainsSecondVote(voter: NodeId): boolean {
    if (this.wipes.has(voter)) this.secondVotes++;
    return this.wipes.has(voter);
  }

  /**
   * Whether a restart may be a node's return with an empty disk. Each wipe explains one loss of a durable term, so a
   * node that forgets its term at every start is still caught.
   *
   * @param term the term in which the node starts. Some implementations begin with 1.
   * @param before the least term that it had before, and the one that was durable
   */
  explainsStart(node: NodeId, term: number | undefined, before: { term: number; durableTerm: number }): boolean {
    const left = this.wipes.get(node) ?? 0;
    const hasKeptTerm = term !== undefined && term > 1 && term >= Math.max(before.term, before.durableTerm);
    if (left === 0 || hasKeptTerm) return false;
    if (term !== undefined && term < before.durableTerm) this.wipes.set(node, left - 1);
    this.forgotten++;
    return true;
  }

  /** What a complete trace would have to record. */
  lacking(): string[] {
    return [
      ...(this.fewestVoters === undefined ? [] : ['the changes of members']),
      ...(this.wipes.size === 0 ? [] : ['InitState.joinedIndex']),
    ];
  }

  facts(): CheckResult['facts'] {
    return {
      // A text, because the numbers of several Raft groups are added up.
      ...(this.fewestVoters !== undefined && { [FEWEST_VOTERS]: `${this.fewestVoters}` }),
      ...(this.forgotten > 0 && { [FORGOTTEN]: this.forgotten }),
      ...(this.secondVotes > 0 && { [SECOND_VOTES]: this.secondVotes }),
    };
  }
}

/** Says what a check has allowed for, by its facts. */
export function allowancesInWords(facts: CheckResult['facts']): string[] {
  const [voters = 0, starts = 0, votes = 0] = [FEWEST_VOTERS, FORGOTTEN, SECOND_VOTES].map((fact) =>
    Number(facts[fact] ?? 0),
  );
  return [
    voters > 0 && `Assay changed the membership, so a majority of ${count(voters, 'voter')} counted as a quorum.`,
    starts > 0 && `Assay wiped disks, so ${count(starts, 'start')} could not be compared with the state before.`,
    votes > 0 && `Not counted as violations: ${count(votes, 'second vote')} in one term, by a node that Assay wiped.`,
  ].filter((sentence) => sentence !== false);
}
