import { AssayError, messageOf, type PeerMessages, z } from 'assay/plugin';
import { isObject } from '../../maelstrom/lines.js';

/** Raft's messages, as the paper names them. */
export const MESSAGE_KINDS = ['RequestVote', 'RequestVoteResponse', 'AppendEntries', 'AppendEntriesResponse'] as const;
export type MessageKind = (typeof MESSAGE_KINDS)[number];

/** The messages of a snapshot's transfer. A server need not have them. */
export const SNAPSHOT_KINDS = ['InstallSnapshot', 'InstallSnapshotResponse'] as const;
export type SnapshotKind = (typeof SNAPSHOT_KINDS)[number];

const names = z
  .union([z.string().min(1), z.array(z.string().min(1)).min(1)], 'give a name, or a list of names')
  .transform((given) => [given].flat())
  .optional();

const quorumSize = z
  .union([z.int().min(1), z.custom<(voters: number) => number>((value) => typeof value === 'function')], {
    error: 'give a number of nodes, or a function of the number of voters',
  })
  .optional();

const mappingSchema = z.strictObject({
  RequestVote: z
    .strictObject({ type: names, term: names, lastLogIndex: names, lastLogTerm: names, preVote: names })
    .optional(),
  RequestVoteResponse: z.strictObject({ type: names, term: names, granted: names, preVote: names }).optional(),
  AppendEntries: z
    .strictObject({
      type: names,
      term: names,
      prevLogIndex: names,
      prevLogTerm: names,
      entries: names,
      leaderCommit: names,
    })
    .optional(),
  AppendEntriesResponse: z.strictObject({ type: names, term: names, success: names, matchIndex: names }).optional(),
  InstallSnapshot: z
    .strictObject({ type: names, term: names, lastIncludedIndex: names, lastIncludedTerm: names })
    .optional(),
  InstallSnapshotResponse: z
    .strictObject({ type: names, term: names, lastIncludedIndex: names, installed: names })
    .optional(),
  entry: z.strictObject({ term: names, command: names }).optional(),
  firstIndex: z.int('give the index of the first real entry: 0, 1 or 2').min(0).max(2).optional(),
  commitIsLength: z.boolean().optional(),
  heartbeat: names,
  heartbeatResponse: names,
  ignore: names,
  // An adapter gives these four beside its `mapping`.
  groups: z.union([names, z.tuple([]).transform((): string[] => [])]).optional(),
  voters: z.int('give the number of nodes that vote').min(1).optional(),
  witnesses: z.array(z.string()).optional(),
  quorums: z
    .union([z.strictObject({ election: quorumSize, commit: quorumSize }), z.literal('majority')], {
      error: "give 'majority', or the sizes `election` and `commit`",
    })
    .optional(),
});

/** How to read a node's messages: its names where they differ from {@link DEFAULT_NAMES}, and its variant of Raft. */
export type NameMapping = z.output<typeof mappingSchema>;
export type MappedPart = MessageKind | SnapshotKind | 'entry';
export type FieldOf<Name extends MappedPart> = Name extends MappedPart ? keyof NonNullable<NameMapping[Name]> : never;

/** The mapping of Maelstrom's Raft tutorial. */
export const TUTORIAL_MAPPING: NameMapping = {};

const term = ['term', 'current_term'];
const preVote = ['pre_vote', 'is_pre_vote', 'pre', 'is_pre'];
const suffixed = (stems: readonly string[], ends: readonly string[]) =>
  stems.flatMap((stem) => ends.flatMap((end) => [`${stem}${end}`, `raft_${stem}${end}`]));
const ASKS = ['', '_req', '_request', '_rpc', '_args'];
/** What nodes add to the type of a request to name its answer. */
export const ANSWERS = ['_res', '_ok', '_response', '_reply', '_result', '_resp', '_rsp', '_ack'];

/**
 * The accepted names for each type and field: first the tutorial's, then variants from nodes that follow the tutorial
 * loosely.
 */
export const DEFAULT_NAMES: { readonly [Name in MappedPart]: Readonly<Record<FieldOf<Name>, readonly string[]>> } = {
  RequestVote: {
    type: [...suffixed(['request_vote', 'request_votes'], ASKS), 'vote_request', 'vote_req'],
    term: [...term, 'candidate_term'],
    lastLogIndex: ['last_log_index', 'last_log_idx', 'last_index'],
    lastLogTerm: ['last_log_term', 'last_term'],
    preVote,
  },
  RequestVoteResponse: {
    type: [...suffixed(['request_vote', 'request_votes', 'vote'], ANSWERS), 'vote'],
    term,
    granted: ['vote_granted', 'granted', 'grant', 'success', 'ok'],
    preVote,
  },
  AppendEntries: {
    type: suffixed(['append_entries', 'append_entry'], ASKS),
    term: [...term, 'leader_term'],
    prevLogIndex: ['prev_log_index', 'prev_log_idx', 'prev_index', 'prev_idx'],
    prevLogTerm: ['prev_log_term', 'prev_term'],
    entries: ['entries', 'log_entries'],
    leaderCommit: ['leader_commit', 'leader_commit_index', 'commit_index', 'commit'],
  },
  AppendEntriesResponse: {
    type: suffixed(['append_entries', 'append_entry', 'append'], ANSWERS),
    term,
    success: ['success', 'ok'],
    matchIndex: ['match_index', 'match_idx', 'matched_index', 'match'],
  },
  // Without a mapping, any type with `snap` in its name may be a snapshot: see `other-messages.ts`.
  InstallSnapshot: {
    type: [],
    term: [],
    lastIncludedIndex: ['last_included_index'],
    lastIncludedTerm: [],
  },
  InstallSnapshotResponse: { type: [], term: [], lastIncludedIndex: [], installed: [] },
  entry: { term: ['term'], command: [] },
};

/** Further names that servers use. A request and its answer may both be called `vote`. */
export const SERVER_NAMES: { readonly [Name in MappedPart]?: Partial<(typeof DEFAULT_NAMES)[Name]> } = {
  RequestVote: { type: suffixed(['vote'], ASKS), lastLogIndex: ['log_length'], lastLogTerm: ['log_term'] },
  AppendEntries: {
    type: suffixed(['append', 'append_log', 'append_logs'], ASKS),
    prevLogIndex: ['previous_log_index', 'previous_index', 'prefix_len', 'prefix_length'],
    prevLogTerm: ['previous_log_term', 'previous_term', 'prefix_term'],
    entries: ['logs', 'suffix'],
    leaderCommit: ['leader_commit_idx', 'commit_idx', 'committed_index', 'commit_length'],
  },
  AppendEntriesResponse: { type: suffixed(['append_log', 'append_logs'], ANSWERS), success: ['accepted'] },
};

const QUORUMS = { election: 0, commit: 0 };
const EXAMPLE = '{"AppendEntries": {"type": "replicate", "leaderCommit": "committed"}}';
const WAY_OUT = `A mapping lists the message and field names that differ from Maelstrom's tutorial, such as ${EXAMPLE}.`;

/**
 * Reads a mapping from JSON.
 *
 * @throws AssayError `bad-file`, naming the file and the field
 */
export function parseMapping(text: string, file: string): NameMapping {
  let json: unknown;
  try {
    // `trim` also removes a byte order mark.
    json = JSON.parse(text.trim());
  } catch (error) {
    throw new AssayError('bad-file', `the mapping ${file} is not JSON (${messageOf(error)})`, WAY_OUT);
  }
  return checkedMapping(json, file);
}

/**
 * @param file where the mapping stands, for errors
 * @throws AssayError `bad-file`, naming the field
 */
export function checkedMapping(json: unknown, file: string): NameMapping {
  const { data, error } = mappingSchema.safeParse(json);
  if (data !== undefined) return data;
  const issue = error.issues[0];
  const path = issue?.path.join('.') ?? '';
  if (issue?.code !== 'unrecognized_keys') {
    throw new AssayError('bad-file', `the mapping ${file}: ${path || 'the whole file'}: ${issue?.message}`, WAY_OUT);
  }
  const known = Object.keys(path === '' ? mappingSchema.shape : (DEFAULT_NAMES[path as MappedPart] ?? QUORUMS)).join(
    ', ',
  );
  throw new AssayError(
    'bad-file',
    `the mapping ${file} has the unknown field ${path === '' ? '' : `${path}.`}${issue.keys[0]}`,
    `In a mapping, each key is a name from Raft, and its value is the name that your node uses. ${path || 'A mapping'} may have: ${known}.`,
  );
}

/** The mapping of an adapter's `peerMessages`, with the fields that stand beside it. */
export function mappingOf(
  { mapping, groups, voters, witnesses, quorums, protocol }: PeerMessages,
  system: string,
): NameMapping {
  if (protocol)
    throw new AssayError(
      'bad-option',
      `\`peerMessages\` of system ${system} has \`protocol\`, but no \`facts\``,
      'See `assay docs quorum-protocols`.',
    );
  const declared = Object.entries({ groups, voters, witnesses, quorums }).filter(([, value]) => value !== undefined);
  return checkedMapping({ ...mapping, ...Object.fromEntries(declared) }, `in \`peerMessages\` of system ${system}`);
}

/** Adds lines to a mapping. Lists of names grow. */
export function withLines(mapping: NameMapping, lines: readonly NameMapping[]): NameMapping {
  const merged = (one: unknown, other: unknown): unknown => {
    if (Array.isArray(one) && Array.isArray(other)) return [...new Set([...one, ...other])];
    if (!isObject(one) || !isObject(other)) return other;
    const news = Object.entries(other).map(([name, value]) => [name, merged(one[name], value)]);
    return { ...one, ...Object.fromEntries(news) };
  };
  return lines.reduce(merged, mapping) as NameMapping;
}

/** The fields of `peerMessages` that give this mapping, as a user would write them. */
export function adapterFieldsOf({ groups, voters, witnesses, quorums, ...names }: NameMapping): Partial<PeerMessages> {
  const fields = { ...(Object.keys(names).length > 0 && { mapping: names }), groups, voters };
  const brief = JSON.stringify(fields, (_, value) => (Array.isArray(value) && value.length === 1 ? value[0] : value));
  return { ...JSON.parse(brief), ...(witnesses && { witnesses }), ...(quorums && { quorums }) };
}

/** Source code for a value, on one line. */
export function sourceOf(value: unknown): string {
  if (Array.isArray(value)) return value.length === 0 ? '[]' : `[ ${value.map(sourceOf).join(', ')} ]`;
  if (typeof value === 'string') return `'${value.replace(/['\\]/g, '\\$&')}'`;
  if (!isObject(value)) return String(value);
  return `{ ${Object.entries(value)
    .map(([name, each]) => `${name}: ${sourceOf(each)}`)
    .join(', ')} }`;
}
