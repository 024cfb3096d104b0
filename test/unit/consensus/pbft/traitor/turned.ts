import type { PbftMessage, Request } from '../../../../../src/consensus/pbft/messages.js';
import { DEFAULT_PBFT_OPTIONS, type PbftOptions } from '../../../../../src/consensus/pbft/options.js';
import { TurnableReplica } from '../../../../../src/consensus/pbft/traitor/turnable-replica.js';
import type { ClientRequest, Effect, Input, Protocol } from '../../../../../src/core/contracts/protocol.js';
import type { NodeId } from '../../../../../src/core/kernel/ids.js';
import { Random } from '../../../../../src/core/kernel/random.js';
import type { Behaviour } from '../../../../../src/core/ports/traitors.js';
import { type Cast, NODES } from '../cast.js';
import { TestKeyring } from '../keys.js';

export type PbftEffect = Effect<PbftMessage>;

/** A correct replica that sends what the test prescribes, and records its inputs. */
export class Scripted implements Protocol<PbftMessage> {
  readonly heard: Input<PbftMessage>[] = [];
  next: readonly PbftEffect[] = [];
  view = 0;

  start(): PbftEffect[] {
    return this.take();
  }

  step(input: Input<PbftMessage>): PbftEffect[] {
    this.heard.push(input);
    return this.take();
  }

  status() {
    return { up: true, term: this.view, metrics: {} };
  }

  private take(): PbftEffect[] {
    const said = [...this.next];
    this.next = [];
    return said;
  }
}

/** The replica n1, which contains a scripted correct replica. With a behaviour, it is a traitor. */
export class Turned {
  readonly correct = new Scripted();
  readonly twin = new Scripted();
  readonly edge: TurnableReplica;

  constructor(
    readonly cast: Cast,
    behaviour?: Behaviour,
    against: readonly NodeId[] = ['n2'],
    seed = 1,
    options: Partial<PbftOptions> = {},
  ) {
    this.edge = new TurnableReplica(this.correct, {
      id: 'n1',
      nodes: NODES,
      keys: new TestKeyring('n1'),
      options: { ...DEFAULT_PBFT_OPTIONS, authentication: cast.mode, ...options },
      random: new Random(seed),
      createTwin: () => this.twin,
    });
    if (behaviour) this.edge.turn({ behaviour, against }, 0);
  }

  get misdeeds(): number {
    return this.edge.status().misdeeds ?? 0;
  }

  /** The traitor's effects when the correct replica inside it returns these effects. */
  says(...effects: PbftEffect[]): PbftEffect[] {
    this.correct.next = effects;
    return this.edge.step({ kind: 'timer', timer: 'of the correct replica' }, 0);
  }

  /** The traitor's effects when the correct replica inside it sends this message to all others. */
  broadcasts(message: PbftMessage): PbftEffect[] {
    return this.says(...NODES.slice(1).map((to): PbftEffect => ({ kind: 'send', to, message })));
  }

  hears(from: NodeId, message: PbftMessage): PbftEffect[] {
    return this.edge.step({ kind: 'receive', from, message }, 0);
  }

  asked(id: number, request: Request): PbftEffect[] {
    return this.edge.step({ kind: 'request', id, request: clientRequest(request) }, 0);
  }
}

export function clientRequest({ client, timestamp, operation, readOnly, auth }: Request): ClientRequest {
  return {
    operation,
    session: { client, serial: timestamp },
    extra: { kind: 'request', readOnly, auth },
  };
}

/** The messages to `node`, including those that wait for the disk. */
export function sentTo(node: NodeId, effects: readonly PbftEffect[]): PbftMessage[] {
  return effects.flatMap((effect) => {
    if (effect.kind === 'persist') return sentTo(node, effect.then);
    return effect.kind === 'send' && effect.to === node ? [effect.message] : [];
  });
}

export function sends(effects: readonly PbftEffect[]): Extract<PbftEffect, { kind: 'send' }>[] {
  return effects.flatMap((effect) => {
    if (effect.kind === 'persist') return sends(effect.then);
    return effect.kind === 'send' ? [effect] : [];
  });
}
