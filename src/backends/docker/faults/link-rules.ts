import type { NodeId } from '../../../core/kernel/ids.js';
import type { Fault, Link } from '../../../core/ports/faults.js';
import { ECHO_PORT, FIRST_RELAY_PORT, SIDECAR_UID } from '../containers/sidecar-contract.js';
import type { LinkDelay, RelayRoute } from './sidecars.js';

/** Link faults that iptables and the relay can inject. */
export type DockerLinkFault = Extract<Fault, { kind: 'cut' | 'loss' | 'delay' }>;

/** The combined effect of all faults in force on one direction of a link. */
export interface LinkState {
  readonly cut: boolean;
  /** Probability that a packet is lost, independent of other packets. */
  readonly loss: number;
  readonly delay: LinkDelay;
}

/** The rules and routes for one node's network namespace. */
export interface NodeLinks {
  /** Shell script that installs the rules; it must run as root in the namespace. */
  readonly script: string;
  readonly routes: readonly RelayRoute[];
}

/**
 * The link faults in force, and the rules that follow from them. Faults overlap: any cut cuts the link, losses
 * multiply, delays add up. A node's rules are always computed from all faults, so that an undo leaves no rule behind.
 */
export class LinkRules {
  private readonly inForce = new Map<symbol, DockerLinkFault>();
  private wasDelayed = false;

  add(fault: DockerLinkFault): symbol {
    const token = Symbol(fault.kind);
    this.inForce.set(token, fault);
    this.wasDelayed ||= fault.kind === 'delay';
    return token;
  }

  remove(token: symbol): void {
    this.inForce.delete(token);
  }

  stateOf(link: Link): LinkState {
    const onLink = [...this.inForce.values()].filter(({ links }) =>
      links.some(({ from, to }) => from === link.from && to === link.to),
    );
    const sum = (field: 'meanMs' | 'jitterMs') =>
      onLink.reduce((total, fault) => (fault.kind === 'delay' ? total + fault[field] : total), 0);
    return {
      cut: onLink.some(({ kind }) => kind === 'cut'),
      loss: 1 - onLink.reduce((kept, fault) => (fault.kind === 'loss' ? kept * (1 - fault.probability) : kept), 1),
      delay: { meanMs: sum('meanMs'), jitterMs: sum('jitterMs') },
    };
  }

  /** The rules for a node's links with its peers. `addresses` holds the nodes' IPv4 addresses. */
  rulesOf(node: NodeId, addresses: ReadonlyMap<NodeId, string>, peerPorts: readonly number[]): NodeLinks {
    const incoming: string[] = [];
    const resets: string[] = [];
    const redirects: string[] = [];
    const routes: RelayRoute[] = [];
    let relayPort = FIRST_RELAY_PORT;
    for (const [peer, address] of addresses) {
      if (peer === node) continue;
      const from = this.stateOf({ from: peer, to: node });
      const to = this.stateOf({ from: node, to: peer });
      // Dropped at the receiver, so that the sender's kernel still sends its packets, as with a broken wire.
      if (from.cut) incoming.push(`-s ${address} -j DROP`);
      else if (from.loss > 0) {
        incoming.push(`-s ${address} -m statistic --mode random --probability ${from.loss.toFixed(6)} -j DROP`);
      }
      for (const port of [...peerPorts, ECHO_PORT]) {
        const listenPort = relayPort++;
        if (to.delay.meanMs + to.delay.jitterMs + from.delay.meanMs + from.delay.jitterMs === 0) continue;
        const connection = `-p tcp -d ${address} --dport ${port} -m owner ! --uid-owner ${SIDECAR_UID}`;
        redirects.push(`${connection} -j REDIRECT --to-ports ${listenPort}`);
        // Existing connections bypass the redirection. Reset them, so that the servers reconnect through the relay.
        resets.push(`${connection} -j REJECT --reject-with tcp-reset`);
        routes.push({ listenPort, host: address, port, out: to.delay, back: from.delay });
      }
    }
    const script = [
      table('filter', { 'ASSAY-IN': incoming, 'ASSAY-OUT': resets }),
      // Only delays need the table `nat`. It is not touched before the first delay, so a kernel without NAT can still
      // cut links.
      this.wasDelayed ? table('nat', { 'ASSAY-OUT': redirects }) : '',
    ].join('');
    return { script: `set -e\n${script}`, routes };
  }
}

const HOOKS: Readonly<Record<string, string>> = { 'ASSAY-IN': 'INPUT', 'ASSAY-OUT': 'OUTPUT' };

/** Replaces the rules of our chains in one table atomically. Creates and hooks the chains if necessary. */
function table(name: string, chains: Readonly<Record<string, readonly string[]>>): string {
  const rules = Object.entries(chains).flatMap(([chain, specs]) => specs.map((spec) => `-A ${chain} ${spec}`));
  const declared = Object.keys(chains).map((chain) => `:${chain} - [0:0]`);
  const hooks = Object.keys(chains).map((chain) => {
    const hook = `${HOOKS[chain]} -j ${chain}`;
    return `iptables -w -t ${name} -C ${hook} 2>/dev/null || iptables -w -t ${name} -I ${hook}\n`;
  });
  const restore = [`*${name}`, ...declared, ...rules, 'COMMIT'].join('\n');
  return `iptables-restore -w --noflush <<'RULES'\n${restore}\nRULES\n${hooks.join('')}`;
}
