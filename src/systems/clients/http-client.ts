import type { Client, ClientContext } from '../../core/contracts/system.js';
import type { Operation, Outcome } from '../../core/history/events.js';
import { messageOf } from '../../core/kernel/errors.js';
import { msFromUs } from '../../core/kernel/units.js';
import { type RequestOptions, withDefaults } from '../../core/ports/requests.js';
import { failoverClient, isRead } from './failover.js';
import { warnOfUnknownOptions } from './options.js';

/** How to talk to a server over HTTP. */
export interface HttpClientOptions {
  /**
   * The request for an operation. Default method: POST if there is a body, otherwise GET. `body` is sent as JSON, `rawBody` as
   * it is. `timeoutMs` can only shorten the wait.
   */
  request(operation: Operation): HttpRequest;
  /**
   * Interprets the response. `body` is parsed JSON, or text if the content type is not JSON. Return `elsewhere` if the
   * node definitely did not and will not execute the operation, for example because it is not the leader; the next node
   * is then tried. If this throws, the outcome is unknown.
   */
  outcome(status: number, body: unknown, operation: Operation): Outcome | 'elsewhere';
}

export type HttpRequest = RequestOptions;

/**
 * A client for servers that speak HTTP. It chooses nodes and classifies errors as {@link connectedClient} does, and
 * also works in the simulator.
 *
 * @example
 * client: (context) =>
 *   httpClient(context, {
 *     request: ({ f, key, value }) => ({ path: `/${f}`, body: { key, value } }),
 *     outcome(status, body) {
 *       if (status === 421) return 'elsewhere';
 *       return status === 200 ? outcomes.ok(answerSchema.parse(body).value) : outcomes.unknown(`status ${status}`);
 *     },
 *   }),
 */
export function httpClient(context: ClientContext<unknown>, options: HttpClientOptions): Client {
  warnOfUnknownOptions(context, 'httpClient', options, ['request', 'outcome']);
  const { requests, clock } = context;
  return failoverClient(context, async (node, operation, { repeatableUs, operationUs }) => {
    const request = options.request(operation);
    const untilUs = isRead(operation) ? repeatableUs : operationUs;
    const leftMs = Math.floor(msFromUs(untilUs - clock.nowUs()));
    const timeoutMs = Math.max(1, Math.min(leftMs, request.timeoutMs ?? leftMs));
    const reply = await requests.request(node, withDefaults({ ...request, timeoutMs }));
    if (reply.kind === 'refused') return { kind: 'unreachable', error: reply.error };
    if (reply.kind === 'lost') return { kind: 'unknown', error: reply.error };
    try {
      const outcome = options.outcome(reply.status, reply.body, operation);
      if (outcome === 'elsewhere')
        return { kind: 'elsewhere', error: `${node} did not execute it: ${showAnswer(reply)}` };
      return { kind: 'answered', outcome };
    } catch (error) {
      return { kind: 'unknown', error: `${messageOf(error)}, from ${showAnswer(reply)}` };
    }
  });
}

function showAnswer({ status, body }: { readonly status: number; readonly body: unknown }): string {
  return `status ${status}: ${(JSON.stringify(body) ?? 'no body').slice(0, 200)}`;
}
