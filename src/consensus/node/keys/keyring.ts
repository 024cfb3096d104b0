import { invariant } from '../../../core/kernel/errors.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import { getOrAdd } from '../../../core/kernel/maps.js';
import type { Keyring, Principal } from '../../../core/ports/keys.js';
import { BoundedMap, KeyCache } from './cache.js';
import { type KeyPair, keyPairOf } from './ed25519.js';
import { MacKey } from './mac-key.js';
import { sha256 } from './sha256.js';
import { realSignatures, type Signatures } from './signatures.js';

/** One node's share of a run's keys, as JSON. Each key is 32 bytes in base64url. */
export interface NodeKeys {
  /** The seed of the node's private signing key (RFC 8032 §5.1.5). */
  readonly signingSeed: string;
  /** The public keys of all nodes. */
  readonly publicKeys: Readonly<Record<NodeId, string>>;
  /** The secrets that the node shares with each other node. */
  readonly peerSecrets: Readonly<Record<NodeId, string>>;
  /** The secret from which the node derives the secrets that it shares with clients; see {@link clientSecretOf}. */
  readonly clientSecret: string;
}

/** The secret that a node shares with a client. The node derives it; the client receives it. */
export function clientSecretOf(clientSecret: string, client: Principal): string {
  return sha256(`client\n${clientSecret}\n${client}`);
}

/**
 * A client's name. It contains the public key, so that everybody who knows the name can verify the client's signatures.
 */
export function clientName(label: string, publicKey: string): Principal {
  return `${label}.${publicKey}`;
}

/** The keyring of a node. Keyrings in one process that sign in the same way may share a cache. */
export function nodeKeyring(
  owner: NodeId,
  keys: NodeKeys,
  cache = new KeyCache(),
  signatures = realSignatures(),
): Keyring {
  const secrets = new Map(Object.entries(keys.peerSecrets));
  const publicKeys = new Map(Object.entries(keys.publicKeys));
  const secretWith = (other: Principal) => secrets.get(other) ?? clientSecretOf(keys.clientSecret, other);
  return new OwnKeyring({ owner, pair: keyPairOf(keys.signingSeed), publicKeys, secretWith }, cache, signatures);
}

/** The keyring of a client. `secrets` holds the secret that it shares with each node. */
export function clientKeyring(
  owner: Principal,
  pair: KeyPair,
  nodes: { readonly publicKeys: ReadonlyMap<NodeId, string>; readonly secrets: ReadonlyMap<NodeId, string> },
  cache: KeyCache,
  signatures: Signatures,
): Keyring {
  const secretWith = (other: Principal) => nodes.secrets.get(other);
  return new OwnKeyring({ owner, pair, publicKeys: nodes.publicKeys, secretWith }, cache, signatures);
}

interface OwnKeys {
  readonly owner: Principal;
  readonly pair: KeyPair;
  readonly publicKeys: ReadonlyMap<NodeId, string>;
  /** The secret shared with another principal; undefined if there is none. */
  readonly secretWith: (other: Principal) => string | undefined;
}

/**
 * The MAC keys shared with one other principal. Each direction has its own key, so that a message cannot be reflected
 * back to its sender.
 */
interface Channel {
  readonly outgoing: MacKey;
  readonly incoming: MacKey;
}

/** A keyring that uses SHA-256 and the MACs of {@link MacKey}, based on Node's crypto module. */
class OwnKeyring implements Keyring {
  readonly owner: Principal;
  private readonly channels = new BoundedMap<Channel>();

  constructor(
    private readonly own: OwnKeys,
    private readonly cache: KeyCache,
    private readonly signatures: Signatures,
  ) {
    this.owner = own.owner;
  }

  sign(text: string): string {
    const { pair } = this.own;
    const signature = this.signatures.sign(pair, text);
    this.cache.judge(pair.publicKey, text, signature, true);
    return signature;
  }

  verify(signer: Principal, text: string, signature: string): boolean {
    // Check the types at run time, because both values come from the network.
    if (typeof signer !== 'string' || typeof signature !== 'string') return false;
    const publicKey = this.own.publicKeys.get(signer) ?? signer.slice(signer.lastIndexOf('.') + 1);
    const known = this.cache.judgement(publicKey, text, signature);
    if (known !== undefined) return known;
    const isGenuine = this.signatures.verify(publicKey, text, signature);
    this.cache.judge(publicKey, text, signature, isGenuine);
    return isGenuine;
  }

  mac(reader: Principal, text: string): string {
    const channel = this.channelWith(reader);
    invariant(channel, () => `${this.owner} shares no secret with ${reader}`);
    return channel.outgoing.tag(this.digest(text));
  }

  verifyMac(author: Principal, text: string, mac: string): boolean {
    const channel = typeof author === 'string' ? this.channelWith(author) : undefined;
    return channel !== undefined && channel.incoming.tag(this.digest(text)) === mac;
  }

  digest(text: string): string {
    return this.cache.digest(text);
  }

  private channelWith(other: Principal): Channel | undefined {
    const known = this.channels.get(other);
    if (known !== undefined) return known;
    const secret = this.own.secretWith(other);
    if (secret === undefined) return undefined;
    const channel = { outgoing: this.macKey(secret, this.owner), incoming: this.macKey(secret, other) };
    this.channels.set(other, channel);
    return channel;
  }

  /** The key for messages from `author` to the other holder of the secret. */
  private macKey(secret: string, author: Principal): MacKey {
    const key = sha256(`mac\n${secret}\n${author}`);
    return getOrAdd(this.cache.macKeys, key, () => new MacKey(key));
  }
}
