import { type NodeId, type NodeStatus, type Requests, z } from 'assay/plugin';
import { isOk, requestOnce } from './client.js';
import { nodeOf } from './identity.js';

const TIMEOUT_MS = 1000;

/** Both logs begin at 0. For "no entry", openraft has null, and Ratis has -1. */
const indexSchema = z
  .number()
  .nullable()
  .transform((index) => (index === null || index === -1 ? undefined : index));

const reportSchema = z.object({
  id: z.number(),
  role: z.enum(['leader', 'follower', 'candidate']),
  leader: z.number().nullable(),
  term: z.number(),
  votedFor: z.number().default(0),
  commitIndex: indexSchema,
  lastIndex: indexSchema,
  appliedIndex: indexSchema,
  digest: z.string(),
  membersIndex: indexSchema,
  /** Two lists in a joint configuration, the old one first. */
  voters: z.array(z.array(z.number())),
  learners: z.array(z.number()),
});

export type StatusReply = z.output<typeof reportSchema>;

/** A node's answer to `status`. Undefined if it gives none. */
export async function readReport(requests: Requests, node: NodeId): Promise<StatusReply | undefined> {
  const answer = await requestOnce(requests, node, 'status', TIMEOUT_MS);
  return isOk(answer) ? reportSchema.parse(JSON.parse(answer.slice('ok '.length))) : undefined;
}

export function statusOf(report: StatusReply | undefined): NodeStatus {
  if (!report) return { up: false };
  const { role, leader, term, commitIndex, lastIndex, appliedIndex, digest, membersIndex, voters, learners } = report;
  const members = { voters: voters.at(-1) ?? [], oldVoters: voters.at(-2), learners, sinceIndex: membersIndex };
  return {
    up: true,
    role,
    term,
    ...(leader !== null && { leader: nodeOf(leader) }),
    ...(commitIndex !== undefined && { commitIndex }),
    ...(lastIndex !== undefined && { lastIndex }),
    ...(appliedIndex !== undefined && {
      applied: { index: appliedIndex, digest },
      ...(membersIndex !== undefined && { members: { ...members, asOfIndex: appliedIndex } }),
    }),
  };
}
