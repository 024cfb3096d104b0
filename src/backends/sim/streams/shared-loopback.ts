import type { Address } from '../../../core/ports/requests.js';
import { ANY_IPV4, isWildcard } from './wildcards.js';

export type IpProtocol = 'tcp' | 'udp';

interface Claim extends Address {
  readonly protocol: IpProtocol;
}

/**
 * Most projects' examples run all nodes on one machine, with a port each on 127.0.0.1. Here each node has its own
 * machine, so this class finds the one that such an address means.
 */
export class SharedLoopback {
  /** Like clients, they may mean any node's loopback. Nobody means theirs. */
  readonly companions = new Set<string>();
  /** The companions that mean only their own loopback, as in Docker. */
  readonly containers = new Set<string>();
  /** The addresses on which each host listens, or has listened. */
  private readonly claims = new Map<string, Claim[]>();
  /** The ports for clients on which hosts are going to listen. */
  private readonly expected = new Map<string, Claim>();
  /** The hosts that have sent a datagram to another's loopback, by the port that their kernel chose. */
  private readonly senders = new Map<number, string>();

  awaitReplies(host: string, port: number): void {
    this.senders.set(port, host);
  }

  expect(host: string, port: number): void {
    this.expected.set(host, { protocol: 'tcp', host: ANY_IPV4, port });
  }

  claim(host: string, protocol: IpProtocol, address: Address): void {
    const claim = { protocol, ...address };
    const own = this.claims.get(host) ?? [];
    if (own.some((each) => each.host === claim.host && overlap(each, claim))) return;
    this.claims.set(host, [...own, claim]);
    const expected = this.expected.get(host);
    if (expected && overlap(expected, claim)) this.expected.delete(host);
  }

  /**
   * The other host that `from` means by a loopback address: the only one that listens there. Nodes that all have the same
   * ports never mean each other, also while one has opened a port and the others have not yet. So `from` must have a
   * port that the other lacks, unless it is a client.
   */
  ownerOf(from: string, protocol: IpProtocol, address: Address, isClient: boolean): string | undefined {
    const { companions } = this;
    const wanted = { protocol, ...address };
    const has = (host: string, claim: Claim) => this.claimsOf(host).some((each) => overlap(each, claim));
    if (this.containers.has(from) || has(from, wanted)) return undefined;
    const [owner, another] = [...this.claims.keys()].filter((host) => !companions.has(host) && has(host, wanted));
    if (owner === undefined && protocol === 'udp') return this.senders.get(address.port);
    if (owner === undefined || another !== undefined) return undefined;
    if (isClient || companions.has(from)) return owner;
    return this.claimsOf(from).some((claim) => !has(owner, claim)) ? owner : undefined;
  }

  private claimsOf(host: string): readonly Claim[] {
    const [own = [], expected] = [this.claims.get(host), this.expected.get(host)];
    return expected ? [...own, expected] : own;
  }
}

function overlap(one: Claim, other: Claim): boolean {
  if (one.protocol !== other.protocol || one.port !== other.port) return false;
  return one.host === other.host || isWildcard(one.host) || isWildcard(other.host);
}
