import type { ActionEvent } from '../follow/events.js';
import type { ConvertedTrace } from '../follow/reference-raft.js';

const MODEL_VALUES = [
  ...['Follower', 'Candidate', 'Leader', 'Nil'],
  ...['RequestVoteRequest', 'RequestVoteResponse', 'AppendEntriesRequest', 'AppendEntriesResponse'],
];

interface Entry {
  readonly term: number;
}

/** A message of `spec/raft/raft.qnt`. */
interface Message {
  readonly from: number;
  readonly to: number;
  readonly term: number;
  readonly body: {
    readonly RequestVoteRequest?: { readonly lastLogIndex: number; readonly lastLogTerm: number };
    readonly AppendEntriesRequest?: { readonly prevLogIndex: number; readonly entries: readonly Entry[] };
    readonly AppendEntriesResponse?: { readonly success: boolean; readonly matchIndex: number };
  };
}

const server = (number: number): string => `n${number + 1}`;

/** The constants of `raft.tla` for a cluster of this size. */
export function raftConstants(nodes: number): Record<string, string> {
  const servers = Array.from({ length: nodes }, (_, number) => server(number));
  return { ...Object.fromEntries(MODEL_VALUES.map((name) => [name, name])), Server: `{${servers}}`, Value: 'Nat' };
}

/**
 * Spells the steps of plain Raft as those of `raft.tla` in ongardie/raft.tla. Its steps are smaller: a candidate asks
 * each server separately, also itself, and a follower changes its log by one entry in each step. A server can only
 * handle a message that the specification has sent.
 */
export function stepsOfRaftTla({ events, nodes }: ConvertedTrace): ActionEvent[] {
  const spelling = new Spelling(nodes.length);
  for (const event of events) spelling.take(event);
  return spelling.events;
}

class Spelling {
  readonly events: ActionEvent[] = [];
  private readonly servers: { log: number[]; isCandidate: boolean }[];
  private readonly countedVotes = new Set<string>();
  private source: ActionEvent = { action: '', place: '' };

  constructor(size: number) {
    this.servers = Array.from({ length: size }, () => ({ log: [], isCandidate: false }));
  }

  take(event: ActionEvent): void {
    this.source = event;
    const [first, ...others] = event.args as [number | Message, ...number[]];
    const state = Object.fromEntries(Object.entries(event.state ?? {}).map(renamed));
    if (typeof first === 'number') this.act(event.action, first, others, state);
    else this.handle(event.action, first, state);
  }

  private act(action: string, self: number, others: readonly number[], state: Record<string, unknown>): void {
    const [i, own] = [server(self), this.serverOf(self)];
    switch (action) {
      case 'RequestVote':
        this.emit('Timeout', [i], state);
        for (const other of this.servers.keys()) this.emit('RequestVote', [i, server(other)]);
        for (const mtype of ['RequestVoteRequest', 'RequestVoteResponse']) {
          this.emit(`Handle${mtype}`, [i, i, { mtype, mterm: state[`currentTerm[${i}]`], msource: i, mdest: i }]);
        }
        own.isCandidate = true;
        return;
      case 'AppendEntries':
        this.emit(action, [self, ...others].map(server));
        return;
      case 'ClientRequest':
        own.log.push((Object.values(state)[0] as Entry).term);
        break;
      case 'Restart':
      case 'BecomeLeader':
        own.isCandidate = false;
        break;
      default:
    }
    this.emit(action, [i, ...others], state);
  }

  private handle(action: string, { from, to, term: mterm, body }: Message, state: Record<string, unknown>): void {
    const [i, j] = [server(to), server(from)];
    const ends = { mterm, msource: j, mdest: i };
    if (action === 'UpdateTerm') {
      // Whoever began that term has asked this server for its vote.
      this.serverOf(to).isCandidate = false;
      this.emit(action, { i, m: { mtype: 'RequestVoteRequest', mterm, mdest: i } }, state);
    } else if (body.RequestVoteRequest) {
      const { lastLogIndex: mlastLogIndex, lastLogTerm: mlastLogTerm } = body.RequestVoteRequest;
      const request = { mtype: 'RequestVoteRequest', ...ends, mlastLogIndex, mlastLogTerm };
      // The request may arrive again.
      this.emit('DuplicateMessage', [request]);
      this.emit(action, [i, j, request], state);
    } else if (body.AppendEntriesResponse) {
      const { success: msuccess, matchIndex: mmatchIndex } = body.AppendEntriesResponse;
      this.emit(action, [i, j, { ...ends, msuccess, mmatchIndex }]);
    } else if (body.AppendEntriesRequest) {
      const {
        prevLogIndex: mprevLogIndex,
        entries: [entry],
      } = body.AppendEntriesRequest;
      const steps = action === 'AcceptAppendEntriesRequest' ? this.stepsToAccept(to, mprevLogIndex, entry) : 0;
      for (let left = steps; left >= 0; left--) {
        this.emit('HandleAppendEntriesRequest', [i, j, { ...ends, mprevLogIndex }], left === 0 ? state : {});
      }
    } else if (!this.countedVotes.has(`${i} ${j} ${mterm}`)) {
      this.countedVotes.add(`${i} ${j} ${mterm}`);
      this.emit(action, [i, j, { ...ends, mvoteGranted: true }]);
    }
  }

  /** Counts the steps before a follower's answer: to step down, to remove each conflicting entry, and to append. */
  private stepsToAccept(follower: number, before: number, entry: Entry | undefined): number {
    const own = this.serverOf(follower);
    const stepsDown = Number(own.isCandidate);
    own.isCandidate = false;
    if (entry === undefined || own.log[before] === entry.term) return stepsDown;
    return stepsDown + own.log.splice(before, own.log.length, entry.term).length + 1;
  }

  private serverOf(number: number): Spelling['servers'][number] {
    return this.servers[number] as Spelling['servers'][number];
  }

  private emit(action: string, args: ActionEvent['args'], state: ActionEvent['state'] = {}): void {
    const { place, node } = this.source;
    this.events.push({ place, node, action, args, state });
  }
}

/** Turns `nodes[0].log[3]` into `log[n1][4]`, and the number of a server into its name. */
function renamed([path, value]: [string, unknown]): [string, unknown] {
  const [, node, variable, index] = /^nodes\[(\d+)\]\.(\w+)(?:\[(\d+)\])?$/.exec(path) ?? [];
  const part = `${variable}[${server(Number(node))}]${index === undefined ? '' : `[${Number(index) + 1}]`}`;
  return [part, variable !== 'votedFor' ? value : typeof value === 'number' ? server(value) : 'Nil'];
}
