import type { Cluster } from '../../../backends/cluster.js';
import { agreedLeader, describeAnswers } from '../../../backends/docker/readiness.js';
import { NeedsContainerError } from '../../../backends/needs-container.js';
import { unreadFields } from '../../../core/contracts/adapter/complete-system.js';
import { isAnsweredByProgram } from '../../../core/contracts/adapter/program-answers.js';
import { nodeTraitsOf } from '../../../core/contracts/node-traits.js';
import { type System, untestedWithoutStatus } from '../../../core/contracts/system.js';
import { runsTestCommands } from '../../../core/contracts/test-commands.js';
import { byzantinePromiseOf, toleranceOf } from '../../../core/contracts/tolerance.js';
import { AssayError, messageOf } from '../../../core/kernel/errors.js';
import { nodeIdsOfRun } from '../../../core/kernel/ids.js';
import { Random } from '../../../core/kernel/random.js';
import { type Micros, usFromMs } from '../../../core/kernel/units.js';
import { sleep } from '../../../core/ports/clock.js';
import type { FaultKind, FaultSupport } from '../../../core/ports/faults.js';
import { hideSecretsIn } from '../../../core/secrets/hide-secrets.js';
import { writeDoctorFailure } from '../../../results/store/doctor-failure.js';
import { ResultsStore, timeStamp } from '../../../results/store/results.js';
import type { RunOptions } from '../../../results/store/run-record.js';
import { findSystem } from '../../catalogue/catalogue.js';
import type { RunEnvironment } from '../../context/environment.js';
import { PluginErrorWatch } from '../../context/plugin-watch.js';
import { ClientProgram } from '../../load/client-program/client-program.js';
import { type ClientFailure, describeFailure, FAILURE_ADVICE } from '../../load/client-program/failures.js';
import { ownDefaultsOf, RUN_DEFAULTS, runOptions } from '../../plan/defaults.js';
import { planRun, type RunPlan, reportsLeader, workloadsFor } from '../../plan/plan-run.js';
import { rememberSecretsOf } from '../../record/given-secrets.js';
import type { ReplayEnding } from '../debug/debug-tool.js';
import { tryCommands } from './command-steps.js';
import { tryDigests } from './digest-step.js';
import { ExaminedCluster } from './examined-cluster.js';
import { tryPartition, tryRefusedWrites, tryRestart, tryTimeout, tryUpdateOnEachNode } from './fault-steps.js';
import { MessagesStep } from './messages-step.js';
import { CLOSE_ADVICE, tryCas, tryClose, tryRead, tryUpdate } from './operation-steps.js';
import { tryOtherOperations } from './other-operations.js';
import { ScratchFolder } from './scratch.js';
import { startAdvice } from './start-advice.js';
import { failed, ok, type StepReport, type StepResult, skipped, warning } from './step.js';
import { tryQuorum, tryTwin } from './traitor-steps.js';

const KINDS: readonly FaultKind[] = ['pause', 'kill', 'cut'];
const REGISTER_OPERATIONS = ['read', 'write', 'cas'];

/** A trial without a finding does not apply to the adapter. */
type Trial = readonly [
  name: string,
  perform: (patient: ExaminedCluster) => Promise<StepResult | undefined>,
  needs?: FaultKind,
];

/**
 * Tries an adapter step by step on one cluster, and stops at the first step that fails. It looks for mistakes in the
 * adapter, not for bugs in the system. The environment's `store` gets the logs of a step that went wrong,
 * and what `assay debug` needs to repeat it.
 *
 * @throws AssayError for an unknown system or bad options
 */
export async function examineAdapter(
  given: Pick<RunOptions, 'system' | 'systemOptions'> & Partial<RunOptions>,
  environment: RunEnvironment,
  onStep: (step: StepReport) => void,
): Promise<StepReport[]> {
  const steps: StepReport[] = [];
  const report = (found: StepReport) => {
    const step = hideSecretsIn(found);
    steps.push(step);
    onStep(step);
  };
  const system = findSystem(given, environment.catalogue);
  const workloads = workloadsFor(system, environment.catalogue).map(({ name }) => name);
  const workload = workloads.find((name) => name === RUN_DEFAULTS.workload) ?? workloads[0];
  for (const finding of examineFields(system, workload)) report({ name: 'fields', ...finding });
  if (workload === undefined) return steps;
  const options = runOptions({ ...ownDefaultsOf(system, given.systemOptions), workload, ...given });
  const plan = await planRun(options, environment.catalogue).catch((error: unknown) => {
    if (error instanceof NeedsContainerError || !(error instanceof AssayError) || error.code === 'bad-option')
      throw error;
    report({ name: 'start', ...findingOf(error) });
  });
  if (!plan) return steps;
  const scratch = new ScratchFolder(environment.store, plan.traits.replayable);
  try {
    const tryOwnTests = () => tryCommands(options, { ...environment, scratch }, report);
    if (runsTestCommands(plan)) return await tryOwnTests().then(() => steps);
    const name = `${timeStamp(new Date())}-doctor-${system.name}`;
    const folder = new ResultsStore(scratch.path).create(name);
    const { signal } = environment;
    const { tried, failure, endUs } = await examineCluster(plan, { signal, folder: folder.path }, report);
    if (failure && endUs !== undefined)
      writeDoctorFailure(folder, { options: plan.options, step: failure.name, endUs });
    const others = system.offers.filter((f) => !tried.includes(f));
    if (failure) report({ name: failure.name, ...scratch.keep(name, failure, endUs !== undefined) });
    else await tryOtherOperations(plan, others, { ...environment, scratch }, report);
    if (system.testCommands && steps.every(({ result }) => result !== 'failed')) await tryOwnTests();
    return steps;
  } finally {
    scratch[Symbol.dispose]();
  }
}

/** Takes the steps on the doctor's first cluster again, for `assay debug`. In the simulator they go the same way. */
export async function repeatExamination(options: RunOptions, environment: RunEnvironment): Promise<ReplayEnding> {
  const plan = await planRun(options, environment.catalogue);
  try {
    const { failure, endUs } = await examineCluster(plan, environment, () => {});
    return failure && endUs === undefined ? { error: { code: 'harness', message: failure.detail } } : {};
  } catch (error) {
    if (environment.signal.aborted) return {};
    throw error;
  }
}

function examineFields(system: System, workload: string | undefined): StepResult[] {
  if (workload === undefined) {
    const wayOut = "Offer 'read' and 'write', or the operations of another workload. `assay list` shows the workloads.";
    return [failed(`no workload can run with only the operations ${system.offers.join(', ')}`, wayOut)];
  }
  const unread = unreadFields(system).map((name) => `\`${name}\``);
  const { image } = nodeTraitsOf(system);
  const findings = [
    ...(unread.length > 0
      ? [warning(`Assay does not read ${unread.join(', ')}`, '`assay docs adapter` lists the fields.')]
      : []),
    ...(image && image.dataFolder === undefined && !image.perNode
      ? [warning('Docker cannot cut the power or damage the disk', 'Add `dataFolder` to `node`.')]
      : []),
  ];
  const untested = untestedWithoutStatus(system).map((what) => `; not tested: ${what}`);
  return findings.length > 0 ? findings : [ok(`all are understood${untested.join('')}`)];
}

type Surroundings = Pick<RunEnvironment, 'signal' | 'onlooker' | 'onLogLine' | 'awaitedFunctions'> & {
  readonly folder?: string;
};

/**
 * @returns the operations that it has tried, the step that failed, and the time at the end if there was a cluster. The
 * failed step is not reported, because the logs are complete only when the cluster is gone.
 */
async function examineCluster(
  given: RunPlan,
  { signal, folder, onlooker, onLogLine, awaitedFunctions }: Surroundings,
  report: (step: StepReport) => void,
): Promise<{ tried: string[]; failure: StepReport | undefined; endUs: Micros | undefined }> {
  const troubles: string[] = [];
  const plugins = new PluginErrorWatch((error) => troubles.push(error.message));
  const plan = plugins.watching(given);
  const { system, systemOptions, backend, options, traits } = plan;
  const kinds: readonly FaultKind[] = toleranceOf(system, systemOptions, options.nodes)
    ? [...KINDS, 'byzantine']
    : KINDS;
  const abilities = await backend.abilities(given.system, kinds, systemOptions);
  const messages = MessagesStep.of(given);
  const tried: string[] = [];
  let step = 'start';
  let failure: StepReport | undefined;
  let cluster: Cluster | undefined;
  let endUs: Micros | undefined;
  let program: ClientProgram | undefined;
  const clientFailures: ClientFailure[] = [];
  try {
    rememberSecretsOf(system, systemOptions);
    cluster = await backend.start({
      system,
      systemOptions,
      signal,
      folder,
      onlooker,
      onLogLine,
      onPeerTraffic: messages?.observe,
      awaitedFunctions,
      seesFunctions: awaitedFunctions !== undefined,
      nodes: nodeIdsOfRun(options),
      workload: options.workload,
      random: new Random(options.seed),
      startTimeoutMs: options.startTimeoutMs,
      // One operation at a time leaves the simulator with few events, and the next one may be the doctor's time limit.
      isLean: true,
      onWriteError: () => {},
      kinds: kinds.filter((kind) => abilities[kind].able),
      onCrash: ({ node, reason }) => troubles.push(`${node} crashed${reason ? `: ${reason}` : ''}`),
      onNote: () => {},
      onProgress: () => {},
    });
    if (traits.virtualTime) plugins.keepTime(cluster.clock);
    if (system.programOfClient) program = new ClientProgram(plan, cluster, (each) => clientFailures.push(each));
    const patient = new ExaminedCluster(plan, cluster, program);
    if (patient.hasRegisters) tried.push(...REGISTER_OPERATIONS);
    await cluster.run(async () => {
      for (const [name, perform, needs] of trialsOf(patient, abilities.byzantine)) {
        step = name;
        const ability = needs && abilities[needs];
        const finding = ability && !ability.able ? skipped(ability.reason) : await perform(patient);
        const [trouble] = troubles.splice(0);
        const [first] = clientFailures;
        const ofProgram =
          first && failed(describeFailure(first), perform === tryClose ? CLOSE_ADVICE : FAILURE_ADVICE[first.kind]);
        const outcome = trouble ? failed(trouble, undefined) : (ofProgram ?? finding);
        if (outcome?.result === 'failed') {
          failure = { name, ...outcome };
          break;
        }
        if (outcome) report({ name, ...outcome });
      }
      patient.close();
    });
  } catch (error) {
    if (error instanceof NeedsContainerError || signal.aborted) throw error;
    failure ??= { name: step, ...findingOf(plugins.blame(error)) };
  } finally {
    endUs = cluster?.clock.nowUs();
    program?.stop();
    await cluster?.[Symbol.asyncDispose]();
    if (folder !== undefined) program?.saveLog({ folder, onWriteError: () => {} });
  }
  if (plugins.unused.length > 0) {
    const detail = plugins.unused.join('\n');
    report({
      name: 'ignored',
      ...warning(detail, 'Correct or remove the field. Until then, each run prints a warning.'),
    });
  }
  // Some crashes show only in the logs, which a backend reads when it stops.
  if (troubles[0]) failure ??= { name: 'stop', ...failed(troubles[0], undefined) };
  const ofMessages = failure ? undefined : messages?.conclude();
  if (ofMessages?.result === 'failed') failure = { name: 'messages', ...ofMessages };
  else if (ofMessages) report({ name: 'messages', ...ofMessages });
  return { tried, failure, endUs };
}

function trialsOf({ hasRegisters, plan }: ExaminedCluster, traitors: FaultSupport): Trial[] {
  const cas: Trial[] = plan.system.offers.includes('cas') ? [['cas', tryCas]] : [];
  const operations: Trial[] = hasRegisters
    ? [['write', tryUpdate], ['read', tryRead], ...cas]
    : [['update', tryUpdate]];
  const starts: Trial[] = [
    ['start', tryStart],
    ['client', tryProgram],
  ];
  return [
    ...(isAnsweredByProgram(plan.system, 'status') ? starts.toReversed() : starts),
    ...operations,
    ['close', tryClose],
    ['refusal', tryUpdateOnEachNode],
    ['timeout', tryTimeout, 'pause'],
    ['partition', tryPartition, 'cut'],
    // Before the restart, after which a node may count as faulty.
    ...(byzantinePromiseOf(plan.system, plan.systemOptions, plan.options.nodes)
      ? [['quorum', tryQuorum, 'pause'] as const]
      : []),
    ['restart', tryRestart, 'kill'],
    ['outcomes', tryRefusedWrites],
    ['digests', tryDigests],
    // Last, because nothing is known of a node once it has had a twin.
    ['twin', (patient) => tryTwin(patient, traitors.able ? undefined : traitors.reason)],
  ];
}

async function tryStart({ cluster, plan }: ExaminedCluster): Promise<StepResult> {
  const { nodes, clock } = cluster;
  const untilUs = clock.nowUs() + usFromMs(plan.options.startTimeoutMs ?? 30_000);
  for (; ; await sleep(clock, usFromMs(100))) {
    const statuses = new Map(await Promise.all(nodes.map(async (node) => [node, await cluster.status(node)] as const)));
    if ([...statuses.values()].some((status) => typeof status?.up !== 'boolean'))
      return failed(
        '`status` returns no `up` field that is true or false',
        'Return `{ up: true }` or `{ up: false }`, with `role` and `leader` if you can.',
      );
    const areUp = [...statuses.values()].every(({ up }) => up);
    const leader = agreedLeader(statuses);
    const started = `${nodes.join(', ')} ${nodes.length > 1 ? 'are' : 'is'} up in the backend ${plan.backend.name}`;
    if (areUp && !reportsLeader(plan)) return ok(started);
    if (leader !== undefined && nodes.includes(leader)) return ok(`${started}, and ${leader} leads`);
    if (clock.nowUs() < untilUs) continue;
    return failed(`the cluster is not ready (${describeAnswers(statuses)})`, startAdvice(statuses));
  }
}

async function tryProgram({ program }: ExaminedCluster): Promise<StepResult | undefined> {
  await program?.start();
  return program && ok('the program is ready');
}

function findingOf(error: unknown): StepResult {
  return failed(messageOf(error), error instanceof AssayError ? error.wayOut : undefined);
}
