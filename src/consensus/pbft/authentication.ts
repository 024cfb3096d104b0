import type { Outcome } from '../../core/history/events.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { withFields } from '../../core/kernel/with-fields.js';
import type { Keyring, Principal } from '../../core/ports/keys.js';
import type { Authentication, Digest, PbftMessage, PrePrepare, Proposal, Request } from './messages.js';
import type { AuthenticationMode } from './options.js';

/** A message that names its author in `replica`, and is authenticated by that replica. */
export type Statement = Exclude<Extract<PbftMessage, { readonly replica: NodeId }>, Proposal> | PrePrepare;
/** A message without its authentication. */
export type Unsigned<S extends { readonly auth: Authentication }> = S extends unknown ? Omit<S, 'auth'> : never;

/** Digest of the null request, which does nothing (§4.4). No text has this digest. */
export const NULL_DIGEST: Digest = 'null';

/** The text that a client authenticates. */
export function requestText({ client, timestamp, operation, readOnly }: Unsigned<Request>): string {
  const { f, key, value } = operation;
  return `Request\n${client}\n${timestamp}\n${readOnly ? 'read-only' : 'ordered'}\n${JSON.stringify([f, key, value])}`;
}

/** The text that a replica authenticates when it replies: the request and its result. */
export function replyText(request: { client: string; timestamp: number }, view: number, result: string): string {
  return `Reply\n${request.client}\n${request.timestamp}\n${view}\n${result}`;
}

/** The text that is hashed to get a batch's digest, on which the replicas vote. */
export function batchText(requests: readonly Digest[]): string {
  return `Batch\n${requests.join('\n')}`;
}

/**
 * The text that a replica authenticates. It has the type and every field, so no message can be mistaken for another.
 */
export function statementText(message: Unsigned<Statement>): string {
  switch (message.type) {
    case 'PrePrepare':
    case 'Prepare':
    case 'Commit': {
      const { type, view, sequence, digest, replica } = message;
      return `${type}\n${view}\n${sequence}\n${digest}\n${replica}`;
    }
    case 'Checkpoint':
    case 'Decided':
      return `${message.type}\n${message.sequence}\n${message.digest}\n${message.replica}`;
    case 'ViewChange': {
      const { view, stable, proof, prepared, prePrepared, replica } = message;
      return `ViewChange\n${JSON.stringify([view, stable, proof, prepared, prePrepared, replica])}`;
    }
    case 'NewView': {
      const { view, viewChanges, prePrepares, replica } = message;
      return `NewView\n${JSON.stringify([view, viewChanges, prePrepares, replica])}`;
    }
    case 'Status': {
      const { view, active, stable, executed, missing, replica } = message;
      return `Status\n${view}\n${active}\n${stable}\n${executed}\n${missing.join(' ')}\n${replica}`;
    }
    case 'FetchBatch':
      return `FetchBatch\n${message.digest}\n${message.replica}`;
    case 'FetchState':
      return `FetchState\n${message.sequence}\n${message.offset}\n${message.replica}`;
  }
}

/** How each message type is authenticated. `mode` means that the option `authentication` decides. */
const KINDS: Readonly<Record<Statement['type'], 'mode' | 'signature' | 'macs'>> = {
  PrePrepare: 'mode',
  Prepare: 'mode',
  // MACs suffice: no certificate contains a COMMIT, so it only has to convince its receiver.
  Commit: 'macs',
  Checkpoint: 'signature',
  ViewChange: 'signature',
  NewView: 'signature',
  Status: 'macs',
  // MACs suffice: like a COMMIT, a DECIDED only has to convince its receiver.
  Decided: 'macs',
  FetchBatch: 'macs',
  FetchState: 'macs',
};

/** Authenticates this replica's messages, and verifies those of others. */
export class Authenticator {
  private readonly peers: readonly NodeId[];

  constructor(
    private readonly keys: Keyring,
    nodes: readonly NodeId[],
    private readonly mode: AuthenticationMode,
  ) {
    this.peers = nodes.filter((node) => node !== keys.owner);
  }

  /** Adds a signature or a MAC for each peer, as the type of the message requires. */
  authenticate<S extends Statement>(unsigned: Unsigned<S>): S {
    const statement = unsigned as Unsigned<Statement>;
    const text = statementText(statement);
    const auth = this.needsSignature(statement.type) ? { signature: this.keys.sign(text) } : { macs: this.macs(text) };
    return withFields(unsigned, { auth }) as unknown as S;
  }

  /** Adds a signature in either mode, for messages that become part of a certificate. */
  sign<S extends Statement>(unsigned: Unsigned<S>): S {
    const signature = this.keys.sign(statementText(unsigned as Unsigned<Statement>));
    return withFields(unsigned, { auth: { signature } }) as unknown as S;
  }

  /** Whether `message.replica` made the message. A signature is accepted where a MAC would do. */
  isAuthentic(message: Statement): boolean {
    if ('signature' in message.auth) return this.isSigned(message);
    return !this.needsSignature(message.type) && this.hasMac(message.replica, statementText(message), message.auth);
  }

  /** Whether `message.replica` signed the message, so that third parties can verify it. */
  isSigned(message: Statement): boolean {
    const { auth, replica } = message;
    return 'signature' in auth && this.keys.verify(replica, statementText(message), auth.signature);
  }

  /**
   * Whether the request comes from the client that it names, as far as this replica can verify. Requests in the name of
   * a replica are rejected, because replicas are not clients.
   */
  isAuthenticRequest(request: Request): boolean {
    const { auth, client } = request;
    if (client === this.keys.owner || this.peers.includes(client)) return false;
    if ('signature' in auth) return this.keys.verify(client, requestText(request), auth.signature);
    return this.mode === 'macs' && this.hasMac(client, requestText(request), auth);
  }

  /** MAC for the client: it proves that this replica replied with this outcome. */
  replyMac(
    request: { readonly client: Principal; readonly timestamp: number },
    view: number,
    outcome: Outcome,
  ): string {
    return this.keys.mac(request.client, replyText(request, view, JSON.stringify(outcome)));
  }

  private needsSignature(type: Statement['type']): boolean {
    const kind = KINDS[type];
    return kind === 'signature' || (kind === 'mode' && this.mode === 'signatures');
  }

  private macs(text: string): Record<NodeId, string> {
    const macs: Record<NodeId, string> = {};
    for (const peer of this.peers) macs[peer] = this.keys.mac(peer, text);
    return macs;
  }

  private hasMac(author: string, text: string, { macs }: { readonly macs: Readonly<Record<NodeId, string>> }): boolean {
    const own = Object.hasOwn(macs, this.keys.owner) ? macs[this.keys.owner] : undefined;
    return own !== undefined && this.keys.verifyMac(author, text, own);
  }
}

/** Builds a client's request, authenticated so that every replica can verify it. */
export function authenticRequest(
  keys: Keyring,
  nodes: readonly NodeId[],
  mode: AuthenticationMode,
  unsigned: Unsigned<Request>,
): Request {
  const text = requestText(unsigned);
  if (mode === 'signatures') return withFields(unsigned, { auth: { signature: keys.sign(text) } });
  return withFields(unsigned, {
    auth: { macs: Object.fromEntries(nodes.map((node) => [node, keys.mac(node, text)])) },
  });
}
