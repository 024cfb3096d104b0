import { invariant } from '../../core/kernel/errors.js';
import { mostTraitors, type NodeId } from '../../core/kernel/ids.js';

/**
 * Sizes of certificates among `n` replicas, of which at most `f` are Byzantine. For n = 3f+1 they are those of the
 * paper.
 */
export interface Quorums {
  /** Maximum number of traitors that `n` replicas tolerate: f = ⌊(n−1)/3⌋. */
  readonly faulty: number;
  /**
   * Size of a quorum: any two quorums share an honest replica. ⌈(n+f+1)/2⌉, which is 2f+1 if n = 3f+1, and more if n is
   * larger. For example, with n = 5 two sets of 2f+1 = 3 replicas may share only a traitor.
   */
  readonly quorum: number;
  /** Size of a weak certificate, in which at least one replica is honest: f+1. */
  readonly weak: number;
}

export function quorumsOf(n: number): Quorums {
  const faulty = mostTraitors(n);
  return { faulty, quorum: Math.floor((n + faulty) / 2) + 1, weak: faulty + 1 };
}

/** The primary of `view`: p = v mod |R| (§4.1). */
export function primaryOf(view: number, nodes: readonly NodeId[]): NodeId {
  const primary = nodes[view % nodes.length];
  invariant(primary !== undefined, () => `no primary of view ${view} among ${nodes.length}`);
  return primary;
}
