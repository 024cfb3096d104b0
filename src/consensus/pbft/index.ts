import type { Protocol } from '../../core/contracts/protocol.js';
import type { Random } from '../../core/kernel/random.js';
import type { PbftMessage } from './messages.js';
import { Pbft, type PbftContext } from './pbft.js';
import { TurnableReplica } from './traitor/turnable-replica.js';

export { authenticRequest, replyText } from './authentication.js';
export type { Authentication, ClientExtra, PbftMessage, Voucher } from './messages.js';
export { AUTHENTICATIONS, DEFAULT_PBFT_OPTIONS, PBFT_READ_MODES, type PbftOptions } from './options.js';
export type { PbftContext } from './pbft.js';
export { quorumsOf } from './quorums.js';

/** One replica of a PBFT cluster with a key-value store. */
export function createPbft(context: PbftContext): Protocol<PbftMessage> {
  return new Pbft(context);
}

/**
 * A replica that can be turned into a traitor. Only the traitor's behaviour uses `random`.
 *
 * @param create makes the honest replica inside
 */
export function createReplica(
  context: PbftContext & { readonly random: Random },
  create: typeof createPbft = createPbft,
): Protocol<PbftMessage> {
  return new TurnableReplica(create(context), { ...context, createTwin: () => create(context) });
}
export { generationOf, generationToldBy, inGeneration } from '../kv/generations.js';
