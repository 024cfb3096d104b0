import { type Administration, type NodeId, type Requests, z } from 'assay/plugin';
import { JOINED_FILE, MEMBERS_FILE } from './server.js';

const TIMEOUT_MS = 5000;

const changeSchema = z.object({ error: z.string().nullable(), members: z.array(z.string()), commitIndex: z.number() });
const delaySchema = z.object({ delayed: z.number() });

export const administration: Administration<unknown> = {
  changeStages: [],
  // The library has no learners, so `promote` only waits until the addition is committed.
  async changeMembership(requests, leader, { change, node }) {
    const refusal = (why: string) => ({ confirmed: false, detail: `${leader} did not ${change} ${node}: ${why}` });
    const reply = await post(requests, leader, '/members', { change, node });
    if (reply.kind !== 'answered') return refusal(reply.error);
    if (reply.status !== 200) return refusal(`error ${reply.body}`);
    const { error, members, commitIndex } = changeSchema.parse(reply.body);
    if (error !== null) return refusal(error);
    const files = { [MEMBERS_FILE]: members.join(' '), [JOINED_FILE]: String(commitIndex) };
    return { confirmed: true, detail: `${leader} did ${change} ${node}`, files };
  },
  // A server accepts connections only from the members that it knows, so it must start with the current list.
  returnsEmpty: true,
  async slowApply(requests, node, delayMs) {
    const reply = await post(requests, node, '/slow-apply', { ms: delayMs });
    if (reply.kind !== 'answered') return { confirmed: false, detail: `it did not take the request: ${reply.error}` };
    return { confirmed: true, detail: `each call is delayed by ${delayMs} ms`, ...delaySchema.parse(reply.body) };
  },
};

function post(requests: Requests, node: NodeId, path: string, body: object) {
  return requests.request(node, { method: 'POST', path, body, timeoutMs: TIMEOUT_MS });
}
