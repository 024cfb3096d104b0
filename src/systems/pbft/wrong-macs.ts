import type { NodeId } from 'assay/plugin';
import { type Authentication, quorumsOf } from '../../consensus/pbft/index.js';

/**
 * Builds the authenticator of a faulty client (Clement et al., NSDI '09). Its MACs are wrong for the last f replicas,
 * except for those among `receivers`. A signature is left unchanged, because it is valid for all replicas or none.
 *
 * All clients choose the same replicas. If a batch had wrong MACs for more than f replicas, even a correct PBFT could
 * not order it.
 */
export function withWrongMacs(
  auth: Authentication,
  nodes: readonly NodeId[],
  receivers: readonly NodeId[],
): Authentication {
  if (!('macs' in auth)) return auth;
  const victims = nodes
    .slice(nodes.length - quorumsOf(nodes.length).faulty)
    .filter((node) => !receivers.includes(node));
  const macs = Object.entries(auth.macs).map(([node, mac]) => [
    node,
    victims.includes(node) ? 'A'.repeat(mac.length) : mac,
  ]);
  return { macs: Object.fromEntries(macs) };
}
