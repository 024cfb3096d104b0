import { type Channel, SIDE } from '../../threads/channel.js';
import { obeyInspectorOrder, pauseInDebugger, SCOPES_GLOBAL, type Scope } from '../inspector-orders.js';
import type { Answer } from './messages.js';

let isObeying = false;

/** Whether the inspector has paused the guest between two of its own steps. It can make no calls then. */
export const isPausedByInspector = (): boolean => isObeying;

/** Hands the channel to the simulator, and waits for its answer. Meanwhile it obeys orders for the inspector. */
export function nextAnswer(channel: Channel): Answer {
  for (;;) {
    channel.handTo(SIDE.simulator);
    channel.waitWhile(SIDE.simulator);
    const answer = channel.takeAll()[0] as Answer;
    if (!answer.ofInspector) return answer;
    isObeying = true;
    channel.add(obeyInspectorOrder(answer.ofInspector, pause) ?? '');
    isObeying = false;
  }
}

/** Pauses with a frame for each of the guest's files. That of the main module is on top, since it loads last. */
function pause(): void {
  const scopes: readonly Scope[] = Reflect.get(globalThis, SCOPES_GLOBAL) ?? [];
  const enter = (at: number): void => scopes[at]?.(at + 1 < scopes.length ? () => enter(at + 1) : undefined);
  if (scopes.length > 0) enter(0);
  else pauseInDebugger({});
}
