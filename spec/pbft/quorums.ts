/** Numbers of replicas that PBFT's rules depend on. */
export interface Quorums {
  readonly replicas: number;
  /** f: the number of faulty replicas that PBFT tolerates. */
  readonly faulty: number;
  /** Any two sets of this size have an honest replica in common. It is 2f+1 if there are 3f+1 replicas. */
  readonly quorum: number;
  /** Number of PREPAREs from different backups that form a quorum together with the primary's pre-prepare. */
  readonly prepares: number;
  /** f+1: any set of this many replicas includes an honest one. */
  readonly weak: number;
}

/**
 * PBFT §4 has n = 3f+1 replicas. For other n, a quorum is ⌈(n+f+1)/2⌉: the smallest size for which any two quorums have
 * f+1 replicas in common. 2f+1 would be too few. With n = 5, two sets of three may have only the faulty one in common.
 *
 * @param replicas n, at least 4, because three replicas cannot tolerate a faulty one
 * @throws RangeError for fewer than 4
 */
export function quorumsOf(replicas: number): Quorums {
  if (!Number.isInteger(replicas) || replicas < 4) {
    throw new RangeError(`PBFT needs at least four replicas, not ${replicas}`);
  }
  const faulty = Math.floor((replicas - 1) / 3);
  const quorum = Math.ceil((replicas + faulty + 1) / 2);
  return { replicas, faulty, quorum, prepares: quorum - 1, weak: faulty + 1 };
}

/** §4: "the primary of a view is replica p such that p = v mod |R|". */
export function primaryOf(view: number, replicas: number): number {
  return view % replicas;
}
