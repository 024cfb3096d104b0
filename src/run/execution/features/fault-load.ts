import type { Testbed } from '../../cluster/testbed.js';
import type { Clients } from '../../load/clients.js';
import { LoadAroundFaults } from '../../load/fault-load.js';
import { conflictForNode } from '../../load/targeted-operation.js';

/** In a run with episodes, adds operations around each fault and for each new leader. */
export function addFaultLoad(testbed: Testbed, clients: Clients): LoadAroundFaults | undefined {
  const { plan, hooks } = testbed.run;
  if (!plan.nemeses.some(({ episode }) => episode)) return undefined;
  const load = newFaultLoad(testbed, clients);
  hooks.add({
    onNewLeader: () => clients.started && load.onNewLeader(),
    onFault: (event) => load.onFault(event),
    onOutcome: (_, { type }) => type === 'ok' && load.onSuccess(),
    prolongsLoad: () => true,
  });
  return load;
}

/** Whether the workload bears it that some of its draws are never invoked. */
export function maySkipDraws({ workload, plan }: Testbed['run']): boolean {
  return workload.readsOf !== undefined || !plan.options.usersPlugins?.some(({ kind }) => kind === 'workload');
}

/** A source of further operations, which ends with the load. */
export function newFaultLoad({ run, clock }: Testbed, clients: Clients): LoadAroundFaults {
  const load = new LoadAroundFaults(
    clock,
    run.random.fork('fault load'),
    (node) =>
      node === undefined
        ? clients.started?.addOperation()
        : void clients.started?.ask({ node, takesAny: true, takes: () => true }),
    () => clients.started?.isThrottled === true,
    (node) => {
      for (const request of conflictForNode(node, maySkipDraws(run))) void clients.started?.ask(request);
    },
  );
  run.hooks.add({ onLoadEnd: () => load.stop() });
  return load;
}
