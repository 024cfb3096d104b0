import { reportedStatusChecker } from '../../../checkers/nodes/status/reported-status.js';
import type { DigestEvent } from '../../../core/history/events.js';
import { digestsIn } from '../../../core/history/state-digests.js';
import { DigestPoller } from '../../cluster/digest-poller.js';
import type { ExaminedCluster } from './examined-cluster.js';
import { wrongOutcomeFinding } from './operation-steps.js';
import { failed, ok, type StepResult, skipped, warning } from './step.js';

const SHAPE = '`{ index, digest }`, where the index is a whole number, and the digest a string or a number';

const CHECK_SERVER =
  "The replicas may really differ, which is a bug of the server. Compare the nodes' data, and look for a state machine that uses the time, random numbers or the order of a map, or for a node that skips or repeats entries.";

const CHECK_DIGEST =
  'Read index and digest at one instant. Hash only replicated state, in a fixed order. If the digest depends on anything else, put that in `scope`.';

/** Compares the nodes' digests before and after an update. Undefined if the adapter shows no sign of giving any. */
export async function tryDigests(patient: ExaminedCluster): Promise<StepResult | undefined> {
  const { cluster, plan } = patient;
  const { nodes, clock } = cluster;
  if (plan.system.lacksStatus) return plan.system.stateDigest && warning('`stateDigest` is not used', 'Add `status`.');
  const judge = reportedStatusChecker(undefined, undefined, undefined, { nodes, quorum: 0, losses: [] });
  const statuses = await Promise.all(nodes.map(async (node) => ({ node, status: await cluster.status(node) })));
  for (const each of statuses) judge.observe({ kind: 'status', timeUs: clock.nowUs(), ...each });
  if (!plan.system.stateDigest && !judge.hasDigests()) {
    const isMeant = statuses.some(({ status }) => 'digest' in status || 'digest' in Object(status.applied));
    return isMeant
      ? warning('`status` returns a digest in a form that Assay cannot compare', `Return \`applied\` as ${SHAPE}.`)
      : undefined;
  }
  const answers: DigestEvent[] = [];
  const record = (event: DigestEvent) => {
    answers.push(event);
    judge.observeAtRest(event);
  };
  const replicas = new DigestPoller({ system: plan.system, cluster, judge, traitors: new Set(), record });
  await replicas.compareAtRest();
  const update = await patient.repeat(() => patient.update());
  if (update.answer.type !== 'ok') return wrongOutcomeFinding(update, 'The cluster did not serve an update.');
  await replicas.compareAtRest();

  const { anomalies, facts, suspect } = judge.conclude();
  const [difference] = anomalies;
  if (difference)
    return failed(difference.title, `${CHECK_SERVER} If the replicas are equal, check the digest. ${CHECK_DIGEST}`);
  if (suspect) return failed('a node reported different digests for the same index', CHECK_DIGEST);
  const given = answers.flatMap(({ applied }) => digestsIn(applied));
  if (given.length === 0) {
    const own = await plan.system.stateDigest?.(cluster.requests, nodes[0] ?? '', undefined, cluster.address);
    const hasNoneYet = Array.isArray(own) && own.length === 0;
    return hasNoneYet
      ? skipped('no node has recorded a digest yet')
      : warning('no node reported a digest', `Return ${SHAPE}.`);
  }
  if (nodes.length > 1 && !facts.digestsCompared)
    return warning(
      'no two nodes reported the same index and scope',
      'Count the applied entries in the same way on all nodes.',
    );
  const differ = (field: 'index' | 'digest') => new Set(given.map((each) => each[field])).size > 1;
  if (differ('index') && !differ('digest'))
    return warning('an update changed the index, but not the digest', 'Hash the state that the updates change.');
  return ok(
    nodes.length > 1 ? 'nodes at the same index report the same digest' : 'the node reports a digest of its state',
  );
}
