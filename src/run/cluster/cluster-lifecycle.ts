import type {
  Cluster,
  ClusterOptions,
  ClusterOutputs,
  FaultSettings,
  NodeObservers,
  SimulatorSettings,
} from '../../backends/cluster.js';
import { AssayError, invariant } from '../../core/kernel/errors.js';
import { nodeIdsOfRun } from '../../core/kernel/ids.js';
import { type Optional, withoutUndefined } from '../../core/kernel/optional.js';
import { hasTrait } from '../../core/ports/fault-kinds.js';
import { nodesOf } from '../../core/ports/faults.js';
import type { RunContext } from '../context/run-context.js';
import { awaitedFunctions, awaitsFunctions } from '../plan/code-locations.js';
import { omissionsOf } from '../plan/omissions.js';
import { plannedKinds, upgradesOf } from '../plan/plan-run.js';
import { rememberSecretsOf } from '../record/given-secrets.js';
import { recordingTcpWaits } from './tcp-waits.js';

/** Starts the run's cluster. In real time, the clock of the result stops when the run is cut off. */
export async function startCluster(run: RunContext): Promise<Cluster> {
  const { backend, system, systemOptions, options, traits, workload } = run.plan;
  rememberSecretsOf(system, systemOptions, nodeIdsOfRun(options));
  if (!traits.virtualTime) run.livenessLog.measure();
  run.progress.enter('starting');
  run.environment.onUse?.('starts');
  const timing = options.schedule?.timing;
  const settings: ClusterOptions = {
    system,
    systemOptions,
    nodes: nodeIdsOfRun(options),
    workload: workload.name,
    random: run.random.fork(timing ? `cluster ${timing}` : 'cluster'),
    startTimeoutMs: options.startTimeoutMs,
    signal: run.signal,
    interruption: run.environment.signal,
    onNote: run.note,
    onTcpWait: recordingTcpWaits(run),
    onRestartTime: run.environment.onRestartTime,
    onProgress: (text) => run.progress.say(text),
    ...faultSettings(run),
    ...simulatorSettings(run),
    ...nodeObservers(run),
    ...clusterResults(run),
  };
  // A simulated cluster has the hash among its own facts.
  const programHash = traits.virtualTime ? undefined : await backend.programHash?.(settings);
  if (programHash) run.facts.programHash = programHash;
  const cluster = await backend.start(settings);
  run.cluster = cluster;
  if (traits.virtualTime && options.usersPlugins) run.plugins.keepTime(cluster.clock);
  run.livenessLog.follow(cluster);
  Object.assign(run.facts, cluster.facts);
  const stopping = traits.virtualTime ? cluster : run.cutOff.withStoppingClock(cluster);
  for (const hook of run.hooks.named('afterStart')) await hook(stopping);
  return stopping;
}

/** Runs `main` in the cluster's time. Rejects as soon as the user interrupts, even if `main` never settles. */
export function runInClusterTime({ cluster, signal }: RunContext, main: () => Promise<void>): Promise<void> {
  invariant(cluster, () => 'the cluster has not started');
  const work = cluster.run(main);
  return new Promise((resolve, reject) => {
    const abort = (): void =>
      reject(
        new AssayError('harness', 'the run was interrupted', 'The events recorded before the interruption are kept.'),
      );
    if (signal.aborted) abort();
    signal.addEventListener('abort', abort, { once: true });
    work.then(resolve, reject).finally(() => signal.removeEventListener('abort', abort));
  });
}

/** Keeps the cluster's figures as they are at the end of the history. */
export function takeMeasurements(run: RunContext, cluster: Cluster): void {
  run.durationUs = run.cutOff.cut?.atUs ?? cluster.clock.nowUs();
  run.bugEffects = cluster.bugEffects?.();
  const calls = withoutUndefined({ systemCalls: cluster.systemCalls?.() });
  Object.assign(run.facts, calls, cluster.caveats?.(), omissionsOf(run.plan, run.faulty.untested));
}

export async function removeCluster(run: RunContext): Promise<void> {
  run.livenessLog.stopMeasuring();
  await run.keepingError(() => run.hooks.emit('beforeRemoval'));
  await run.keepingError(() => run.cluster?.[Symbol.asyncDispose]());
  run.hooks.emit('afterRemoval');
}

function faultSettings(run: RunContext): FaultSettings {
  const { plan, hooks, liveness, voters } = run;
  const { changeMembership, returnsEmpty } = plan.system;
  const badDisks = new Set<string>();
  // The history has a fault only after its probe, which may be too late.
  hooks.add({
    onFaultBegun(id, fault, timeUs) {
      if (hasTrait(fault.kind, 'fails-io')) for (const node of nodesOf(fault)) badDisks.add(node);
      voters.begin(id, fault, timeUs);
    },
    onHealBegun: (id, timeUs) => voters.beginHeal(id, timeUs),
    onFault: (event) => voters.observe(event),
    onStop: () => changeMembership && voters.beginProbe(run.cluster?.clock.nowUs() ?? 0, !returnsEmpty),
  });
  return {
    mayHaveFailedWrite: (node) => badDisks.has(node),
    votersAt: voters.at,
    electionMs: liveness.limits.electionMs,
    kinds: plannedKinds(plan),
    upgrades: upgradesOf(plan),
    calmFromUs: () => Math.max(hooks.ask('calmFromUs')[0] ?? 0, liveness.health.tcp.untilUs),
    isSettingUp: () => run.loadStartUs === undefined,
    isChangeHopeless: (askedUs) => hooks.ask('isChangeHopeless', askedUs).includes(true),
  };
}

function simulatorSettings({
  plan,
  environment,
  cutOff,
  progress,
  commands,
  avoided,
  raftWire,
}: RunContext): SimulatorSettings {
  const { options } = plan;
  return {
    isUsers: options.usersPlugins?.some(({ kind }) => kind === 'system') === true,
    isLean: options.lean === true,
    runsCommands: commands !== undefined,
    pinsHost: options.pinsHost !== false,
    holdsThreads: options.holdsThreads === true,
    processors: options.processors,
    avoided,
    seesFunctions: awaitsFunctions(plan) || (environment.onFunctions ?? environment.awaitedFunctions) !== undefined,
    awaitedFunctions: [...awaitedFunctions(plan), ...(environment.awaitedFunctions ?? [])],
    onlooker: environment.onlooker,
    raftWire,
    onBusy: () => {
      cutOff.look();
      progress.reportIfDue();
    },
  };
}

function nodeObservers({ hooks, recorder }: RunContext): Optional<NodeObservers> {
  const isRecording = (): boolean => !recorder.isClosed;
  return {
    onSend: hooks.listener('onSend', isRecording),
    onLogLine: hooks.listener('onLogLine', isRecording),
    onDiskStep: hooks.listener('onDiskStep', isRecording),
    onDiskLoss: hooks.listener('onDiskLoss', isRecording),
    onDiskError: hooks.listener('onDiskError', isRecording),
    onCall: hooks.listener('onCall', isRecording),
    onPeerTraffic: hooks.listener('onPeerTraffic'),
    onAnswer: hooks.listener('onAnswer'),
    onStderr: hooks.listener('onStderr'),
    onSave: hooks.listener('onSave'),
  };
}

function clusterResults(run: RunContext): Optional<ClusterOutputs> {
  return {
    folder: run.folder?.path,
    onWriteError: run.keepWriteError,
    onTrace: run.recorder.recordTrace,
    onLog: (node, log) => {
      run.logs.set(node, log);
      run.environment.onLog?.(node, log);
    },
    onDataFiles: run.plan.system.dataFiles && ((node, files) => run.dataFiles.set(node, files)),
    onCrash: run.hooks.listener('onCrash'),
    onSdk: run.hooks.listener('onSdk'),
  };
}
