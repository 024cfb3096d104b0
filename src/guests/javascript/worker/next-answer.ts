import { type Channel, TURN_OWNER } from '../../threads/channel.js';
import { pauseInDebugger, runInspectorCommand, SCOPES_GLOBAL, type ScopeEvaluator } from '../inspector-commands.js';
import type { SyscallReply } from './messages.js';

let isObeying = false;

/** Whether the inspector has paused the guest between two of its own steps. It can make no calls then. */
export const isPausedByInspector = (): boolean => isObeying;

/** Hands the channel to the simulator, and waits for its answer. Meanwhile it obeys orders for the inspector. */
export function nextAnswer(channel: Channel): SyscallReply {
  for (;;) {
    channel.handTo(TURN_OWNER.simulator);
    channel.waitWhile(TURN_OWNER.simulator);
    const answer = channel.takeAll()[0] as SyscallReply;
    if (!answer.ofInspector) return answer;
    isObeying = true;
    channel.add(runInspectorCommand(answer.ofInspector, pause) ?? '');
    isObeying = false;
  }
}

/** Pauses with a frame for each of the guest's files. That of the main module is on top, since it loads last. */
function pause(): void {
  const scopes: readonly ScopeEvaluator[] = Reflect.get(globalThis, SCOPES_GLOBAL) ?? [];
  const enter = (at: number): void => scopes[at]?.(at + 1 < scopes.length ? () => enter(at + 1) : undefined);
  if (scopes.length > 0) enter(0);
  else pauseInDebugger({});
}
