import { type Violation, whenLogged } from '../violations.js';

/** ZooKeeper logs this once at each start. */
export const START = 'Reading configuration from';

/** A follower's catching up with the transactions that it lacked. */
interface Diff {
  readonly atUs: number;
  /** The follower's last transaction before it. */
  readonly from: number;
  /** The leader's last transaction. */
  readonly to: number;
  /** The rest of the follower's log. */
  readonly later: string;
}

const DIFF = /Getting a diff from the leader (\w+)/;
const ELECTION = /New election.*proposed zxid=(\w+)/;

export function diffsIn({ lines }: Violation): Diff[] {
  return [...new Set(lines.map(({ node }) => node))].flatMap((own) => {
    const log = lines.flatMap(({ node, text }) => (node === own ? text : [])).join('\n');
    const logged = whenLogged({ lines }, DIFF).filter(({ node }) => node === own);
    return [...log.matchAll(new RegExp(DIFF, 'g'))]
      .map(({ 1: to, index }, number) => ({
        atUs: logged[number]?.timeUs ?? 0,
        from: Number(ELECTION.exec(log.slice(log.lastIndexOf('New election', index)))?.[1]),
        to: Number(to),
        later: log.slice(index),
      }))
      .filter(({ from, to }) => from < to);
  });
}

/** The diffs that are recent enough for a leader without them to have caused the violation. Replicas differ for good. */
export function recentDiffsIn(violation: Violation): Diff[] {
  return diffsIn(violation).filter(({ atUs }) => violation.operations.length === 0 || atUs >= violation.fromUs - 60e6);
}

/** If the messages show an epoch without its leader's history: whether the server has restarted since NEWLEADER. */
export function hasRestartedWithoutHistory({ text }: Violation): boolean | undefined {
  return text.includes('although its leader began with') ? / restarts\.$/m.test(text) : undefined;
}

/** If the follower got the whole diff, and then became the leader without it: what it logged in between. */
export function untilLeadsWithout({ to, later }: Diff): string | undefined {
  const end = later.indexOf('LEADING - LEADER ELECTION TOOK');
  if (end < 0) return undefined;
  const between = later.slice(0, end);
  const proposed = Number(ELECTION.exec(between.slice(between.lastIndexOf('New election')))?.[1]);
  return proposed < to && between.includes('received NEWLEADER') ? between : undefined;
}
