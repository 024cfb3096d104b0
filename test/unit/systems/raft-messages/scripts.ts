// Runs of Raft as lists of messages, which `dialects.ts` renders as a server's bytes.
import { simulatedTrace } from '../../../support/simulated-trace.js';
import { type Bug, runThreaded } from '../maelstrom/raft/threaded-raft.js';

/** A message in the paper's words. */
export interface Plain {
  readonly type: string;
  readonly term: number;
  readonly preVote?: boolean | undefined;
  readonly lastLogIndex?: number | undefined;
  readonly lastLogTerm?: number | undefined;
  readonly granted?: boolean | undefined;
  readonly prevLogIndex?: number | undefined;
  readonly prevLogTerm?: number | undefined;
  readonly entries?: readonly { readonly term: number; readonly command: string }[] | undefined;
  readonly leaderCommit?: number | undefined;
  readonly success?: boolean | undefined;
  readonly matchIndex?: number | undefined;
  readonly lastIncludedIndex?: number | undefined;
}

export interface Sent {
  readonly from: string;
  readonly to: string;
  readonly message: Plain;
  /** The request that it answers, if a server could say so. */
  readonly request?: Sent | undefined;
}

export type Step = { readonly started: string } | { readonly sent: Sent } | { readonly delivered: Sent };

export interface Script {
  readonly nodes: readonly string[];
  readonly steps: readonly Step[];
  /** Whether each acknowledgement answers one request, so that it needs no index. */
  readonly answersEach: boolean;
}

export const nodesOf = (size: number): string[] => Array.from({ length: size }, (_, at) => `n${at + 1}`);

/** A run of the reference Raft, or of one of its known bugs, with pre-votes and snapshots. */
export async function referenceScript(seed: number, size: number, bug?: string): Promise<Script> {
  const trace = await simulatedTrace({
    nemesis: 'partition:duration=400ms,interval=200ms,kill:duration=400ms,interval=300ms,packet',
    seed,
    nodes: size,
    timeLimitMs: 3000,
    load: { rate: 40 },
    systemOptions: {
      electionTimeoutMs: 100,
      heartbeatMs: 40,
      snapshotEntries: 10,
      trailingEntries: 2,
      ...(bug && { mutant: bug }),
    },
  });
  const steps: Step[] = [];
  const unreceived = new Map<string, Sent[]>();
  const asked = new Map<string, Sent>();
  for (const event of trace) {
    if (event.name === 'InitState') steps.push({ started: event.node });
    if (event.name !== 'Send' && event.name !== 'Receive') continue;
    const [from, to] = event.name === 'Send' ? [event.node, event.to] : [event.from, event.node];
    const given = event.message as Omit<Plain, 'entries'> & { entries?: { term: number; digest: number }[] };
    const key = `${from} ${to} ${JSON.stringify(given)}`;
    if (event.name === 'Receive') {
      const sent = unreceived.get(key)?.shift();
      if (sent?.message.type === 'RequestVote') asked.set(`${to} ${from} ${given.preVote} ${given.term}`, sent);
      if (sent) steps.push({ delivered: sent });
      continue;
    }
    const entries = given.entries?.map(({ term, digest }) => ({ term, command: `c${digest}` }));
    const request =
      given.type === 'RequestVoteResponse' ? asked.get(`${from} ${to} ${given.preVote} ${given.term}`) : undefined;
    const sent = { from, to, message: { ...given, entries }, request };
    unreceived.set(key, [...(unreceived.get(key) ?? []), sent]);
    steps.push({ sent });
  }
  return { nodes: nodesOf(size), steps, answersEach: false };
}

const TYPES: Readonly<Record<string, string>> = {
  request_vote: 'RequestVote',
  request_vote_res: 'RequestVoteResponse',
  append_entries: 'AppendEntries',
  append_entries_res: 'AppendEntriesResponse',
};

/** A run of a Raft with threads. Each request for a vote follows a pre-vote, which every node grants. */
export function threadedScript(seed: number, size: number, quirk?: Bug, hasKills = true): Script {
  const [nodes, steps] = [nodesOf(size), [] as Step[]];
  const all = new WeakMap<object, Sent>();
  const requests = new Map<number, Sent>();
  const pass = (sent: Sent): Sent => {
    steps.push({ sent }, { delivered: sent });
    return sent;
  };
  runThreaded(
    { seed, nodes, steps: 3000, quirk, hasKills, isLikeTcp: true, dialect: (body) => body },
    {
      started: (_, node) => steps.push({ started: node }),
      sent(_, { writer: from, dest: to, body }) {
        const named = Object.entries(body).map(([name, value]) => [
          name.replace(/^vote_/, '').replace(/_(.)/g, (_, next) => next.toUpperCase()),
          value,
        ]);
        const { msgId, inReplyTo, entries, ...rest } = Object.fromEntries(named);
        const listed = entries?.map(({ term, op }: { term: number; op: object }) => ({
          term,
          command: JSON.stringify(op),
        }));
        const message: Plain = { ...rest, type: TYPES[rest.type], entries: listed };
        const idOf = (asker: string, id: number) => 10 * id + nodes.indexOf(asker);
        const request = requests.get(idOf(to, inReplyTo));
        if (message.type === 'RequestVote') {
          const trial = pass({ from, to, message: { ...message, preVote: true } });
          const granted = { type: 'RequestVoteResponse', term: message.term, granted: true, preVote: true };
          pass({ from: to, to: from, message: granted, request: trial });
        }
        const sent = { from, to, message, request };
        if (msgId) requests.set(idOf(from, msgId), sent);
        all.set(body, sent);
        steps.push({ sent });
      },
      delivered: (_, { body }) => steps.push({ delivered: all.get(body) as Sent }),
    },
  );
  return { nodes, steps, answersEach: true };
}
