import { count } from '../../../core/kernel/count.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import type { ActiveFault } from '../../active-fault.js';
import type { FileSystem } from '../files/file-system.js';
import type { DiskBackup } from '../node.js';
import type { NodesWithFaults } from './machines.js';
import { resumeOrRestart, servesAgain } from './process-faults.js';

/** Copies the nodes' disks, and lets them run on. The undo restarts them from the copies. */
export function injectAmnesia(machines: NodesWithFaults, ids: readonly NodeId[]): ActiveFault {
  const copies = new Map(machines.of(ids).map(({ node }) => [node.id, node.backUp()]));
  return {
    confirm: () => machines.probe(ids, async () => ({ confirmed: true, detail: 'its disk is copied' })),
    undo: () =>
      machines.probe(ids, async (machine) => {
        const { node, faults } = machine;
        const copy = copies.get(node.id) as DiskBackup;
        node.kill();
        const changed = changedFiles(copy.system, node.disk.system);
        const text = `${node.id} forgets its changes to ${count(changed, 'file')}`;
        const hits = changed > 0 ? [{ timeUs: machines.world.nowUs, node: node.id, text }] : [];
        node.restore(copy);
        faults.restart = true;
        resumeOrRestart(machines, machine);
        // A traitor need not come back.
        const { detail } = await servesAgain(machines, machine);
        return { confirmed: true, detail: `${changed > 0 ? text : 'its disk had not changed'}; ${detail}`, hits };
      }),
  };
}

function changedFiles(before: FileSystem, after: FileSystem): number {
  const [earlier, later] = [new Map(before.files()), new Map(after.files())];
  return [...new Set([...earlier.keys(), ...later.keys()])].filter((path) => {
    const [one, other] = [earlier.get(path)?.current, later.get(path)?.current];
    return !one || !other || !one.equals(other);
  }).length;
}
