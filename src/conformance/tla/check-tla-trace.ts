import type { CheckResult } from '../../core/contracts/checker.js';
import type { TraceEvent } from '../../core/history/trace.js';
import { count, grouped } from '../../core/kernel/count.js';
import { AssayError } from '../../core/kernel/errors.js';
import { unusedInputNote } from '../../core/kernel/notes.js';
import type { ActionEvent } from '../follow/events.js';
import { eventsOfFiles } from '../follow/itf.js';
import { conversionNote, convertedIfReference, withUncheckedRest } from '../follow/reference-raft.js';
import { checkRun, pathOf } from '../follow/run-trace.js';
import { checkFiles, type TraceCheckResult, type TraceFacts, type TraceFile } from '../follow/trace-files.js';
import { GaveUp, type Limits, withBridge } from './bridge.js';
import { Checker, type CheckerOptions, undecidedResult } from './checker.js';
import { GeneratedModel, type ModelOptions } from './model.js';
import { raftConstants, stepsOfRaftTla } from './ongardie-raft.js';
import { Sources } from './sources.js';
import { load } from './specification.js';
import { checkWithTraceModule, findTraceFileSetting } from './trace-module.js';
import { withWarnings } from './warnings.js';

type Options = ModelOptions & CheckerOptions & Limits;

/** Loading does not count against a run's budget: if it did, a large specification would start over in every run. */
const LOAD_MS = 60_000;

export interface TlaTraceOptions extends Options, TraceFacts {
  /** Path of the module. */
  readonly spec: string;
}

export interface TlaRunOptions extends Omit<ModelOptions, 'config'>, CheckerOptions {
  /** The module and its configuration: paths relative to the working directory, or file URLs. */
  readonly tla: string | URL;
  readonly config?: string | URL | undefined;
  /** A constant whose value is to be the set of the run's nodes. */
  readonly nodes?: string | undefined;
}

/**
 * Checks a trace against a specification in TLA+.
 *
 * @throws AssayError if there is no TLC, or if a file or a name is wrong; with file and line
 */
export function checkTlaTrace(targets: readonly string[], options: TlaTraceOptions): Promise<TraceCheckResult> {
  const sources = new Sources(options.spec);
  return checkFiles(targets, options, (files, notes) => judge(files, sources, options, notes));
}

/**
 * Checks the trace of a run. The runs of one thread share one Java, which keeps the specification loaded.
 *
 * @throws as {@link checkTlaTrace}
 */
export function checkTlaRun(
  trace: readonly TraceEvent[],
  { tla, config, nodes: constant, ...settings }: TlaRunOptions,
  run: { readonly nodes: readonly string[]; readonly inOrder: boolean; readonly budgetMs: number },
): Promise<CheckResult> {
  const members = run.nodes.map((node) => (/^[a-z]\w*$/i.test(node) ? node : JSON.stringify(node)));
  const options = {
    ...settings,
    config: config && pathOf(config),
    constants: { ...(constant && { [constant]: `{${members}}` }), ...settings.constants },
    timeoutMs: run.budgetMs,
    loadMs: LOAD_MS,
  };
  return checkRun(trace, run.inOrder, (files, notes) => judge(files, new Sources(pathOf(tla)), options, notes));
}

async function judge(
  files: readonly TraceFile[],
  sources: Sources,
  options: Options,
  notes: string[],
): Promise<CheckResult> {
  try {
    const inlet = findTraceFileSetting(sources);
    if (inlet === undefined) return await followFiles(files, sources, options, notes);
    if (options.unrecorded || options.maxStates) {
      notes.push(
        unusedInputNote('the limits on unrecorded steps and on states', `${sources.root} reads the trace by itself`),
      );
    }
    return await checkWithTraceModule(files, sources, inlet, { ...options, loadMs: 0 }, notes);
  } catch (error) {
    if (!(error instanceof GaveUp)) throw error;
    return undecidedResult(error.message);
  }
}

async function followFiles(
  files: readonly TraceFile[],
  sources: Sources,
  options: Options,
  notes: string[],
): Promise<CheckResult> {
  const converted = convertedIfReference(files);
  if (converted === undefined) {
    const model = new GeneratedModel(sources, options, 'follow');
    const events = eventsOfFiles(files, { init: model.init ?? 'Init', step: model.step ?? 'Next' }, notes);
    return followEvents(events, model, options, notes);
  }
  const constants = raftConstants(converted.nodes.length);
  if (![...Object.keys(constants), 'DuplicateMessage'].every((name) => sources.mentions(name))) {
    throw new AssayError(
      'bad-argument',
      `the trace has steps of Assay's Raft, and Assay can convert them only to the actions of raft.tla in ongardie/raft.tla`,
      `Pass that file or a copy of it to --spec, or record the actions of ${sources.file}, each with "action".`,
    );
  }
  const events = stepsOfRaftTla(converted);
  notes.push(conversionNote(converted, events.length, 'tla'));
  const model = new GeneratedModel(
    sources,
    { ...options, constants: { ...constants, ...options.constants } },
    'follow',
  );
  return withUncheckedRest(converted, await followEvents([events], model, options, notes));
}

function followEvents(
  files: readonly (readonly ActionEvent[])[],
  model: GeneratedModel,
  options: Options,
  notes: string[],
): Promise<CheckResult> {
  return withBridge({ cwd: model.sources.folder }, options, async (bridge, onLoaded) => {
    const description = await load(bridge, model);
    onLoaded();
    if (description.hasLiveness) notes.push('liveness properties were not checked, because a trace is finite');
    const checker = new Checker(bridge, model, description, files, options);
    if (checker.steps.ignored) notes.push(checker.steps.ignored);
    const result = await checker.check().catch((error) => {
      if (!(error instanceof GaveUp)) throw error;
      const { taken, steps } = checker.progress;
      return undecidedResult(
        `${error.message} Until then, TLC had accepted ${grouped(taken)} of ${count(steps, 'step')}.`,
      );
    });
    return withWarnings(result, [description.output, checker.output], model, notes);
  });
}
