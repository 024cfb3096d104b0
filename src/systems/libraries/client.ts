import type { Answer, Client, ClientContext, NodeId } from 'assay/plugin';
import type { Order } from '../maelstrom/exchange.js';

export const OFFERS = ['read', 'write', 'cas', 'append'];

/** Errors after which the request is in no log. */
const REFUSED = /^temporarily-unavailable|is not running$/;

/** Stays with a node until that refuses, and then tries the others. It never repeats a request that may have had an effect. */
export function libraryClient({ id, nodes, requests, clock, timeoutMs }: ClientContext<unknown>): Client {
  let place = Number(id.slice(1));
  return {
    async invoke(operation) {
      const body: Order = { client: id, operation };
      const startUs = clock.nowUs();
      for (let tries = 1; ; tries++) {
        const node = operation.node ?? (nodes[place % nodes.length] as NodeId);
        const leftMs = timeoutMs - (clock.nowUs() - startUs) / 1000;
        const reply = await requests.request(node, { method: 'POST', path: '/', body, timeoutMs: leftMs });
        if (reply.kind !== 'answered') return { type: 'info', error: reply.error, node };
        const answer = reply.body as Answer;
        if (answer.type !== 'fail' || !REFUSED.test(answer.error ?? '') || operation.node !== undefined) return answer;
        place++;
        if (tries === nodes.length || clock.nowUs() - startUs >= 500 * timeoutMs) return answer;
      }
    },
  };
}
