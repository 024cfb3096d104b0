import { messageOf, type NodeId, type ProbeResult, type Requests } from 'assay/plugin';
import { callOnce, NatsConnection } from './connection.js';
import { OPERATOR_LOGIN } from './membership.js';

/** `reload` reads the configuration again, from 2.10 on. `meta-stepdown` moves the leadership of the meta group. */
export const MAINTENANCE_ACTIONS = ['reload', 'meta-stepdown'] as const;

const TIMEOUT_MS = 2000;

export async function runMaintenance(requests: Requests, node: NodeId, action: string): Promise<ProbeResult> {
  try {
    if (action === 'reload') await reload(requests, node);
    else await callOnce(requests, node, { api: 'META.LEADER.STEPDOWN', body: '', login: OPERATOR_LOGIN });
    return { confirmed: true, detail: 'done' };
  } catch (error) {
    return { confirmed: false, detail: messageOf(error) };
  }
}

async function reload(requests: Requests, node: NodeId): Promise<void> {
  const reply = await requests.request(node, { method: 'GET', path: '/varz', timeoutMs: TIMEOUT_MS });
  if (reply.kind !== 'answered') throw new Error(reply.error);
  const connection = await NatsConnection.open(requests, node, TIMEOUT_MS, OPERATOR_LOGIN);
  await connection.call(`$SYS.REQ.SERVER.${Object(reply.body).server_id}.RELOAD`, '').finally(() => connection.close());
}
