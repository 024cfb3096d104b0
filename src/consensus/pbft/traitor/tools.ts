import type { ClientRequest, ClientResponse, Effect, Protocol } from '../../../core/contracts/protocol.js';
import type { Outcome } from '../../../core/history/events.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import type { Random } from '../../../core/kernel/random.js';
import type { Micros } from '../../../core/kernel/units.js';
import type { Keyring } from '../../../core/ports/keys.js';
import { Authenticator, replyText, type Statement, type Unsigned } from '../authentication.js';
import { clientExtra } from '../batches.js';
import type { Digest, PbftMessage, Request, Voucher } from '../messages.js';
import type { PbftOptions } from '../options.js';
import { primaryOf } from '../quorums.js';
import { type Limits, wellFormed } from '../well-formed.js';
import type { Effects } from './hooks.js';

/** What a traitor needs to know about its replica and cluster. */
export interface TraitorContext {
  readonly id: NodeId;
  readonly nodes: readonly NodeId[];
  readonly keys: Keyring;
  readonly options: PbftOptions;
  readonly random: Random;
  /** Creates a second honest replica with the same name and keys, not started yet. */
  readonly createTwin: () => Protocol<PbftMessage>;
}

/** Prefix of the traitor's own timers. The honest replica inside does not get them. */
const OWN_TIMERS = 'traitor-';

/** Helpers that all behaviours share. They hold only the traitor's own keys, and count its misdeeds. */
export class TraitorTools {
  /** Number of actions and omissions that no honest replica would commit. */
  misdeeds = 0;
  readonly id: NodeId;
  readonly peers: readonly NodeId[];
  readonly keys: Keyring;
  readonly options: PbftOptions;
  readonly authenticator: Authenticator;
  /** Limits that a message must keep to be well-formed. */
  readonly limits: Limits;
  private readonly against: ReadonlySet<NodeId>;

  constructor(
    readonly context: TraitorContext,
    against: readonly NodeId[],
    readonly random: Random,
    /** The current view of the honest replica inside. */
    readonly view: () => number,
  ) {
    this.id = context.id;
    this.keys = context.keys;
    this.options = context.options;
    this.peers = context.nodes.filter((node) => node !== context.id);
    this.authenticator = new Authenticator(context.keys, context.nodes, context.options.authentication);
    const { logWindow, batchRequests } = context.options;
    this.limits = { nodes: new Set(context.nodes), logWindow, batchRequests };
    this.against = new Set(against);
  }

  /** Whether `node` is one of those that the traitor acts against. */
  isAgainst(node: NodeId): boolean {
    return this.against.has(node);
  }

  /** The first view after `current` in which this replica is the primary. */
  nextOwnView(current = this.view()): number {
    const { nodes } = this.context;
    const steps = nodes.findIndex((_, step) => primaryOf((current % nodes.length) + 1 + step, nodes) === this.id);
    return current + 1 + steps;
  }

  /** Sends a false message, and counts it as a misdeed. */
  sendFalse(to: NodeId, message: PbftMessage): Effect<PbftMessage> {
    this.misdeeds++;
    return { kind: 'send', to, message };
  }

  /** Sends nothing, and counts that as a misdeed. */
  withhold(): Effects {
    this.misdeeds++;
    return [];
  }

  /** Returns the message with `changes`, authenticated by this replica. */
  alter<S extends Statement>(statement: S, changes: Partial<Unsigned<S>>): S {
    return this.authenticator.authenticate<S>({ ...statement, ...changes } as unknown as Unsigned<S>);
  }

  /** A digest that no batch or state has. Equal texts give equal digests. */
  falseDigest(like: string): Digest {
    return this.keys.digest(`nobody proposed this\n${like}`);
  }

  /** A reply to a client with any outcome, authenticated by this replica. */
  vouch(asked: ClientRequest, outcome: Outcome, view: number): ClientResponse {
    const { client, serial: timestamp } = asked.session ?? { client: '', serial: 0 };
    const mac = this.keys.mac(client, replyText({ client, timestamp }, view, JSON.stringify(outcome)));
    const voucher: Voucher = { replica: this.id, view, mac };
    return { type: 'vouched', outcome, voucher };
  }

  /** Sets a timer. When it fires, the hook `timer` gets the same name. */
  timer(name: string, afterUs: Micros): Effect<PbftMessage> {
    return { kind: 'set-timer', timer: OWN_TIMERS + name, afterUs };
  }

  clearTimer(name: string): Effect<PbftMessage> {
    return { kind: 'clear-timer', timer: OWN_TIMERS + name };
  }
}

/** Name of one of the traitor's own timers. Undefined if the timer is the honest replica's. */
export function traitorTimerName(timer: string): string | undefined {
  return timer.startsWith(OWN_TIMERS) ? timer.slice(OWN_TIMERS.length) : undefined;
}

/** The PBFT request in a client's request. Undefined if it has none, or if it is malformed. */
export function requestOf({ operation, session, extra: unparsed }: ClientRequest, limits: Limits): Request | undefined {
  const extra = clientExtra(unparsed);
  if (session === undefined || extra?.kind !== 'request') return undefined;
  const { readOnly, auth } = extra;
  const { client, serial: timestamp } = session;
  const request: Request = { type: 'Request', client, timestamp, operation, readOnly, auth };
  return wellFormed(request, limits) === undefined ? undefined : request;
}
