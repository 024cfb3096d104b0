import { z } from 'zod';

/** The version of the trace format, which the header names. A trace without a header has this version. */
export const TRACE_FORMAT = 'assay-trace/1';

const count = z.number().int().nonnegative();
const index = count.describe('a log index, starting at 1; 0 means before the first entry');
const first = z.number().int().min(1).describe('a log index, starting at 1');
const term = count.describe('a term');
const node = z.string().min(1).describe('a node of the cluster');
const candidate = node
  .nullable()
  .describe('the candidate that this node voted for in this term, or null if it has not voted');
const digest = z.number().int().describe('digest of the command: equal digests mean equal commands');

const stateHash = z
  .number()
  .int()
  .optional()
  .describe('hash of the state machine with its sessions: equal states have equal hashes');

const voters = z.array(node).readonly();
const configuration = z
  .object({
    voters: voters.describe('the servers that count towards election and commit quorums'),
    next: voters.optional().describe('in joint consensus: the voters of the next configuration'),
    held: z
      .boolean()
      .optional()
      .describe('whether this joint configuration stays until another membership change is requested'),
    learners: voters.optional().describe('servers that get all entries but do not vote'),
  })
  .readonly()
  .meta({ id: 'configuration' });
const snapshotConfiguration = configuration
  .optional()
  .describe('the configuration at the end of the snapshot; if it is absent, all nodes vote');

const entryRef = z.object({
  term,
  digest,
  configuration: configuration.optional().describe('present if the entry changes the configuration'),
});
/** An entry is `{}` if its term and command were not recorded. The number of entries is still known. */
const partialEntryRef = entryRef.partial();
const message = z.unknown().describe('a Raft message');

/** The schemas of all steps with all their fields. */
function stepsOf<Entry extends z.ZodType>(entry: Entry) {
  const entries = z.array(entry).readonly();
  const step = <Name extends string, Shape extends z.ZodRawShape>(name: Name, description: string, shape: Shape) =>
    z.object({ name: z.literal(name), ...shape }).describe(description);
  return {
    InitState: step(
      'InitState',
      'A process starts with the state that it recovered. `log` begins at `snapshotIndex + 1`.',
      {
        term,
        votedFor: candidate,
        snapshotIndex: index,
        snapshotTerm: term,
        log: entries,
        stateHash,
        configuration: snapshotConfiguration,
        joinedIndex: index
          .optional()
          .describe('the node lost its disk while it was not a member, and was added again at or before this entry'),
      },
    ),
    UpdateTerm: step('UpdateTerm', 'The node enters a later term because it received a message with that term.', {
      term,
    }),
    BecomeFollower: step(
      'BecomeFollower',
      'The node follows the leader of its term. The leader is null if the node does not know it.',
      {
        term,
        leader: node.nullable(),
      },
    ),
    BecomePreCandidate: step('BecomePreCandidate', 'The node asks whether others would vote for it (thesis §9.6).', {
      term,
    }),
    BecomeCandidate: step('BecomeCandidate', 'The node enters a new term and asks for votes.', { term }),
    BecomeLeader: step(
      'BecomeLeader',
      'The node was elected. `voters`: the nodes that voted for it, including itself.',
      {
        term,
        voters: z.array(node).readonly(),
      },
    ),
    Vote: step('Vote', 'The node votes in `term`, perhaps for itself.', { term, candidate: node }),
    Append: step('Append', '`entries` replace the log from index `from` on. Leaders and followers both record this.', {
      term,
      from: first,
      entries,
    }),
    Durable: step('Durable', 'A sync completed: a power failure can no longer lose this state.', {
      term,
      votedFor: candidate,
      lastIndex: index,
    }),
    AdvanceCommit: step(
      'AdvanceCommit',
      'The commit index advanced. `leader`: whether the node counted the acknowledgements itself.',
      {
        term,
        commitIndex: index,
        leader: z.boolean(),
      },
    ),
    Apply: step('Apply', 'Entries from index `from` on were applied in order.', {
      from: first,
      entries,
      stateHash,
    }),
    TakeSnapshot: step('TakeSnapshot', 'The node took a snapshot of its state after `index`.', {
      index,
      term,
      stateHash,
    }),
    Compact: step('Compact', 'The log up to `index` was dropped. A snapshot covers it.', { index, term }),
    InstallSnapshot: step(
      'InstallSnapshot',
      "A leader's snapshot replaced the state. `log` has the entries that remain after it.",
      {
        index,
        term,
        log: entries,
        stateHash,
        configuration: snapshotConfiguration,
      },
    ),
    ReadRequest: step('ReadRequest', 'A read waits until a majority confirms the leader and `readIndex` is applied.', {
      term,
      read: count.describe('a number that identifies the read within this process'),
      readIndex: index,
      round: count.describe('the heartbeat round that a majority must acknowledge'),
    }),
    ServeRead: step('ServeRead', 'Reads were answered from the state after `index`.', {
      term,
      how: z.enum(['read-index', 'lease', 'follower']),
      reads: z.array(count).readonly(),
      index,
    }),
    TransferLeadership: step(
      'TransferLeadership',
      'The leader stops accepting requests and starts a leadership transfer to `target` (thesis §3.10).',
      { term, target: node },
    ),
    ResumeLeadership: step('ResumeLeadership', 'A leadership transfer failed, and the leader accepts requests again.', {
      term,
    }),
    UseConfiguration: step(
      'UseConfiguration',
      'From now on, the node uses this configuration for election and commit quorums.',
      {
        configuration,
      },
    ),
    Send: step('Send', 'A message leaves the node.', { to: node, message }),
    Receive: step('Receive', 'The node starts to handle a message. The resulting steps follow as separate events.', {
      from: node,
      message,
    }),
  };
}

const whole = stepsOf(entryRef);

/** The names of the fields of each step of a complete trace. */
export const RAFT_FIELDS: ReadonlyMap<string, readonly string[]> = new Map(
  Object.entries(whole).map(([name, { shape }]) => [name, Object.keys(shape)]),
);

/** A cluster's voters and learners (thesis §4). */
export type Configuration = z.output<typeof configuration>;

/** An entry in a trace. Equal digests mean equal commands. */
export type EntryRef = Readonly<z.output<typeof entryRef>>;

/**
 * Raft's steps, named as in the paper and in ongardie/raft.tla. `stateHash` is a whole number below 2⁵³, in Assay's own
 * nodes below 2³¹. A node with a `joinedIndex` neither votes nor campaigns until its log reaches that index. A read that
 * is never served was redirected. Reads by lease and by followers are served on arrival.
 */
export type RaftStep = Readonly<z.output<(typeof whole)[keyof typeof whole]>>;

/**
 * How a read was answered without an entry in the log: after a majority confirmed the leader (thesis §6.4), by the
 * leader's lease (§6.4.1), or by any node from its own state, which may be old.
 */
export type ReadHow = z.output<typeof whole.ServeRead>['how'];

const rpcNumber = count
  .optional()
  .describe('in a trace recorded by the network: a number that a request shares with its duplicates and its answers');

const raftMessages = [
  z.object({
    type: z.literal('RequestVote'),
    term: term.describe('with `preVote`: the term in which the sender would campaign'),
    preVote: z.boolean().optional(),
    lastLogIndex: index.optional(),
    lastLogTerm: term.optional(),
    transfer: z.boolean().optional().describe('whether the leader told the sender to campaign (thesis §3.10)'),
    rpcNumber,
  }),
  z.object({
    type: z.literal('RequestVoteResponse'),
    term: term.describe('if a pre-vote is granted: the term of the request'),
    preVote: z.boolean().optional(),
    granted: z.boolean().optional(),
    rpcNumber,
  }),
  z.object({
    type: z.literal('AppendEntries'),
    term,
    prevLogIndex: index.optional(),
    prevLogTerm: term.optional(),
    entries: z.array(partialEntryRef).readonly().optional(),
    entryCount: count.optional().describe('number of entries, for traces that omit `entries`'),
    lastEntries: z
      .array(partialEntryRef)
      .readonly()
      .optional()
      .describe(
        'in a trace recorded by the network: only the entries that were not sent before; `entryCount` gives the full number',
      ),
    leaderCommit: index.optional(),
    rpcNumber,
  }),
  z.object({
    type: z.literal('AppendEntriesResponse'),
    term,
    success: z.boolean().optional(),
    matchIndex: index
      .optional()
      .describe('on success: the index up to which the follower’s log is durable and matches the leader’s log'),
    prevLogIndex: index.optional().describe('on rejection: the `prevLogIndex` of the rejected message'),
    rpcNumber,
  }),
  z.object({
    type: z.literal('InstallSnapshot'),
    term,
    lastIncludedIndex: index.optional(),
    lastIncludedTerm: term.optional(),
    configuration: snapshotConfiguration,
  }),
  z.object({
    type: z.literal('InstallSnapshotResponse'),
    term,
    lastIncludedIndex: index.optional(),
    installed: z.boolean().optional(),
  }),
  z
    .object({ type: z.literal('TimeoutNow'), term })
    .describe('a leader asks the receiver to campaign at once (thesis §3.10)'),
  z.object({ type: z.literal('Other'), term }).describe('any other message between nodes; only its term is checked'),
] as const;
export const raftMessageSchema = z.discriminatedUnion('type', raftMessages).meta({ id: 'message' });

/** A message that Assay's own nodes do not send. */
const foreignMessage = z.object({ type: z.literal('Other') });

/** The types of Raft's own messages. */
export const RAFT_MESSAGE_TYPES: readonly string[] = raftMessages
  .map(({ shape }) => shape.type.value)
  .filter((type) => type !== 'Other');

/** A message with the fields that the trace has. */
export type PartialMessage = z.output<typeof raftMessageSchema>;

const possibleVoters = z.object({
  voters,
  unsure: voters.optional().describe('nodes that may be voters too'),
  size: first.optional().describe('the number of voters, if the lists do not show it'),
});
export type PossibleVoters = z.output<typeof possibleVoters>;

const stateSchema = z
  .object({
    name: z.literal('State'),
    role: z.enum(['follower', 'pre-candidate', 'candidate', 'leader']).optional(),
    term: term.optional(),
    votedFor: candidate.optional(),
    lastIndex: index.optional().describe('index of the last entry in the log'),
    lastTerm: term.optional().describe('term of the last entry in the log'),
    commitIndex: index.optional(),
    applied: index.optional(),
    voters: z
      .array(z.array(node).readonly())
      .readonly()
      .optional()
      .describe('the voting nodes: one list, two during a membership change, or none while they are unknown'),
    possibleVoters: z
      .array(possibleVoters)
      .readonly()
      .optional()
      .describe('in a trace recorded by the network: the configurations in which it may commit, the current one first'),
  })
  .describe('The state of a node between two steps. Each variable is optional.');

/**
 * Classes of events that a node can record completely. A header may name them; otherwise they are inferred from the
 * trace's events.
 */
export const RECORDABLE_EVENTS = {
  starts: 'each start of the process (InitState)',
  roles: 'each change of role (BecomeFollower, BecomeCandidate, BecomeLeader)',
  appends: 'each change of the log (Append, InstallSnapshot)',
  commits: 'each advance of the commit index (AdvanceCommit)',
  sends: 'each sent message',
  receives: 'each received message',
  votes: 'each received RequestVote and RequestVoteResponse (for traces that omit other received messages)',
  acknowledgements:
    'each received AppendEntriesResponse that raises its sender’s matchIndex (for traces that omit other received messages)',
  durability: 'each completed sync (Durable)',
} as const;
export type RecordableEvent = keyof typeof RECORDABLE_EVENTS;

const headerSchema = z
  .object({
    kind: z.literal('header'),
    format: z.literal(TRACE_FORMAT),
    protocol: z.literal('raft').optional(),
    nodes: z.array(node).min(1).readonly().optional().describe('all nodes of the cluster'),
    recorded: z
      .array(z.enum(Object.keys(RECORDABLE_EVENTS) as [RecordableEvent, ...RecordableEvent[]]))
      .readonly()
      .optional()
      .describe(
        'the classes of events that nodes record without gaps; by default, every class that occurs in a node’s trace',
      ),
    network: z
      .object({
        durable: z.boolean().describe('whether the nodes are meant to keep term, vote and log across a restart'),
        namesProperties: z
          .boolean()
          .optional()
          .describe('whether CommitQuorum and StateMachineSafety are reported, and not only the steps that break them'),
        isStrict: z
          .boolean()
          .optional()
          .describe('whether every finding is a violation, so that a mere suspicion must not be reported'),
        quorums: z
          .object({ election: z.array(first).readonly(), commit: z.array(first).readonly() })
          .optional()
          .describe('the sizes of the quorums of 1, 2, … voters; by default, majorities'),
      })
      .optional()
      .describe(
        'present if the network recorded the trace, which then has all node starts, sends and deliveries in one global order',
      ),
  })
  .describe('Optional first line: the version of the format, and facts that Assay cannot infer from the events.');
export type TraceHeader = z.output<typeof headerSchema>;

const partial = stepsOf(partialEntryRef);
type PartialSchemas = typeof partial;
type Loose<Name extends keyof PartialSchemas> = { readonly name: Name } & {
  readonly [Field in Exclude<keyof z.output<PartialSchemas[Name]>, 'name'>]?:
    | z.output<PartialSchemas[Name]>[Field]
    | undefined;
};
type Passing =
  | { readonly name: 'Send'; readonly to: string; readonly message: PartialMessage }
  | { readonly name: 'Receive'; readonly from: string; readonly message: PartialMessage };

/** A step of a trace that may be partial: every field except the name may be missing. */
export type PartialStep =
  | { [Name in keyof PartialSchemas]: Loose<Name> }[Exclude<keyof PartialSchemas, 'Send' | 'Receive'>]
  | Passing
  | z.output<typeof stateSchema>;

const lineFields = { kind: z.literal('trace'), timeUs: z.number().optional(), node };

function lineOf(schema: z.ZodObject, { required }: { readonly required: readonly string[] }): z.ZodObject {
  const { name, ...fields } = schema.shape;
  const told = Object.entries(fields).map(([field, type]) => {
    const exact = field === 'message' ? raftMessageSchema : (type as z.ZodType);
    return [field, required.includes(field) ? exact : exact.optional()];
  });
  const line = z.object({ ...lineFields, name: name as z.ZodType, ...Object.fromEntries(told) });
  return line.describe(schema.description ?? '');
}

const partialLineSchema = z.discriminatedUnion(
  'name',
  [stateSchema, ...Object.values(partial)].map((schema) =>
    lineOf(schema, {
      required: ['to', 'from', 'message'].filter((field) => field !== 'from' || 'message' in schema.shape),
    }),
  ) as [z.ZodObject, ...z.ZodObject[]],
);

const wholeLines: readonly z.ZodObject[] = Object.values(whole).map((schema) =>
  z.object({ ...schema.shape, kind: z.literal('trace'), timeUs: count, node }).describe(schema.description ?? ''),
);
const wholeLineSchema = z.discriminatedUnion('name', wholeLines as [z.ZodObject, ...z.ZodObject[]]);

/** An event of a trace that may be partial, with its place. Its time is only shown to the user, never used in a check. */
export type PartialTraceEvent = PartialStep & {
  readonly node: string;
  readonly timeUs?: number | undefined;
  readonly file: string;
  /** Line number from 1. One line may give several events. */
  readonly line: number;
};

/**
 * A parsed line, or what is wrong with it: "message.term: Invalid input: expected number". `unknown` is a name that the
 * format does not define: 'role "King"'.
 */
export type TraceLine =
  | { readonly is: 'header'; readonly header: TraceHeader }
  | { readonly is: 'event'; readonly event: PartialStep & { readonly node: string; readonly timeUs?: number } }
  | { readonly is: 'malformed'; readonly what: string; readonly unknown?: string };

/** The fields whose values are names defined by the format, each with what error messages call such a name. */
const WORDS: ReadonlyMap<string, string> = new Map([
  ['kind', 'kind of line'],
  ['name', 'event'],
  ['message.type', 'message type'],
  ['role', 'role'],
  ['how', 'kind of read'],
  ['recorded', 'class of events'],
]);

export function parseTraceLine(json: unknown): TraceLine {
  const isHeader = typeof json === 'object' && json !== null && 'kind' in json && json.kind === 'header';
  const parsed = (isHeader ? headerSchema : partialLineSchema).safeParse(json);
  if (!parsed.success) {
    const { path = [], message = 'unreadable' } = parsed.error.issues[0] ?? {};
    const field = path.join('.');
    const value = path.reduce<unknown>((part, key) => (part as Record<PropertyKey, unknown> | null)?.[key], json);
    const word = WORDS.get(field.replace(/\.\d+$/, ''));
    if (word === undefined || typeof value !== 'string') {
      return { is: 'malformed', what: `${field || 'the line'}: ${message}` };
    }
    const unknown = `${word} ${JSON.stringify(value)}`;
    return { is: 'malformed', what: `${field}: there is no ${unknown}`, unknown };
  }
  // The casts are needed because a function builds the union's members, so TypeScript loses their types. They are safe,
  // because the schema has checked the value.
  return isHeader
    ? { is: 'header', header: parsed.data as TraceHeader }
    : { is: 'event', event: parsed.data as unknown as PartialStep & { node: string; timeUs?: number } };
}

/** Whether an event has all fields of its {@link RaftStep}. */
export function isWholeEvent(json: unknown): boolean {
  const { success, data } = wholeLineSchema.safeParse(json);
  return success && !('message' in data && foreignMessage.safeParse(data.message).success);
}

/** The format as a JSON Schema, for other languages: `spec/trace/trace.schema.json`. */
export function traceJsonSchema(): object {
  const line = z.union([headerSchema.meta({ id: 'header' }), partialLineSchema.meta({ id: 'event' })]);
  const { $schema, $defs, ...lines } = z.toJSONSchema(line, { io: 'input' });
  const { $schema: _, ...wholeEvent } = z.toJSONSchema(wholeLineSchema, { io: 'input' });
  return {
    $schema,
    $id: TRACE_FORMAT,
    title: 'One line of a trace that Assay reads',
    description: `Format ${TRACE_FORMAT}: a header or an event. An event with all fields is a wholeEvent.`,
    ...lines,
    $defs: { ...$defs, wholeEvent },
  };
}
