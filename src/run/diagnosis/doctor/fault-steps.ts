import type { Client } from '../../../core/contracts/system.js';
import { byzantinePromiseOf } from '../../../core/contracts/tolerance.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import { allLinks, type Fault } from '../../../core/ports/faults.js';
import { describeAttempt, type ExaminedCluster, type OperationAttempt } from './examined-cluster.js';
import { readBack, returnedWrittenValue, wrongOutcomeFinding } from './operation-steps.js';
import { failed, ok, type StepResult, skipped, warning } from './step.js';

const OUTCOMES = { ok: 'ok', fail: 'definitely not executed', info: 'unknown' } as const;
const NOT_SERVING = 'The cluster was stuck after the fault: it did not serve again within the --recovery time limit.';
const ASK_THE_NODE =
  'If a request has `node`, ask that node. Otherwise the data-loss check cannot see what a single node has lost.';

/** Sends an update to each node of a healthy cluster. Those that do not lead may refuse it. */
export async function tryUpdateOnEachNode(patient: ExaminedCluster): Promise<StepResult> {
  const calls = await updateEach(patient, pinnedClients(patient), 'without a fault');
  const unsure = [...calls.values()].find(({ answer }) => answer.type === 'info');
  if (unsure?.breach) return wrongOutcomeFinding(unsure, '');
  if (!unsure && [...calls.values()].some(({ answer }) => answer.type === 'ok')) return ok(describeEach(calls));
  if (!unsure)
    return warning(describeEach(calls), `A client that is pinned to the leader, ${patient.advice.home}, must succeed.`);
  const wayOut = `If this error proves that the node executed nothing, ${patient.advice.refusal}`;
  return warning(`${describeEach(calls)}; ${describeAttempt(unsure)}`, wayOut);
}

/** Pauses all nodes, so that no update gets an answer. */
export async function tryTimeout(patient: ExaminedCluster): Promise<StepResult> {
  const fault: Fault = { kind: 'pause', nodes: patient.cluster.nodes };
  return updateUnder(patient, fault, 'while all nodes were paused', (calls) => {
    const answered = calls.find(({ answer }) => answer.type === 'ok');
    return (
      answered &&
      failed(
        `${describeAttempt(answered)}, but all nodes were paused`,
        "Wait for the server's answer before you report an outcome.",
      )
    );
  });
}

/** Cuts all links, so that a node may store an update that it cannot commit. */
export async function tryPartition(patient: ExaminedCluster): Promise<StepResult> {
  const { nodes } = patient.cluster;
  if (nodes.length < 2) return skipped('the cluster has one node');
  return updateUnder(patient, { kind: 'cut', links: allLinks(nodes) }, 'while all links were cut', (calls) => {
    const { system } = patient.plan;
    const isStrong = patient.hasRegisters && (system.promises ?? 'linearizable') === 'linearizable';
    if (!isStrong || !calls.every(({ answer }) => answer.type === 'ok')) return undefined;
    const wayOut = 'The nodes may not have formed one cluster. Check their `command`, or join them in `setUp`.';
    return warning('every node acknowledged a write while all links were cut', wayOut);
  });
}

/** Kills the leader, or the first node, and starts it again. */
export async function tryRestart(patient: ExaminedCluster): Promise<StepResult> {
  const { cluster, plan } = patient;
  if (plan.system.mayFailUnder?.(plan.systemOptions).kill?.treatment === 'left-out')
    return skipped('the adapter names `kill` in `mayFailUnder`');
  const before = await patient.repeat(() => patient.update());
  if (before.answer.type !== 'ok') return wrongOutcomeFinding(before, NOT_SERVING);
  const roles = await Promise.all(cluster.nodes.map(async (node) => (await cluster.status(node)).role));
  const node = cluster.nodes[Math.max(0, roles.indexOf('leader'))] as NodeId;
  const kill = await cluster.faults.inject({ kind: 'kill', nodes: [node] });
  const promised = byzantinePromiseOf(plan.system, plan.systemOptions, cluster.nodes.length);
  if (promised?.durable === false || plan.system.recoversFromPeers) patient.faulty = node;
  const meanwhile = await patient.call(patient.client(node), patient.update(), `while ${node} was down`);
  const { up } = await cluster.status(node);
  const restart = await kill.undo();
  if (meanwhile.breach) return wrongOutcomeFinding(meanwhile, '');
  if (up)
    return failed(
      `\`status\` says that ${node} is up, but the node was killed`,
      'Return `{ up: false }` when the node does not answer.',
    );
  const wayOut =
    'A node must restart from its stored data with the same `command`. If it needs manual steps after a restart, put them in `afterStart`.';
  if (!restart.confirmed) return failed(`${node} did not come back: ${restart.detail}`, wayOut);
  const after = await patient.repeat(() => patient.update());
  if (after.answer.type !== 'ok')
    return wrongOutcomeFinding(after, `The cluster did not recover from the restart of ${node}. ${wayOut}`);
  const strayed =
    patient.program && meanwhile.answer.type === 'ok'
      ? warning(`${describeAttempt(meanwhile)} at ${node}, although ${node} was down`, ASK_THE_NODE)
      : undefined;
  if (!patient.hasRegisters) return strayed ?? ok(`${node} came back`);
  const read = await readBack(patient, before.operation);
  if (!returnedWrittenValue(read, before.operation)) return lost(read);
  // A restart of all nodes would be more faults than the system tolerates.
  if (patient.faulty) return strayed ?? ok(`the cluster serves again and has its data, after a restart of ${node}`);
  const finding = await restartAll(patient, before, wayOut);
  return finding.result === 'ok' ? (strayed ?? finding) : finding;
}

/** Only this shows that each node serves after a restart: a cluster of three hides one that does not. */
async function restartAll(patient: ExaminedCluster, before: OperationAttempt, wayOut: string): Promise<StepResult> {
  const { nodes, faults } = patient.cluster;
  const restart = await (await faults.inject({ kind: 'kill', nodes })).undo();
  if (!restart.confirmed) return failed(`after all nodes were killed: ${restart.detail}`, wayOut);
  const after = await patient.repeat(() => patient.update());
  if (after.answer.type !== 'ok')
    return wrongOutcomeFinding(after, `The cluster did not recover from a restart of all nodes. ${wayOut}`);
  const read = await readBack(patient, before.operation);
  return returnedWrittenValue(read, before.operation)
    ? ok('the cluster serves again and has its data, after a restart of one node and of all nodes')
    : lost(read);
}

function lost(read: OperationAttempt): StepResult {
  if (read.answer.type !== 'ok')
    return wrongOutcomeFinding(read, `No read succeeded after the restart. ${NOT_SERVING}`);
  const wayOut =
    "Let the server store its data in /assay/data. If it stores nothing, add `mayFailUnder: ['kill']`, or `recoversFromPeers: true` if it gets its state from its peers.";
  return warning(`${describeAttempt(read)} after the restart, although a write had been acknowledged`, wayOut);
}

/** Looks for the writes that the client said were definitely not executed. */
export async function tryRefusedWrites(patient: ExaminedCluster): Promise<StepResult> {
  if (!patient.hasRegisters) return skipped('the client offers no `read` and `write`');
  const refused = patient.refusedWrites.splice(0);
  if (refused.length === 0) return skipped('the client reported no write as "definitely not executed"');
  const reads = new Map(refused.map((write) => [write, [] as OperationAttempt[]]));
  // Ask each node: one that has the write may not have passed it on yet.
  await Promise.all(
    patient.cluster.nodes.map(async (node) => {
      const client = patient.client(node);
      for (const [write, calls] of reads) {
        const read = await patient.call(client, { f: 'read', key: write.operation.key as string });
        if (read.answer.type === 'ok') calls.push(read);
        if (read.answer.type === 'info') return;
      }
    }),
  );
  for (const [write, calls] of reads) {
    if (calls.length === 0) {
      const read = await readBack(patient, write.operation, true);
      if (read.answer.type !== 'ok') return wrongOutcomeFinding(read, `No read of this key succeeded. ${NOT_SERVING}`);
      calls.push(read);
    }
    if (!calls.some((read) => returnedWrittenValue(read, write.operation))) continue;
    return warning(
      `${describeAttempt(write)}, ${write.when}. But a later read found that value`,
      `${patient.advice.unknown} Otherwise, runs will report false violations.`,
    );
  }
  return ok(`no write reported as "definitely not executed" took effect (${refused.length} checked)`);
}

async function updateUnder(
  patient: ExaminedCluster,
  fault: Fault,
  when: string,
  judge: (calls: readonly OperationAttempt[]) => StepResult | undefined,
): Promise<StepResult> {
  // Connect first, so that the next update is sent.
  const clients = pinnedClients(patient);
  await updateEach(patient, clients, 'without a fault');
  const injected = await patient.cluster.faults.inject(fault);
  const calls = await updateEach(patient, clients, when);
  const healed = await injected.undo();
  const breach = [...calls.values()].find((call) => call.breach);
  if (breach) return wrongOutcomeFinding(breach, '');
  const probe = [injected.probe, healed].find(({ confirmed }) => !confirmed);
  if (probe)
    return failed(
      `the fault or its end was not confirmed: ${probe.detail}`,
      'Check that `status` really sends a request to the node.',
    );
  const after = await patient.repeat(() => patient.update());
  if (after.answer.type !== 'ok') return wrongOutcomeFinding(after, NOT_SERVING);
  return judge([...calls.values()]) ?? ok(`${when}, ${describeEach(calls)}`);
}

function pinnedClients(patient: ExaminedCluster): ReadonlyMap<NodeId, Client> {
  return new Map(patient.cluster.nodes.map((node) => [node, patient.client(node)]));
}

async function updateEach(patient: ExaminedCluster, clients: ReadonlyMap<NodeId, Client>, when: string) {
  const calls = [...clients].map(
    async ([node, client]) => [node, await patient.call(client, patient.update(), when)] as const,
  );
  return new Map(await Promise.all(calls));
}

/** "an update is ok at n1; definitely not executed at n2, n3" */
function describeEach(calls: ReadonlyMap<NodeId, OperationAttempt>): string {
  const groups = Object.entries(OUTCOMES).flatMap(([type, words]) => {
    const nodes = [...calls].filter(([, { answer }]) => answer.type === type).map(([node]) => node);
    return nodes.length > 0 ? [`${words} at ${nodes.join(', ')}`] : [];
  });
  return `an update is ${groups.join('; ')}`;
}
