import { messageOf, type NodeId, type ProbeResult, type Requests } from 'assay/plugin';
import { MAX_REPLICAS, STREAM_NAME } from './bucket.js';
import { callOnce, NatsError } from './connection.js';
import { readGroups } from './monitoring.js';
import { nodeNamed } from './names.js';

/** The answer of a release that does not let the caller choose the successor. */
const BAD_REQUEST = 10003;

/** Asks the bucket's leader to step down. If it cannot be told for whom, Assay asks again until the target leads. */
export async function stepDown(requests: Requests, leader: NodeId, target: NodeId): Promise<ProbeResult> {
  if (leader === target) return { confirmed: true, detail: `${target} leads` };
  const { replicas = [] } = (await readGroups(requests, leader))?.bucket ?? {};
  const preferred = replicas.find(({ name }) => nodeNamed(name) === target)?.name;
  const ask = (body: string | object): Promise<unknown> =>
    callOnce(requests, leader, { api: `STREAM.LEADER.STEPDOWN.${STREAM_NAME}`, body }).catch((error: unknown) => error);
  if (preferred === undefined) {
    // A full bucket gives the target no replica, however long Assay waits.
    const accepted =
      1 + replicas.length >= MAX_REPLICAS && replicas.every(({ name }) => nodeNamed(name)) && !(await ask(''));
    const detail = `${leader} knows no replica on ${target}`;
    return accepted
      ? { confirmed: false, accepted, detail: `${detail}, and chose another successor` }
      : { confirmed: false, detail };
  }
  const error = await ask({ placement: { preferred } });
  if (!error) return { confirmed: true, detail: `${leader} made way for ${target}` };
  const failure = error instanceof NatsError && error.code === BAD_REQUEST ? await ask('') : error;
  return {
    confirmed: false,
    detail: `${leader}, asked to step down: ${messageOf(failure ?? 'it chose its successor')}`,
  };
}
