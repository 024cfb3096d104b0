import { byzantinePromiseOf, toleranceOf } from '../../../core/contracts/tolerance.js';
import { count, enumerated } from '../../../core/kernel/count.js';
import type { ExaminedCluster } from './examined-cluster.js';
import { wrongOutcomeFinding } from './operation-steps.js';
import { failed, ok, type StepResult, skipped, warning } from './step.js';

/** Stops all nodes but the promised quorum, which must serve. Undefined if the adapter has no promise `byzantine`. */
export async function tryQuorum(patient: ExaminedCluster): Promise<StepResult | undefined> {
  const { cluster, plan } = patient;
  const { nodes } = cluster;
  const promise = byzantinePromiseOf(plan.system, plan.systemOptions, nodes.length);
  if (!promise) return undefined;
  const { traitors, quorum } = promise;
  const roles = await Promise.all(nodes.map(async (node) => (await cluster.status(node)).role));
  // Keep the leader, so that a slow change of leader is not taken for a wrong quorum.
  const paused = nodes.filter((_, index) => index !== Math.max(0, roles.indexOf('leader'))).slice(quorum - 1);
  if (paused.length > 0) {
    const pause = await cluster.faults.inject({ kind: 'pause', nodes: paused });
    const update = await patient.repeat(() => patient.update());
    await pause.undo();
    const wayOut = `The cluster did not serve while ${enumerated(paused)} paused. Raise \`byzantine.quorum\`, or --recovery.`;
    if (update.answer.type !== 'ok') return wrongOutcomeFinding(update, wayOut);
  }
  const promised = `${count(traitors, 'traitor')} among ${count(nodes.length, 'node')}`;
  if (traitors === 0) return warning(`the adapter promises ${promised}`, 'Add nodes with --nodes or `defaultNodes`.');
  const flaw =
    2 * quorum - nodes.length <= traitors
      ? `two quorums of ${quorum} nodes may have no honest node in common`
      : quorum > nodes.length - traitors && `there are fewer honest nodes than the quorum of ${quorum}`;
  return flaw
    ? warning(`no protocol tolerates ${promised} if ${flaw}`, 'Correct `byzantine`, or expect violations.')
    : ok(`${quorum} nodes serve without the others, which is consistent with tolerating ${promised}`);
}

/** Starts a twin of the node that is faulty already, or else of the last one, and ends it again. */
export async function tryTwin(patient: ExaminedCluster, whyNot: string | undefined): Promise<StepResult | undefined> {
  const { cluster, plan } = patient;
  const { system, systemOptions } = plan;
  if (!toleranceOf(system, systemOptions, cluster.nodes.length)) return undefined;
  if (whyNot !== undefined) return skipped(whyNot);
  const nodes = patient.faulty ? [patient.faulty] : cluster.nodes.slice(-1);
  const against = cluster.nodes.filter((node) => !nodes.includes(node)).slice(-1);
  const twin = await cluster.faults.inject({ kind: 'byzantine', nodes, behaviour: 'twin', against });
  const update = await patient.repeat(() => patient.update());
  await twin.undo();
  if (!twin.probe.confirmed)
    return failed(
      twin.probe.detail,
      'A twin (a second copy of a node) must start with the same `command`, from a copy of the disk.',
    );
  if (update.answer.type !== 'ok')
    return wrongOutcomeFinding(
      update,
      `The cluster did not serve while ${nodes} had a twin. Let the client ask several nodes.`,
    );
  const hasDigests = system.stateDigest !== undefined || (await cluster.status(against[0] ?? '')).applied !== undefined;
  return hasDigests
    ? ok(`the cluster serves while ${nodes} has a twin`)
    : warning(
        'the nodes report no state digests, so only client operations can show that honest nodes have diverged',
        'Return `applied` from `status`.',
      );
}
