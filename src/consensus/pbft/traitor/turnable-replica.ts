import type {
  ClientRequest,
  DurableRecord,
  Effect,
  Input,
  Protocol,
  ProtocolStatus,
} from '../../../core/contracts/protocol.js';
import type { StateDigests } from '../../../core/history/state-digests.js';
import type { Micros } from '../../../core/kernel/units.js';
import type { Behaviour, TraitorPlan } from '../../../core/ports/traitors.js';
import type { PbftMessage } from '../messages.js';
import { wellFormed } from '../well-formed.js';
import { hooksOf } from './behaviours.js';
import { BoundedMap } from './bounded-map.js';
import type { BehaviourHooks, Effects } from './hooks.js';
import { type TraitorContext, TraitorTools, traitorTimerName } from './tools.js';

/** Maximum number of unanswered requests that a traitor remembers. For older ones, the `reply` hook gets no request. */
const MAX_ASKED = 1000;

interface ActiveBehaviour {
  readonly behaviour: Behaviour;
  readonly tools: TraitorTools;
  readonly hooks: BehaviourHooks;
}

/**
 * A replica that can be turned into a traitor. While it is honest, all inputs and effects pass unchanged. While it is a
 * traitor, the hooks of its behaviour change them. The replica inside stays honest, so the traitor always knows what an
 * honest replica knows. It has no other replica's keys, so it can sign for nobody else.
 */
export class TurnableReplica implements Protocol<PbftMessage> {
  private active: ActiveBehaviour | undefined;
  /** Number of misdeeds before the current behaviour. Undefined if this process has never been a traitor. */
  private earlierMisdeeds: number | undefined;
  /** Unanswered requests, by the id that the host gave them. */
  private readonly asked = new BoundedMap<number, ClientRequest>(MAX_ASKED);
  private turns = 0;

  constructor(
    private readonly honest: Protocol<PbftMessage>,
    private readonly context: TraitorContext,
  ) {}

  start(recovered: readonly DurableRecord[], nowUs: Micros): Effect<PbftMessage>[] {
    return this.honest.start(recovered, nowUs);
  }

  step(input: Input<PbftMessage>, nowUs: Micros): Effect<PbftMessage>[] {
    if (input.kind === 'timer') {
      const name = traitorTimerName(input.timer);
      if (name !== undefined) return traced(this.active?.hooks.timer?.(name, nowUs) ?? []);
    }
    if (this.active === undefined) return this.honest.step(input, nowUs);
    return this.stepAsTraitor(this.active, input, nowUs);
  }

  stateDigest(): StateDigests | undefined {
    return this.honest.stateDigest?.();
  }

  status(): ProtocolStatus {
    const status = this.honest.status();
    if (this.earlierMisdeeds === undefined) return status;
    const misdeeds = this.earlierMisdeeds + (this.active?.tools.misdeeds ?? 0);
    return { ...status, ...(this.active && { behaviour: this.active.behaviour }), misdeeds };
  }

  turn(plan: TraitorPlan | undefined, nowUs: Micros): Effect<PbftMessage>[] {
    const left = this.active?.hooks.end?.(nowUs) ?? [];
    this.earlierMisdeeds = (this.earlierMisdeeds ?? 0) + (this.active?.tools.misdeeds ?? 0);
    this.active = plan && this.activate(plan);
    this.asked.clear();
    const begun = this.active?.hooks.begin?.(nowUs) ?? [];
    const behaviour = plan?.behaviour ?? null;
    return [{ kind: 'trace', step: { name: 'Turn', behaviour } }, ...traced(left), ...traced(begun)];
  }

  private activate({ behaviour, against }: TraitorPlan): ActiveBehaviour {
    const random = this.context.random.fork(behaviour).fork(String(this.turns++));
    const tools = new TraitorTools(this.context, against, random, () => this.honest.status().term ?? 0);
    return { behaviour, tools, hooks: hooksOf(behaviour, tools) };
  }

  private stepAsTraitor(
    { hooks, tools }: ActiveBehaviour,
    input: Input<PbftMessage>,
    nowUs: Micros,
  ): Effect<PbftMessage>[] {
    // Pass a malformed message, which another traitor may send, straight to the honest replica. It rejects the message,
    // and the hooks need not handle such input.
    if (input.kind === 'receive' && wellFormed(input.message, tools.limits) === undefined) {
      return this.applyHooks(hooks, this.honest.step(input, nowUs));
    }
    if (input.kind === 'request') this.asked.set(input.id, input.request);
    const changed = hooks.filterInput ? hooks.filterInput(input) : input;
    const effects = changed === null ? [] : this.applyHooks(hooks, this.honest.step(changed, nowUs));
    const added = hooks.afterInput?.(input, nowUs);
    return added === undefined || added.length === 0 ? effects : [...effects, ...traced(added)];
  }

  /** Applies the hooks to the effects of the honest replica, including those that wait until records are durable. */
  private applyHooks(hooks: BehaviourHooks, effects: Effects): Effect<PbftMessage>[] {
    const changed: Effect<PbftMessage>[] = [];
    for (const effect of effects) {
      switch (effect.kind) {
        case 'send':
          changed.push(...traced(hooks.send ? hooks.send(effect.to, effect.message) : [effect]));
          break;
        case 'reply': {
          const asked = this.asked.get(effect.id);
          this.asked.delete(effect.id);
          changed.push(...(hooks.reply ? hooks.reply(effect.id, effect.response, asked) : [effect]));
          break;
        }
        case 'persist':
          changed.push({ ...effect, then: this.applyHooks(hooks, effect.then) });
          break;
        case 'trace':
          // Drop the honest replica's Send steps: `traced` adds one for each message that is really sent.
          if (effect.step.name !== 'Send') changed.push(effect);
          break;
        default:
          changed.push(effect);
      }
    }
    return changed;
  }
}

/** Adds a Send step to the trace before every message. */
function traced(effects: Effects): Effect<PbftMessage>[] {
  return effects.flatMap((effect): Effect<PbftMessage>[] => {
    if (effect.kind !== 'send') return [effect];
    const { to, message } = effect;
    return [{ kind: 'trace', step: { name: 'Send', to, message } }, effect];
  });
}
