import { rmSync } from 'node:fs';
import { join } from 'node:path';
import type { Anomaly, CheckResult } from '../../core/contracts/checker.js';
import { count } from '../../core/kernel/count.js';
import { anomalyOf, MismatchExplainer, pathLines, stateLines } from '../follow/stories.js';
import { type Bridge, GaveUp, type Limits, type Listener, withBridge } from './bridge.js';
import { Checker } from './checker.js';
import { loadError } from './load-error.js';
import { GeneratedModel, type ModelOptions } from './model.js';
import { parseState } from './printed-state.js';
import type { CheckedScope, Progress, RunLimits } from './requests.js';
import { resultOfSuccess } from './scope.js';
import { Sources } from './sources.js';
import { load } from './specification.js';
import { TlaFormatter } from './telling.js';
import { describeTlcMessage, isMessageOfKind, type Message, TlcOutput } from './tlc-output.js';
import { withWarnings } from './warnings.js';

const NO_PROGRESS: Progress = { depth: 0, generated: 0, distinct: 0, open: 0 };

export interface SearchOptions extends ModelOptions, Limits {
  readonly workers?: number | undefined;
  /** The search ends as unknown once TLC finds more distinct states. */
  readonly maxStates?: number | undefined;
  readonly onProgress?: ((progress: Progress) => void) | undefined;
}

/**
 * Has TLC explore every state of a model.
 *
 * @param notes gets TLC's warnings, unless the summary has them
 * @throws AssayError if there is no TLC, or the model does not load
 */
export async function checkTlaModel(file: string, options: SearchOptions, notes: string[] = []): Promise<CheckResult> {
  const { workers = 1, maxStates, onProgress } = options;
  const model = new GeneratedModel(new Sources(file), options, 'search');
  const output = new TlcOutput();
  let progress = NO_PROGRESS;
  const result = (verdict: CheckResult['verdict'], summary: string, anomalies: Anomaly[] = []): CheckResult => ({
    checker: 'tla-model',
    verdict,
    summary,
    anomalies,
    facts: { ...progress },
    ...(verdict === 'unknown' && { reason: 'undecided' }),
  });
  const found = await withBridge({ cwd: model.sources.folder }, options, async (bridge) => {
    const scope = await runTlc(bridge, model, ['-workers', `${workers}`], output, {
      maxStates,
      onProgress(now) {
        progress = { ...now, distinct: Math.min(now.distinct, maxStates ?? now.distinct) };
        onProgress?.(progress);
        if (now.distinct > progress.distinct) bridge.end(new GaveUp('TLC reached --max-states.'));
      },
    });
    progress = output.messages.reduce(progressAfter, progress);
    const { error } = output;
    if (error === undefined) return resultOfSuccess(scope, model, progress.distinct, result);
    const anomaly = await counterexampleOf(bridge, model, options, output, error);
    return result('invalid', `${anomaly.title}.`, [anomaly]);
  }).catch((error) => {
    if (!(error instanceof GaveUp)) throw error;
    return result(
      'unknown',
      `${error.message} Until then, TLC had found no violation in ${count(progress.distinct, 'state')}.`,
    );
  });
  return withWarnings(found, [output], model, notes);
}

/**
 * Runs TLC's model checker to its end, which is either a success or an error in the output.
 *
 * @throws AssayError if the model does not load; {@link GaveUp} if TLC lacks memory or time
 */
export async function runTlc(
  bridge: Bridge,
  model: GeneratedModel,
  more: readonly string[],
  output: TlcOutput,
  { onProgress, ...run }: RunLimits & Required<Pick<Listener, 'onProgress'>>,
): Promise<CheckedScope> {
  const folders = model.writeTo(bridge.folder, bridge.installation.libraries);
  const states = join(bridge.folder, 'states');
  const args = ['-tool', '-checkpoint', '0', '-metadir', states, ...more, join(bridge.folder, model.name)];
  const { scope } = await bridge.ask(
    'run',
    { folders, args, ...run },
    { read: (text) => output.read(text), onProgress },
  );
  rmSync(states, { recursive: true, force: true });
  const { error, shortage } = output;
  if (error && !output.first('searching') && !shortage) throw loadError(model, output, error.text);
  if (scope && !shortage && (error || output.first('success'))) return scope;
  const lack = new GaveUp(shortage ?? 'TLC ended without a result.');
  bridge.end(lack);
  throw lack;
}

function progressAfter(earlier: Progress, message: Message): Progress {
  const figure = (pattern: RegExp, otherwise: number) =>
    Number(pattern.exec(message.text)?.[1]?.replace(/\D/g, '') ?? otherwise);
  if (!isMessageOfKind(message, 'totals') && !isMessageOfKind(message, 'depth')) return earlier;
  return {
    depth: figure(/(?:Progress\(|search is )(\d+)/, earlier.depth),
    generated: figure(/([\d,.]+) states generated/, earlier.generated),
    distinct: figure(/([\d,.]+) distinct states/, earlier.distinct),
    open: figure(/([\d,.]+) states left/, earlier.open),
  };
}

/** @throws GaveUp if the error is no violation, but something that TLC cannot evaluate */
async function counterexampleOf(
  bridge: Bridge,
  model: GeneratedModel,
  options: ModelOptions,
  output: TlcOutput,
  error: Message,
): Promise<Anomaly> {
  const [headline = '', firstState] = error.text.split(/ by the initial state:\s*/);
  const said = describeTlcMessage(headline, model).replace(/\.$/, '');
  const kind = kindOf(error, output);
  if (kind === undefined) throw new GaveUp(`TLC cannot evaluate the model: ${said}.`);
  const printed = output.messages
    .filter((each) => isMessageOfKind(each, 'state'))
    .map(({ text }) => text.replace(/^.*\n/, ''));
  const states = firstState === undefined ? printed : [firstState];
  const invariants = options.invariants ?? (isMessageOfKind(error, 'invariant') ? undefined : []);
  const story =
    (await retold(bridge, new GeneratedModel(model.sources, { ...options, invariants }, 'follow'), states)) ??
    states.flatMap((state, index) => [`State ${index + 1}:`, ...state.split('\n').map((line) => `  ${line}`)]);
  const loop = Number(/^\d+/.exec(output.first('backToState')?.text ?? '')?.[0]);
  const forever = [
    ...(loop
      ? [
          `Then the model returns to ${loop > 1 ? `the state after step ${loop - 1}` : 'the first state'}, and repeats for ever.`,
        ]
      : []),
    ...(output.first('stuttering') ? ['Then the model takes no further step.'] : []),
  ];
  return anomalyOf(kind, `${said} after ${count(Math.max(states.length - 1, 0), 'step')}`, [...story, ...forever]);
}

function kindOf(error: Message, output: TlcOutput): string | undefined {
  if (isMessageOfKind(error, 'invariant'))
    return /(?:Invariant|[Pp]roperty) (\w+) is/.exec(error.text)?.[1] ?? 'property';
  if (isMessageOfKind(error, 'deadlock')) return 'deadlock';
  if (isMessageOfKind(error, 'temporal')) return 'liveness';
  if (isMessageOfKind(error, 'postcondition')) return 'postcondition';
  return output.first('assertion') || /first argument of Assert/.test(error.text) ? 'assertion' : undefined;
}

/**
 * Follows a counterexample like a trace, which gives the arguments and changes of its steps, and the false conjunct.
 * Undefined if that fails, as for a specification with random choices.
 */
async function retold(
  bridge: Bridge,
  model: GeneratedModel,
  printed: readonly string[],
): Promise<string[] | undefined> {
  const states = printed.map(parseState);
  if (states.length === 0 || states.includes(undefined)) return undefined;
  const description = await load(bridge, model);
  const { name: module, init = 'Init', step = description.next ?? 'Next' } = model;
  const events = states.map((state, index) => ({ action: index === 0 ? init : step, state, place: `state ${index}` }));
  const followed = await new Checker(bridge, model, description, [events], {}).follow(true, states.length);
  const telling = new TlaFormatter(model);
  const words = (_: number, call = step) => call;
  const start = [
    'First state:',
    ...(printed[0] as string)
      .split(/^\/\\ /m)
      .flatMap((part) => (part.trim() ? `  ${part.replace(/\s+/g, ' ').trim()}` : [])),
  ];
  if (followed.kind === 'followed') {
    const { path, state } = await bridge.ask('describeState', { module, id: followed.candidates[0]?.id as number });
    return [...start, ...pathLines(telling.path(path, words)), ...stateLines('Last state', state)];
  }
  const [stop] = followed.stops;
  if (stop?.kind !== 'violation') return undefined;
  const violation = telling.violation(await bridge.ask('explainViolation', { module, id: stop.id }), words);
  const told = new MismatchExplainer('TLC', step, 1).violation(violation);
  return states.length > 1 ? told.toSpliced(violation.failure ? 1 : 0, 0, ...start) : told;
}
