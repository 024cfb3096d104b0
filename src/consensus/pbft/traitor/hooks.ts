import type { ClientRequest, ClientResponse, Effect, Input } from '../../../core/contracts/protocol.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import type { Micros } from '../../../core/kernel/units.js';
import type { PbftMessage } from '../messages.js';

export type Effects = readonly Effect<PbftMessage>[];

/**
 * How one behaviour changes the inputs and effects of the honest replica inside a traitor. Where a hook is absent, the
 * traitor acts like the honest replica. Hooks must not mutate messages, because simulated nodes share them: a false
 * message is a new object. New hooks are created each time the replica turns into a traitor.
 */
export interface BehaviourHooks {
  /** Effects when the replica turns into a traitor. */
  begin?(nowUs: Micros): Effects;
  /** Effects when it turns honest again. */
  end?(nowUs: Micros): Effects;
  /** The effects that replace the sending of `message`. */
  send?(to: NodeId, message: PbftMessage): Effects;
  /** The effects that replace a reply. `asked` is the request, if it arrived while the replica was a traitor. */
  reply?(id: number, response: ClientResponse, asked: ClientRequest | undefined): Effects;
  /** The input that the honest replica gets instead. Null if it gets none. */
  filterInput?(input: Input<PbftMessage>): Input<PbftMessage> | null;
  /** Additional effects of an input, after those of the honest replica. */
  afterInput?(input: Input<PbftMessage>, nowUs: Micros): Effects;
  /** Effects when a timer fires that {@link TraitorTools.timer} has set. */
  timer?(name: string, nowUs: Micros): Effects;
}
