import { hasTrait } from '../../../core/ports/fault-kinds.js';
import { nodesOf } from '../../../core/ports/faults.js';
import type { RunContext } from '../../context/run-context.js';

/** Follows the nodes' file operations. No fault can hit those before the load, so they do not count. */
export function addFileOperations(run: RunContext): void {
  const { files, hooks } = run;
  if (!run.hasGuests) return;
  hooks.add({
    onDiskStep: (timeUs, node, step, path, isStarting = false) => {
      run.liveness.status.observeDisk(timeUs, node, step, path);
      files.findScratch(node, step, path);
      if (run.loadStartUs !== undefined && run.cluster?.nodes.includes(node))
        files.stepped(timeUs, node, step, path, isStarting);
    },
    onFault: ({ at, fault }) => {
      if (at && hasTrait(fault.kind, 'kills') && nodesOf(fault).includes(at.node)) files.crashedAt(at.function);
    },
    recordFields: () => ({ fileOperations: files.counts }),
  });
}
