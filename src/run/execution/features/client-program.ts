import type { Cluster } from '../../../backends/cluster.js';
import { CLIENT_CHECK } from '../../../results/verdict/client-failures.js';
import type { RunContext } from '../../context/run-context.js';

/** Runs the program of an adapter's `client: { program }` for as long as the cluster, and judges it. */
export function addClientProgram(run: RunContext): void {
  const { plan, hooks, commands, folder, note, keepWriteError } = run;
  const isOperator = Boolean(plan.system.programOfClient?.answers?.length);
  if (!plan.system.programOfClient || (commands && !isOperator)) return;
  const afterStart = async (cluster: Cluster): Promise<void> => {
    const { ClientProgram } = await import('../../load/client-program/client-program.js');
    const program = new ClientProgram(plan, cluster, ({ kind, what }) => {
      if (kind !== 'late') note(`the client program ${what}, and is started again`);
    });
    hooks.add({
      [isOperator ? 'beforeLeader' : 'beforeClients']: () => program.start(),
      clientContext: () => ({ inProgram: program.client }),
      whyNoQuiescence: () => (program.isMostlyBroken ? 'the client program did not work' : undefined),
      beforeRemoval: () => program.stop(),
      afterRemoval: () => folder && program.saveLog({ folder: folder.path, onWriteError: keepWriteError }),
      checks: () => [program.conclude(run.error?.message) ?? []].flat(),
      // A broken client comes first, because it is why the other checks lack evidence.
      explain: (checks) => {
        const broken = checks.filter(({ checker, verdict }) => checker === CLIENT_CHECK && verdict === 'unknown');
        return [...new Set([...broken, ...checks])];
      },
    });
  };
  hooks.add({ afterStart });
}
