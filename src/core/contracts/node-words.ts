/** The protocol's own terms for roles, terms and progress. Verdicts and reports use them. */
export interface NodeWords {
  /** The node that leads: "leader", "primary". */
  readonly leader: string;
  /** A node between two leaders: "candidate", "waiting". */
  readonly candidate: string;
  /** The same for readers who do not know the protocol: "waiting for a view to begin". */
  readonly candidateMeans: string;
  /** A node that follows the leader: "follower", "backup". */
  readonly follower: string;
  /** The numbered period of one leader: "term", "view". */
  readonly term: string;
  /** The event in which a new term gets a leader, in the singular: "leader change", "view change". */
  readonly change: string;
  /** The number that shows how far a node is: "commit index", "executed". */
  readonly progress: string;
  /** Set by Assay if it guesses the roles from the traffic. */
  readonly areGuesses?: boolean | undefined;
}

/** Raft's terms, for systems that do not set `words`. */
export const LEADER_WORDS: NodeWords = {
  leader: 'leader',
  candidate: 'candidate',
  candidateMeans: 'candidate',
  follower: 'follower',
  term: 'term',
  change: 'leader change',
  progress: 'commit index',
};

interface Worded {
  readonly words?: NodeWords | undefined;
  guessesRoles?(options: Record<string, unknown>): boolean;
}

/** The words for the results of a system. They say so if its roles are guesses. Undefined: {@link LEADER_WORDS}. */
export function wordsOf({ words, guessesRoles }: Worded, options: Record<string, unknown>): NodeWords | undefined {
  if (!guessesRoles?.(options)) return words;
  const own = words ?? LEADER_WORDS;
  return { ...own, leader: `guessed ${own.leader}`, change: `guessed ${own.change}`, areGuesses: true };
}
