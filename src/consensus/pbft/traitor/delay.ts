import { usFromMs } from '../../../core/kernel/units.js';
import type { BehaviourHooks, Effects } from './hooks.js';
import type { TraitorTools } from './tools.js';

/**
 * Delay as a fraction of the view-change timeout. A primary that is a little faster than the timeout is not replaced.
 */
const SHARE = 0.8;

/**
 * Delays every message until just before the others would change the view. Each message has its own timer, which starts
 * when an honest replica would send it, that is, once its records are durable.
 */
export function delay(tools: TraitorTools): BehaviourHooks {
  const afterUs = Math.round(usFromMs(tools.options.viewChangeTimeoutMs) * SHARE);
  const held = new Map<string, Effects>();
  /** Names of timers that have fired. They are reused, because hosts remember every name. */
  const free: string[] = [];

  function hold(effects: Effects): Effects {
    const name = free.pop() ?? `delay-${held.size + free.length}`;
    held.set(name, effects);
    tools.misdeeds++;
    return [tools.timer(name, afterUs)];
  }

  return {
    send: (to, message) => hold([{ kind: 'send', to, message }]),
    reply: (id, response) => hold([{ kind: 'reply', id, response }]),
    timer(name) {
      const effects = held.get(name) ?? [];
      if (held.delete(name)) free.push(name);
      return effects;
    },
    end() {
      const timers = [...held.keys()].map((name) => tools.clearTimer(name));
      const effects = [...held.values()].flat();
      held.clear();
      return [...timers, ...effects];
    },
  };
}
