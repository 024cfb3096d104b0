import { nodeTraitsOf } from '../../core/contracts/node-traits.js';
import type { System } from '../../core/contracts/system.js';
import { nodeIds } from '../../core/kernel/ids.js';
import { tryOrUndefined } from '../../core/kernel/thrown.js';

/**
 * Whether the adapter's `command` lists the same peers in a cluster of any size. A further node would start well, and be
 * blamed because nobody talks to it. If the list has only seeds, the adapter says so with `mostNodes` or `varies: true`.
 */
export function hasFixedPeers(system: System, options: unknown): boolean {
  const { defaultNodes, mostNodes = 0, varies } = system;
  if (defaultNodes === 1 || mostNodes > defaultNodes || varies === true) return false;
  const { guest, image } = nodeTraitsOf(system);
  const [id = '', ...peers] = nodeIds(defaultNodes);
  const commandAmong = (count: number): string | undefined =>
    tryOrUndefined(() => JSON.stringify((guest ?? image)?.command({ id, nodes: nodeIds(count), options })));
  const usual = commandAmong(defaultNodes) ?? '';
  return peers.every((peer) => new RegExp(`\\b${peer}\\b`).test(usual)) && usual === commandAmong(defaultNodes + 1);
}
