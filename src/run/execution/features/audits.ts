import type { DigestPoller } from '../../cluster/digest-poller.js';
import type { Testbed } from '../../cluster/testbed.js';
import { DataLossCheck } from '../../faults/audit/audit.js';
import type { Clients } from '../../load/clients.js';
import type { LoadAroundFaults } from '../../load/fault-load.js';

/** Ends each episode by doing what would show a loss. A schedule has no episodes, and only repeats their reads. */
export function addAudit(
  testbed: Testbed,
  { load }: Clients,
  replicas: DigestPoller,
  faultLoad: LoadAroundFaults | undefined,
): DataLossCheck | undefined {
  const { plan, hooks, workload, liveness, random } = testbed.run;
  if (!plan.options.audits) return undefined;
  const audit =
    faultLoad &&
    new DataLossCheck({
      ...testbed.faultContext,
      cluster: testbed.cluster,
      workload,
      faultLoad,
      load,
      random: random.fork('audit'),
      suspects: () => liveness.status.returnedWithLess(),
      quorum: liveness.quorumRule.quorum,
      recoveryMs: plan.options.recoveryMs,
      awaitsVerdict: () => liveness.healedMajority?.awaits(testbed.clock.nowUs()) === 'service',
    });
  hooks.add({
    onFault: (event) => audit?.onFault(event),
    onOutcome: (operation, answer) => {
      audit?.onOutcome(operation, answer);
      if (answer.type === 'ok' && operation.node) replicas.afterRead(operation.node);
    },
    onLoadEnd: () => audit?.reads.stop(),
  });
  return audit;
}
