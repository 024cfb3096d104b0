import type { MembershipChange, MembershipReply, NodeId, Requests } from 'assay/plugin';
import { JOINED_FILE, joinedText } from '../../consensus/joined.js';

/**
 * The request timeout. A leader that cannot commit the change steps down within this time, but adding a new member may
 * take longer.
 */
const TIMEOUT_MS = 5000;

const DONE = { remove: 'removed', add: 'added', promote: 'promoted' } as const;

/** Asks a hosted leader to change the membership. */
export async function hostedMembership(
  requests: Requests,
  leader: NodeId,
  { change, node, staysJoint }: MembershipChange,
): Promise<MembershipReply> {
  const reply = await requests.request(leader, {
    method: 'POST',
    path: '/change-membership',
    body: { change, node, ...(staysJoint && { staysJoint }) },
    timeoutMs: TIMEOUT_MS,
  });
  if (reply.kind !== 'answered') return { confirmed: false, detail: `${leader}: ${reply.error}` };
  const { type, value, error } = Object(reply.body) as Record<string, unknown>;
  if (type !== 'ok') {
    const reason = typeof error === 'string' ? error : `status ${reply.status}`;
    return { confirmed: false, detail: `${leader} has not ${DONE[change]} ${node}: ${reason}` };
  }
  return {
    confirmed: true,
    detail: `${leader} ${staysJoint ? 'began to remove' : DONE[change]} ${node}`,
    files: { [`/assay/data/${JOINED_FILE}`]: joinedText(Number(value)) },
  };
}
