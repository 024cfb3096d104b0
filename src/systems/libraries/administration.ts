import type { Administration, NodeId, Requests } from 'assay/plugin';
import type { RequestResult } from '../maelstrom/dialect.js';
import { ASK, type Question } from '../maelstrom/exchange.js';

const TIMEOUT_MS = 5000;

const DONE = { remove: 'removed', add: 'added', promote: 'promoted', demote: 'demoted' } as const;

export const administration: Administration<unknown> = {
  async transferLeadership(requests, leader, target) {
    const answer = await ask(requests, leader, { type: 'transfer_leadership', node_id: target });
    if (answer.type !== 'ok')
      return { confirmed: false, detail: `${leader} did not take the request: ${answer.error}` };
    const { text } = answer.fields;
    const detail = `${leader} was asked to make way for ${target}`;
    return text ? { confirmed: false, accepted: true, detail: `${detail}, but: ${text}` } : { confirmed: true, detail };
  },
  async changeMembership(requests, leader, { change: asked, node, wiped, staysJoint, staysLearner }) {
    const change = staysLearner ? 'demote' : asked;
    const how = { ...(wiped && { wiped }), ...(staysJoint && { stays_joint: true }) };
    const answer = await ask(requests, leader, { type: 'change_membership', change, node_id: node, ...how });
    if (answer.type !== 'ok')
      return { confirmed: false, detail: `${leader} did not ${change} ${node}: ${answer.error}` };
    const files = { '/assay/data/joined': answer.fields.id ?? '' };
    return { confirmed: true, detail: `${leader} ${staysJoint ? 'began to remove' : DONE[change]} ${node}`, files };
  },
  async runMaintenance(requests, node, action) {
    const answer = await ask(requests, node, { type: 'maintain', action });
    return answer.type === 'ok' ? { confirmed: true, detail: 'done' } : { confirmed: false, detail: `${answer.error}` };
  },
  async slowApply(requests, node, delayMs) {
    const answer = await ask(requests, node, { type: 'slow_apply', delay_ms: delayMs });
    return answer.type === 'ok'
      ? { confirmed: true, detail: `each call is delayed by ${delayMs} ms`, delayed: answer.fields.delayed }
      : { confirmed: false, detail: `it did not take the request: ${answer.error}` };
  },
  // A removed server rejoins with an empty disk. A server that has lost its disk needs a new id, and only a server with
  // an empty disk can be given one.
  returnsEmpty: true,
};

type Reply = RequestResult<{ readonly id?: string; readonly text?: string; readonly delayed?: number }>;

async function ask(requests: Requests, node: NodeId, body: Question): Promise<Reply> {
  const reply = await requests.request(node, { method: 'POST', path: ASK, body, timeoutMs: TIMEOUT_MS });
  return reply.kind === 'answered' ? (reply.body as Reply) : { type: 'info', error: reply.error };
}
