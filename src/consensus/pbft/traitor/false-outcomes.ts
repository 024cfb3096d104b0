import type { ClientRequest, ClientResponse } from '../../../core/contracts/protocol.js';
import type { Operation, Outcome } from '../../../core/history/events.js';
import type { Effects } from './hooks.js';
import type { TraitorTools } from './tools.js';

/**
 * A false outcome: the read found nothing, or the change was refused. It depends only on the operation, so that all
 * traitors give the same one without coordination.
 */
export function falseOutcome({ f }: Operation): Outcome {
  return f === 'read' ? { type: 'ok', value: null } : { type: 'fail', error: 'refused' };
}

/** Replies with a false outcome instead of the true one. Replies without a voucher, such as errors, stay unchanged. */
export function replyFalsely(
  tools: TraitorTools,
  id: number,
  response: ClientResponse,
  asked?: ClientRequest,
): Effects {
  if (response.type !== 'vouched' || asked?.session === undefined) return [{ kind: 'reply', id, response }];
  const { view } = response.voucher as { view: number };
  tools.misdeeds++;
  return [{ kind: 'reply', id, response: tools.vouch(asked, falseOutcome(asked.operation), view) }];
}
