import type { Commit, Decided, PrePrepare, Prepare } from '../../../../spec/pbft/messages.js';

/**
 * A message that supports a digest at a sequence number. A DECIDED message holds in all views, so it gets view 0 here.
 */
export type Vote = PrePrepare | Prepare | Commit | (Decided & { readonly view: 0 });

interface Heard {
  readonly vote: Vote;
  /**
   * `counts` is true if the vote arrived while the receiver could count it. `isEarly` is true if it arrived before the
   * receiver had entered the vote's view.
   */
  counts: boolean;
  isEarly: boolean;
}

/** Number of different votes that are kept for one sequence number, type and author. A traitor can send any number. */
const REMEMBERED = 16;

/** The votes that a replica has received since its latest start. */
export class HeardVotes {
  /** The highest sequence number of a DECIDED message. */
  lastDecided = 0;
  private readonly bySequence = new Map<number, Heard[]>();

  add(vote: Vote, counts: boolean, isEarly: boolean): void {
    const all = this.bySequence.get(vote.sequence) ?? [];
    if (all.length === 0) this.bySequence.set(vote.sequence, all);
    if (vote.type === 'Decided') this.lastDecided = Math.max(this.lastDecided, vote.sequence);
    const known = this.find(vote);
    if (known !== undefined) {
      known.counts ||= counts;
      known.isEarly ||= isEarly;
    } else if (all.length < REMEMBERED || this.like(vote).length < REMEMBERED) all.push({ vote, counts, isEarly });
  }

  private at(sequence: number): readonly Heard[] {
    return this.bySequence.get(sequence) ?? [];
  }

  find({ type, from, view, sequence, digest }: Vote): Heard | undefined {
    for (const heard of this.at(sequence)) {
      const { vote } = heard;
      if (vote.from === from && vote.type === type && vote.view === view && vote.digest === digest) return heard;
    }
    return undefined;
  }

  /** The votes of this type and sequence number, from anybody. */
  all({ type, sequence }: Pick<Vote, 'type' | 'sequence'>): Vote[] {
    return this.at(sequence)
      .filter(({ vote }) => vote.type === type)
      .map(({ vote }) => vote);
  }

  /** The votes with the same type, sequence number and author. */
  like(vote: Vote): Vote[] {
    return this.all(vote).filter(({ from }) => from === vote.from);
  }

  /** Whether this vote may have been received. Always true if its author sent too many votes to keep them all. */
  mayHave(vote: Vote): boolean {
    return this.find(vote) !== undefined || this.like(vote).length === REMEMBERED;
  }

  /**
   * Counts the matching votes that the receiver cannot have ignored. Leaves out the vote of the replica `except`, and
   * those of authors that also sent a different vote for this view or a later one.
   */
  certain(
    type: Vote['type'],
    view: number,
    { sequence, digest }: Pick<Vote, 'sequence' | 'digest'>,
    except: number,
  ): number {
    const all = this.at(sequence);
    let count = 0;
    for (const { vote, counts } of all) {
      if (!counts || vote.type !== type || vote.view !== view || vote.digest !== digest || vote.from === except)
        continue;
      const contradicts = ({ vote: other }: Heard): boolean =>
        other !== vote && other.from === vote.from && other.type === type && other.view >= view;
      if (!all.some(contradicts)) count++;
    }
    return count;
  }

  forgetUpTo(low: number): void {
    for (const sequence of this.bySequence.keys()) if (sequence <= low) this.bySequence.delete(sequence);
  }
}
