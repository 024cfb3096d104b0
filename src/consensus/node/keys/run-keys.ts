import type { NodeId } from '../../../core/kernel/ids.js';
import type { Random } from '../../../core/kernel/random.js';
import type { Identities, Keyring } from '../../../core/ports/keys.js';
import { KeyCache } from './cache.js';
import { keyPairOf } from './ed25519.js';
import { clientKeyring, clientName, clientSecretOf, type NodeKeys, nodeKeyring } from './keyring.js';
import { sha256 } from './sha256.js';
import { realSignatures, type Signatures, simulatedSignatures } from './signatures.js';

/**
 * All keys of one run, derived from its seed, so that the seed replays the run exactly. Nodes and clients know only
 * their own keys and so cannot impersonate each other. Anyone who knows the seed can derive all keys.
 */
export class RunKeys implements Identities {
  private readonly cache = new KeyCache();
  private readonly root: string;
  private readonly signatures: Signatures;
  private readonly publicKeys: ReadonlyMap<NodeId, string>;

  /**
   * @param signing use `simulated` only if this object creates all keyrings: other processes cannot verify such
   * signatures
   */
  constructor(
    random: Random,
    private readonly nodes: readonly NodeId[],
    signing: 'real' | 'simulated' = 'real',
  ) {
    this.root = Array.from({ length: 8 }, () => random.uint32().toString(16)).join('-');
    this.signatures = signing === 'real' ? realSignatures() : simulatedSignatures(this.derive('signatures'));
    this.publicKeys = new Map(nodes.map((node) => [node, keyPairOf(this.signingSeed(node)).publicKey]));
  }

  /** The keys that a node's process receives. */
  of(node: NodeId): NodeKeys {
    const peers = this.nodes.filter((peer) => peer !== node);
    return {
      signingSeed: this.signingSeed(node),
      publicKeys: Object.fromEntries(this.publicKeys),
      peerSecrets: Object.fromEntries(
        peers.map((peer) => [peer, this.derive(`between ${[node, peer].sort().join(' and ')}`)]),
      ),
      clientSecret: this.clientSecret(node),
    };
  }

  /** The keyring of a node in this process. All keyrings created here share a cache. */
  keyring(node: NodeId): Keyring {
    return nodeKeyring(node, this.of(node), this.cache, this.signatures);
  }

  create(label: string): Keyring {
    const pair = keyPairOf(this.derive(`client ${label}`));
    const name = clientName(label, pair.publicKey);
    const secrets = new Map(this.nodes.map((node) => [node, clientSecretOf(this.clientSecret(node), name)]));
    return clientKeyring(name, pair, { publicKeys: this.publicKeys, secrets }, this.cache, this.signatures);
  }

  private signingSeed(node: NodeId): string {
    return this.derive(`node ${node}`);
  }

  private clientSecret(node: NodeId): string {
    return this.derive(`clients of ${node}`);
  }

  private derive(purpose: string): string {
    return sha256(`${this.root}\n${purpose}`);
  }
}
