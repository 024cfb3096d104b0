/**
 * The view and digest that a vote gives for its sequence number. For messages that have no view, callers pass a
 * constant.
 */
export interface VoteContent {
  readonly view: number;
  readonly digest: string;
}

/** How the actual message differs from the one that a replica counted. */
export interface Mismatch {
  /** The difference in short, for a title: "with another digest". */
  readonly brief: string;
  /** The difference with its value, for a story: "with digest 5f2a". */
  readonly exact: string;
}

/**
 * Compares the vote that a replica `counted` with the most similar of the messages that it received (`real`). Undefined
 * if `real` is empty.
 */
export function mismatchOf(counted: VoteContent, real: readonly VoteContent[]): Mismatch | undefined {
  const ofView = real.find(({ view }) => view === counted.view);
  if (ofView) return { brief: 'with another digest', exact: `with digest ${ofView.digest}` };
  const ofDigest = real.find(({ digest }) => digest === counted.digest);
  if (ofDigest) return { brief: 'for another view', exact: `for view ${ofDigest.view}` };
  const [other] = real;
  return other && { brief: 'for another view and digest', exact: `for view ${other.view} with digest ${other.digest}` };
}

/**
 * Describes what actually arrived from the replicas whose votes were counted without a matching message: "it received
 * none from n3, and the vote from n4 was sent with digest 5f2a".
 *
 * @param hasRestarted whether only the messages since a restart are known
 */
export function describeReceived(
  voters: readonly string[],
  mismatchFor: (voter: string) => Mismatch | undefined,
  hasRestarted = false,
): string {
  const silent = voters.filter((voter) => mismatchFor(voter) === undefined);
  const none = `it received none from ${silent.join(', ')}${hasRestarted ? ' since its restart' : ''}`;
  const others = voters.flatMap((voter) => {
    const mismatch = mismatchFor(voter);
    return mismatch ? [`the vote from ${voter} was sent ${mismatch.exact}`] : [];
  });
  return [...(silent.length > 0 ? [none] : []), ...others].join(', and ');
}
