import { type Answer, type Client, type ClientContext, type NodeId, sleep, usFromMs } from 'assay/plugin';
import type { Order } from '../maelstrom/exchange.js';

export const OFFERED_OPERATIONS = ['read', 'write', 'cas', 'append'];

/** More than a page or one of Go's buffers. Larger values would be costly, because Assay parses and saves each message. */
export const MAX_VALUE_BYTES = 6000;

/** Errors which guarantee that the request was not appended to any log. */
const REFUSED = /^temporarily-unavailable|is not running$/;

/** The backoff after all nodes have refused. It doubles with each round. */
const FIRST_PAUSE_US = 100_000;

const OPERATIONS_AT_A_NODE = 3;

/**
 * Sticks to one node until it refuses, then tries the others for up to half of the operation's timeout. It never
 * retries a request that may have had an effect.
 */
export function libraryClient(context: ClientContext<unknown>): Client {
  return clientOf(context, Number.POSITIVE_INFINITY);
}

/**
 * Like {@link libraryClient}, but every second client also moves on after a few operations. Otherwise all would stay
 * with a deposed leader, and none could see that it has missed the writes of its successor.
 */
export function roamingClient(context: ClientContext<unknown>): Client {
  return clientOf(context, Number(context.id.slice(1)) % 2 === 0 ? OPERATIONS_AT_A_NODE : Number.POSITIVE_INFINITY);
}

function clientOf({ id, nodes, requests, clock, timeoutMs }: ClientContext<unknown>, movesAfter: number): Client {
  let index = Number(id.slice(1));
  let operations = 0;
  return {
    async invoke(operation) {
      if (++operations % movesAfter === 0) index++;
      const body: Order = { client: id, operation };
      const endUs = clock.nowUs() + usFromMs(timeoutMs);
      for (let tries = 1; ; tries++) {
        const node = operation.node ?? (nodes[index % nodes.length] as NodeId);
        const leftMs = (endUs - clock.nowUs()) / 1000;
        const reply = await requests.request(node, { method: 'POST', path: '/', body, timeoutMs: leftMs });
        if (reply.kind !== 'answered') return { type: 'info', error: reply.error, node };
        const answer = reply.body as Answer;
        if (answer.type !== 'fail' || !REFUSED.test(answer.error ?? '') || operation.node !== undefined) return answer;
        index++;
        const pauseUs = tries % nodes.length === 0 ? FIRST_PAUSE_US * 2 ** (tries / nodes.length - 1) : 0;
        if (endUs - clock.nowUs() - pauseUs < usFromMs(timeoutMs) / 2) return answer;
        if (pauseUs > 0) await sleep(clock, pauseUs);
      }
    },
  };
}
