import { z } from 'zod';
import type { NodeId } from '../../kernel/ids.js';
import type { PartialMessage, PartialStep } from './schema.js';

/**
 * The trace that etcd-io/raft writes if it is built with the tag `with_tla` (its `state_trace.go`). Each line is a JSON
 * object, wrapped by the application's logger: `{"msg":"trace","tag":"trace","event":{…}}` (its `tla/README.md`).
 *
 * An event has the node's term, vote, commit index, role, log length and configuration. For `Receive…` and `Replicate`,
 * these are the values before the step; for other events, the values after it. The trace has no terms and no commands
 * of entries, and it does not record pre-votes, syncs and the messages of leadership transfers.
 */
const whole = z.number().int().nonnegative();
const id = z.union([z.string().min(1), whole.transform(String)]);

const eventSchema = z.object({
  name: z.string(),
  nid: id,
  state: z.object({ term: whole, vote: id, commit: whole }),
  role: z.enum(['StateFollower', 'StatePreCandidate', 'StateCandidate', 'StateLeader'], {
    error: ({ input }) => (typeof input === 'string' ? `there is no role ${JSON.stringify(input)}` : undefined),
  }),
  log: whole,
  conf: z.array(z.array(id).nullable()).optional(),
  applied: whole.optional(),
  msg: z
    .object({
      type: z.string(),
      term: whole,
      from: id,
      to: id,
      entries: whole,
      logTerm: whole,
      index: whole,
      commit: whole,
      reject: z.boolean(),
    })
    .optional(),
});
type EtcdEvent = z.output<typeof eventSchema>;
type EtcdMessage = NonNullable<EtcdEvent['msg']>;

const ROLES = {
  StateFollower: 'follower',
  StatePreCandidate: 'pre-candidate',
  StateCandidate: 'candidate',
  StateLeader: 'leader',
} as const;

/** Fields that etcd-io/raft writes but that only repeat other fields or later events. */
const REDUNDANT = new Set(['prop', 'cc', 'msg.vote', 'msg.rejectHint']);

/** Maximum number of entries listed for one message. If there are more, only their count is kept. */
const LISTED = 64;

/** Events that carry no information except the node's state. */
const STATES = new Set(['Commit', 'Replicate', 'ChangeConf', 'ApplyConfChange', 'Ready', 'Advance', 'ReduceNextIndex']);
/** Events between `InitState` and the node's first own step: it loads its state or gets its first configuration. */
const STARTING = new Set(['BecomeFollower', 'ApplyConfChange', 'Bootstrap']);

/** Whether a parsed line looks like an event of etcd-io/raft, with or without the logger's wrapping. */
export function isEtcdLine(json: unknown): boolean {
  return isEvent(eventOf(json));
}

export type EtcdLine =
  | { readonly is: 'steps'; readonly node: NodeId; readonly steps: readonly PartialStep[] }
  /** A line of the same log that is not a trace event. */
  | { readonly is: 'other' }
  /** An event with an unknown name, or with a message of an unknown type. */
  | { readonly is: 'foreign'; readonly name: string; readonly node: NodeId }
  | { readonly is: 'malformed'; readonly what: string };

export class EtcdTraceConverter {
  /** For each node that is starting: its last recorded state. */
  private readonly starting = new Map<NodeId, PartialStep | null>();

  /** @param onUnknownField called for each field of the event that etcd-io/raft does not write */
  read(json: unknown, onUnknownField?: (field: string) => void): EtcdLine {
    const told = eventOf(json);
    if (!isEvent(told)) {
      const traced = typeof json === 'object' && json !== null && 'tag' in json && json.tag === 'trace';
      return traced ? { is: 'malformed', what: 'event: not an event of etcd-io/raft' } : { is: 'other' };
    }
    const parsed = eventSchema.safeParse(told);
    if (!parsed.success) {
      const issue = parsed.error.issues[0];
      return { is: 'malformed', what: `event.${issue?.path.join('.')}: ${issue?.message ?? 'unreadable'}` };
    }
    const event = parsed.data;
    const node = nodeOf(event.nid);
    const { state: fields, msg } = told as EtcdEvent;
    for (const [prefix, all, known] of [
      ['', told, event],
      ['state.', fields, event.state],
      ['msg.', msg, event.msg],
    ] as const) {
      for (const field of Object.keys(all ?? {})) {
        if (!Object.hasOwn(known ?? {}, field) && !REDUNDANT.has(prefix + field)) onUnknownField?.(prefix + field);
      }
    }
    if (event.name === 'InitState') {
      // Record no state yet: the node loads its term, vote and commit index only after this event.
      this.starting.set(node, null);
      return { is: 'steps', node, steps: [{ name: 'InitState' }] };
    }
    const state = stateOf(event);
    if (this.starting.has(node) && STARTING.has(event.name)) {
      this.starting.set(node, state);
      return { is: 'steps', node, steps: [] };
    }
    const steps = stepsOf(event, state);
    if (steps === undefined) {
      const hasUnknownType = event.msg !== undefined && messageOf(event.msg) === undefined;
      return {
        is: 'foreign',
        name: hasUnknownType ? `${event.name} of the message type ${event.msg?.type}` : event.name,
        node,
      };
    }
    const started = this.starting.get(node);
    this.starting.delete(node);
    return { is: 'steps', node, steps: started ? [started, ...steps] : steps };
  }
}

function eventOf(json: unknown): unknown {
  return typeof json === 'object' && json !== null && 'event' in json ? json.event : json;
}

function isEvent(told: unknown): boolean {
  return typeof told === 'object' && told !== null && 'nid' in told && 'name' in told;
}

/** Turns the numeric node id of etcd-io/raft into a name: 3 becomes `n3`. */
function nodeOf(id: string): NodeId {
  return /^\d+$/.test(id) ? `n${id}` : id;
}

function stateOf({ name, state, role, log, conf, applied, msg }: EtcdEvent): PartialStep {
  const voters = (conf ?? []).map((list) => (list ?? []).map(nodeOf)).filter((list) => list.length > 0);
  // Omit `votedFor` when the node is granting a vote: etcd-io/raft updates that field only after it has sent the
  // answer.
  const voteIsOpen = name === 'SendRequestVoteResponse' && msg?.reject === false;
  return {
    name: 'State',
    role: ROLES[role],
    term: state.term,
    ...(!voteIsOpen && { votedFor: state.vote === '0' ? null : nodeOf(state.vote) }),
    lastIndex: log,
    commitIndex: state.commit,
    ...(applied !== undefined && { applied }),
    ...(voters.length > 0 && { voters }),
  };
}

function stepsOf(event: EtcdEvent, state: PartialStep): PartialStep[] | undefined {
  const { name, msg } = event;
  if (msg !== undefined) {
    const message = messageOf(msg);
    if (message === undefined) return undefined;
    if (name.startsWith('Send')) return [state, { name: 'Send', to: nodeOf(msg.to), message }];
    if (name.startsWith('Receive')) return [state, { name: 'Receive', from: nodeOf(msg.from), message }];
    return undefined;
  }
  const { term } = event.state;
  if (name === 'BecomeFollower' || name === 'BecomeCandidate' || name === 'BecomeLeader')
    return [{ name, term }, state];
  return STATES.has(name) ? [state] : undefined;
}

function messageOf({ type, term, entries, logTerm, index, commit, reject }: EtcdMessage): PartialMessage | undefined {
  switch (type) {
    case 'MsgVote':
      return { type: 'RequestVote', term, preVote: false, lastLogIndex: index, lastLogTerm: logTerm };
    case 'MsgVoteResp':
      return { type: 'RequestVoteResponse', term, preVote: false, granted: !reject };
    case 'MsgApp':
      return {
        type: 'AppendEntries',
        term,
        prevLogIndex: index,
        prevLogTerm: logTerm,
        ...(entries > LISTED ? { entryCount: entries } : { entries: Array.from({ length: entries }, () => ({})) }),
        leaderCommit: commit,
      };
    case 'MsgHeartbeat':
      return { type: 'AppendEntries', term, leaderCommit: commit };
    case 'MsgAppResp':
      return reject
        ? { type: 'AppendEntriesResponse', term, success: false, prevLogIndex: index }
        : { type: 'AppendEntriesResponse', term, success: true, matchIndex: index };
    case 'MsgHeartbeatResp':
      return { type: 'AppendEntriesResponse', term };
    case 'MsgSnap':
      // In this message, the field `entries` holds the index of the snapshot.
      return { type: 'InstallSnapshot', term, lastIncludedIndex: entries };
    default:
      return undefined;
  }
}
