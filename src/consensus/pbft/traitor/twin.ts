import type { Effect } from '../../../core/contracts/protocol.js';
import type { Micros } from '../../../core/kernel/units.js';
import type { PbftMessage } from '../messages.js';
import type { BehaviourHooks, Effects } from './hooks.js';
import type { TraitorTools } from './tools.js';

const PREFIX = 'twin-';

/**
 * Runs a second honest replica with the same name and keys (Bano et al., "Twins: BFT systems made robust"). The two are
 * unaware of each other. The nodes in `against` communicate with the twin, the other nodes with the original, and
 * clients with both. The twin keeps its records in memory only.
 */
export function twin(tools: TraitorTools): BehaviourHooks {
  const second = tools.context.createTwin();
  const timers = new Set<string>();

  /** Carries out the effects of the twin. Its records count as durable at once. */
  function carryOut(effects: Effects, nowUs: Micros): Effect<PbftMessage>[] {
    return effects.flatMap((effect) => done(effect, nowUs));
  }

  function done(effect: Effect<PbftMessage>, nowUs: Micros): Effect<PbftMessage>[] {
    switch (effect.kind) {
      case 'send':
        return tools.isAgainst(effect.to) ? [tools.sendFalse(effect.to, effect.message)] : [];
      case 'persist': {
        const { token } = effect;
        const then = carryOut(effect.then, nowUs);
        if (token === undefined) return then;
        return [...then, ...carryOut(second.step({ kind: 'persisted', token }, nowUs), nowUs)];
      }
      case 'set-timer':
        timers.add(effect.timer);
        return [tools.timer(PREFIX + effect.timer, effect.afterUs)];
      case 'clear-timer':
        timers.delete(effect.timer);
        return [tools.clearTimer(PREFIX + effect.timer)];
      case 'reply':
        return [effect];
      case 'trace':
        return [];
    }
  }

  return {
    begin: (nowUs) => carryOut(second.start([], nowUs), nowUs),
    end: () => [...timers].map((timer) => tools.clearTimer(PREFIX + timer)),
    send: (to, message) => (tools.isAgainst(to) ? [] : [{ kind: 'send', to, message }]),
    filterInput: (input) => (input.kind === 'receive' && tools.isAgainst(input.from) ? null : input),
    afterInput(input, nowUs) {
      const isItsOwn = input.kind === 'request' || (input.kind === 'receive' && tools.isAgainst(input.from));
      return isItsOwn ? carryOut(second.step(input, nowUs), nowUs) : [];
    },
    timer(name, nowUs) {
      const timer = name.slice(PREFIX.length);
      timers.delete(timer);
      return carryOut(second.step({ kind: 'timer', timer }, nowUs), nowUs);
    },
  };
}
