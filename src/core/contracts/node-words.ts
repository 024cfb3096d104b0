/** The protocol's own vocabulary for roles, terms and progress. Verdicts and reports use it. */
export interface NodeWords {
  /** The node that leads: "leader", "primary". */
  readonly leader: string;
  /** A node during an election or view change: "candidate", "waiting". */
  readonly candidate: string;
  /** Explains `candidate` to readers who do not know the protocol: "waiting for a view to begin". */
  readonly candidateMeans: string;
  /** A node that follows the leader: "follower", "backup". */
  readonly follower: string;
  /** The numbered period of one leader: "term", "view". */
  readonly term: string;
  /** The event in which a new term gets a leader, in the singular: "leader change", "view change". */
  readonly change: string;
  /** The number that shows a node's progress: "commit index", "executed". */
  readonly progress: string;
  /** Set by Assay if it guesses the roles from the traffic. */
  readonly areGuesses?: boolean | undefined;
}

/** Raft's vocabulary, for systems that do not set `words`. */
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

/**
 * The vocabulary for a system's results. If the roles are guesses, the words say so. Undefined: use {@link
 * LEADER_WORDS}.
 */
export function wordsOf({ words, guessesRoles }: Worded, options: Record<string, unknown>): NodeWords | undefined {
  if (!guessesRoles?.(options)) return words;
  const own = words ?? LEADER_WORDS;
  return { ...own, leader: `guessed ${own.leader}`, change: `guessed ${own.change}`, areGuesses: true };
}
