import { type Anomaly, type CheckResult, LIKELY_CAUSE, NOT_TESTED } from '../../../core/contracts/checker.js';
import type { Consistency } from '../../../core/contracts/consistency.js';
import { consistencyProperties } from '../../../core/contracts/judged-properties.js';
import { isOperation, type RunEvent, type Value } from '../../../core/history/events.js';
import { OperationPairer, type PairedOperation } from '../../../core/history/pairing.js';
import { count } from '../../../core/kernel/count.js';
import { showTime } from '../../../core/kernel/units.js';
import { worthListing } from '../../common/listed-anomalies.js';
import { EXECUTED_TWICE_FACT, SECOND_EXECUTION_ADVICE } from '../../common/second-execution-advice.js';
import {
  type CheckResult as Checked,
  type CheckOptions,
  check,
  knownBeginning,
  type Model,
  type Operation,
  type Scalar,
} from '../../linearizability-checker/index.js';
import type { WeakerModelResult } from '../../linearizability-checker/weaker-models/result.js';
import { weakerModels } from '../../linearizability-checker/weaker-models/weaker-models.js';
import { finalReadAsRead } from '../../models/event-pairs.js';
import { CAS_MISMATCH, NIL_READ_ERROR, UNEXPLAINED_ERROR } from '../../models/history-words.js';
import {
  type ObjectModel,
  type ObjectName,
  type OperationOutput,
  withObjectModel,
} from '../../models/linearizable-objects.js';
import { machineModel, type StateMachine } from '../../models/state-machine.js';
import type { ClientOperation, OperationOutcome } from './client-operation.js';
import { detailsOf, type LinearizabilityChecker, type LinearizabilityDetails } from './details.js';
import { etcdChecker } from './etcd/checker.js';
import { explainingInitialValue, type InitialValue } from './initial-value.js';
import { describeLimitReached } from './limits.js';
import { judgedByWeakerModel } from './promise.js';
import { type KeyResult, type KeyViolation, type LinearizabilityResult, resultOf } from './result.js';
import { explainingSecondExecution } from './second-execution.js';
import { describeObjectViolation } from './stories/any-object.js';
import { objectStates } from './stories/object-states.js';
import type { RecordedOperation as RegisterOperation } from './stories/recorded.js';
import { describeViolation } from './stories/registers-and-lists.js';
import { classifySetRead, type SetOperation } from './stories/sets.js';
import { describeWeakerModels } from './stories/weaker-models.js';
import { StreamingCheck } from './streaming-check.js';
import { UnjudgedRefusals } from './unjudged-refusals.js';

export interface LinearizabilityOptions<State extends object = object> {
  /** The name of a built-in model, or your own. */
  readonly model: ObjectName | StateMachine<State>;
  /** The initial value of every object of a built-in model. Default: null, an empty collection, 0 or a free lock, depending on the model. */
  readonly initial?: Value;
  /** Whether the history is a file's, for which the user can pass `--initial`. Default: it is that of a run. */
  readonly isOfFile?: boolean;
  /**
   * What the objects promise. With `sequential` or `eventual`, a history that is not linearizable is judged by the weaker
   * promise. Default: `linearizable`.
   */
  readonly promise?: Consistency | undefined;
  /**
   * Up to this many operations, the history is kept in memory and checked at its end. A longer history is checked as a
   * stream, while it is read. Default: 200,000.
   */
  readonly kept?: number;
  /** Whether the history has no order in time. A story then says nothing of prefixes or sessions. Default: false. */
  readonly unordered?: boolean;
  /** Checks a history that is kept in memory. Default: `check` on the current thread. */
  readonly judge?: CheckFunction;
}

/** `check`, or a replacement with the same result, for example on worker threads. */
export type CheckFunction = <State, Input, Output>(
  model: Model<State, Input, Output>,
  operations: readonly Operation<Input, Output>[],
  options: CheckOptions,
) => Checked | Promise<Checked>;

/** A story with more operations than this gets a brief version as well. */
const LONG_STORY = 15;
/** Maximum number of operations in a brief story. */
const BRIEF_STORY = 12;
/** A story that needs context also tells so many of the latest updates before the violation. */
const LEADING_UPDATES = 6;
/** Time for finding a brief story, in milliseconds. */
const BRIEF_MS = 1000;
/**
 * How many keys' violations are listed. In a short history, more are explained, and listed if they are of another kind.
 */
const EXPLAINED_KEYS = { listed: 3, most: 20, shortHistory: 20_000 } as const;
/** Default of {@link LinearizabilityOptions.kept}. */
const KEPT = 200_000;
/** The weaker models may take this share of the remaining time, and no more than this many milliseconds. */
const WEAKER_SHARE = 0.25;
const WEAKER_MS = 3000;
/** Time for trying second executions of one key's updates, in milliseconds. */
const SECOND_EXECUTION_MS = 1000;
/** Kinds of violations that a second execution of an older write explains in almost any history. */
const MISSED_WRITES = ['stale-read', 'lost-write'];

/**
 * Checks that each key behaves like a single object: every operation takes effect at one moment between its invocation
 * and its completion.
 *
 * - An operation with an unknown outcome may take effect at any time after its invocation, or never.
 * - A failed operation has no effect. Two kinds of failures still say something about the object: a compare-and-set
 *   that fails with `cas-mismatch`, and a transfer that is refused because an account is missing or has too little.
 *
 * @example checkers: () => [linearizability({ model: 'cas-register' })]
 */
export function linearizability<State extends object>(options: LinearizabilityOptions<State>): LinearizabilityChecker {
  if (typeof options.model !== 'string') return new ObjectChecker(machineModel(options.model), options);
  const checker = withObjectModel<LinearizabilityChecker>(
    options.model,
    options.initial,
    (object) => new ObjectChecker(object, options),
  );
  return options.model === 'etcd' ? etcdChecker(checker) : checker;
}

export type { LinearizabilityChecker };

class ObjectChecker<State, Input extends { readonly f: string; readonly key?: string }, Output extends OperationOutput>
  implements LinearizabilityChecker
{
  readonly name = 'linearizability';
  readonly reads = 'history';
  readonly class = 'safety';
  private readonly pairing = new OperationPairer();
  private recorded: ClientOperation<Input, Output>[] = [];
  /** Set once there are too many operations to keep. */
  private streaming: StreamingCheck<State, Input, Output, ClientOperation<Input, Output>> | undefined;
  /** Failed updates. If a read returns the value of one of them, the story names that update. */
  private readonly refused: ClientOperation<Input, Output>[] = [];
  private readonly unjudged: UnjudgedRefusals | undefined;
  private acknowledged = 0;
  /** Whether any answer reveals something about the object's state. */
  private wasObserved = false;
  private answered = 0;
  private unknownOutcomes = 0;
  private result: LinearizabilityResult<ClientOperation<Input, Output>> | undefined;
  private weaker: readonly WeakerModelResult[] | undefined;
  private initialValue: InitialValue | undefined;

  constructor(
    private readonly object: ObjectModel<State, Input, Output>,
    private readonly options: LinearizabilityOptions,
  ) {
    if (typeof options.model !== 'string') this.unjudged = new UnjudgedRefusals(options.model.refusals);
  }

  /** Unlike the weaker promises, linearizability holds for a history if it holds for each object (Herlihy and Wing). */
  get interimCheck(): 'changed-keys' | undefined {
    const { promise = 'linearizable' } = this.options;
    return promise === 'linearizable' && this.object.model.partition ? 'changed-keys' : undefined;
  }

  private get isUsersModel(): boolean {
    return typeof this.options.model !== 'string';
  }

  private get hasOwnStories(): boolean {
    return ['cas-register', 'append-list'].includes(this.object.model.name);
  }

  observe(event: RunEvent): void {
    if (!isOperation(event)) return;
    const pair = this.pairing.observe(event);
    if (pair) this.recordAll(pair);
  }

  conclude(budgetMs: number): CheckResult | Promise<CheckResult> {
    for (const pair of this.pairing.pending()) this.recordAll(pair);
    if (this.streaming) return this.concluded(this.streaming.conclude(budgetMs), budgetMs);
    const { model } = this.object;
    const { judge = check } = this.options;
    const { listed, most, shortHistory } = EXPLAINED_KEYS;
    // All violations of a user's model are of one kind.
    const explain = this.recorded.length <= shortHistory && !this.isUsersModel ? most : listed;
    const checked = judge(model, this.recorded, { timeoutMs: budgetMs, explain });
    const concluded = (result: Checked) => this.concluded(resultOf(model, this.recorded, result), budgetMs);
    return checked instanceof Promise ? checked.then(concluded) : concluded(checked);
  }

  private concluded(result: LinearizabilityResult<ClientOperation<Input, Output>>, budgetMs: number): CheckResult {
    this.result = result;
    const { promise = 'linearizable' } = this.options;
    // For a user's model, the weaker models have only the general search, which mostly runs out of time.
    const wantsWeaker = promise !== 'linearizable' || !this.isUsersModel;
    const leftMs = Math.max(0, budgetMs - result.effort.elapsedMs);
    if (result.verdict === 'illegal' && !this.streaming && wantsWeaker) {
      const timeoutMs = promise === 'linearizable' ? Math.min(WEAKER_MS, WEAKER_SHARE * leftMs) : leftMs;
      if (!this.options.unordered) this.weaker = weakerModels(this.object.model, this.recorded, { timeoutMs });
      this.initialValue = this.explainingInitialValue(result, timeoutMs);
    }
    // Add the results for the weaker models only to the first anomaly, because they are about the whole history.
    const weakerModelLines = this.weaker ? describeWeakerModels(this.weaker) : [];
    const explained = new Map(
      result.partitions.flatMap((partition) => this.anomaly(partition).map((anomaly) => [anomaly, partition] as const)),
    );
    const listed = worthListing(explained.keys(), EXPLAINED_KEYS.listed);
    const budget = { states: result.effort.states, timeoutMs: Math.min(SECOND_EXECUTION_MS, leftMs / listed.length) };
    const repeats = listed.map((anomaly) => this.secondExecution(anomaly, explained.get(anomaly), budget));
    const anomalies = listed.map((anomaly, index) =>
      withMore(anomaly, [repeats[index]?.sentence ?? [], index === 0 ? weakerModelLines : []].flat()),
    );
    const [repeat] = repeats;
    // An unusual initial value explains the same history only by coincidence.
    if (repeat && !this.initialValue?.common && !this.initialValue?.isLikely) this.initialValue = undefined;
    const verdict = this.verdictOf(result);
    const decided = verdict !== 'unknown';
    const warning = verdict === 'valid' && this.unjudged?.warning();
    const judged: CheckResult = {
      checker: this.name,
      verdict,
      ...(result.verdict === 'legal' && !decided && { reason: 'thin-evidence' }),
      ...(warning && { caveat: 'warning' }),
      ...(verdict === 'valid' && !this.wasObserved && { caveat: 'not-judged' }),
      summary: [
        this.summary(result, anomalies),
        ...(warning ? [warning] : []),
        ...(repeat?.isLikely ? [repeat.sentence] : []),
        ...(this.initialValue ? [this.initialValue.text] : []),
      ].join(' '),
      anomalies: decided ? anomalies : [],
      facts: {
        model: this.object.model.name,
        operations: result.effort.operations,
        acknowledged: this.acknowledged,
        unknownOutcomes: this.unknownOutcomes,
        keys: result.partitions.length,
        statesVisited: result.effort.states,
        ...(verdict === 'valid' && this.acknowledged === 0 && { [NOT_TESTED]: 'no operation was acknowledged' }),
        ...(repeat?.isLikely && { [EXECUTED_TWICE_FACT]: repeat.update }),
        ...(this.initialValue?.isLikely && !this.options.isOfFile && { [LIKELY_CAUSE]: this.initialValue.inRun }),
        ...Object.fromEntries(
          Object.entries(result.effort.algorithms).map(([algorithm, keys]) => [`keys by ${algorithm}`, keys]),
        ),
      },
      properties: consistencyProperties(promise, result.effort.operations),
    };
    if (promise === 'linearizable') return judged;
    return judgedByWeakerModel(promise, judged, this.weaker ?? [], (index) => {
      const operation = this.recorded[index] as ClientOperation<Input, Output>;
      return { ...operation, text: this.textOf(operation) };
    });
  }

  private verdictOf({ verdict }: LinearizabilityResult<unknown>): CheckResult['verdict'] {
    if (verdict === 'legal' && this.lacksEvidence()) return 'unknown';
    return VERDICTS[verdict];
  }

  private explainingInitialValue(
    { partitions }: LinearizabilityResult<ClientOperation<Input, Output>>,
    timeoutMs: number,
  ): InitialValue | undefined {
    const wrong = partitions.find(({ violation }) => violation !== undefined)?.violation?.all;
    const { model, initial } = this.options;
    if (typeof model !== 'string' || initial !== undefined || wrong === undefined) return undefined;
    return explainingInitialValue(model, this.recorded, wrong, timeoutMs);
  }

  /** Says which update would explain the anomaly's key if it was executed twice. */
  private secondExecution(
    { kind }: Anomaly,
    partition: KeyResult<ClientOperation<Input, Output>> | undefined,
    budget: { readonly states: number; readonly timeoutMs: number },
  ): { readonly update: string; readonly sentence: string; readonly isLikely: boolean } | undefined {
    const { model, promise = 'linearizable' } = this.options;
    // A streaming check has discarded the start of the history. etcd's checker explains its violations itself.
    if (!partition?.violation || this.streaming || model === 'etcd' || promise !== 'linearizable') return undefined;
    const found = explainingSecondExecution(this.object.model, partition.violation, budget);
    if (found === undefined) return undefined;
    const { input, process, call } = found.update;
    const update = `process ${process}'s ${this.object.model.describe?.(input, undefined) ?? input.f} from ${showTime(call)}`;
    const object = nameOf(partition.key);
    if (found.isLate && MISSED_WRITES.includes(kind)) {
      const sentence = `A second execution of ${update}, after its answer, would explain the history of ${object} too.`;
      return { update, sentence, isLikely: false };
    }
    const sentence = `A second execution of ${update} would explain the history of ${object}. ${SECOND_EXECUTION_ADVICE}`;
    return { update, sentence, isLikely: true };
  }

  details(): LinearizabilityDetails | undefined {
    if (this.result === undefined) return undefined;
    const details = detailsOf(this.result, this.object.model.name, (operation) => this.textOf(operation));
    return { ...details, ...(this.weaker && { weakerModels: this.weaker }) };
  }

  private textOf({ input, output }: ClientOperation<Input, Output>): string {
    return this.object.model.describe?.(input, output) ?? input.f;
  }

  private recordAll(given: PairedOperation): void {
    const pair = this.isUsersModel ? given : finalReadAsRead(given);
    if (this.object.expand) for (const each of this.object.expand(pair)) this.record(each);
    else this.record(pair);
  }

  private record(pair: PairedOperation): void {
    const { process } = pair.invoke;
    const end: OperationOutcome = pair.completion?.kind ?? 'pending';
    const { input, output, call, return: returned } = this.object.interpret(pair);
    const node = end === 'ok' ? pair.completion?.node : undefined;
    // Build the object field by field, because object spread would make it three times as large.
    const operation =
      returned === undefined
        ? { input, call, process, end }
        : output === undefined
          ? { input, call, return: returned, process, end, node }
          : { input, output, call, return: returned, process, end, node };
    this.unjudged?.observe(pair);
    if (isAnswer(pair)) this.answered++;
    // The model ignores a failure without an output, such as a read of nil.
    this.wasObserved ||=
      isAnswer(pair) && (end === 'ok' || output !== undefined) && !isBlindUpdate(pair, input.f, output);
    if (end === 'ok') this.acknowledged++;
    else if (end !== 'fail') this.unknownOutcomes++;
    if (end !== 'fail' || output !== undefined) this.keep(operation);
    else if (!this.streaming && !this.object.model.readOnly?.(input, undefined)) this.refused.push(operation);
  }

  private keep(operation: ClientOperation<Input, Output>): void {
    if (this.streaming) {
      this.streaming.add(operation, this.pairing.earliestOutstandingUs);
      return;
    }
    this.recorded.push(operation);
    if (this.recorded.length < (this.options.kept ?? KEPT)) return;
    this.streaming = new StreamingCheck(this.object.model);
    for (const each of this.recorded) this.streaming.add(each, Number.NEGATIVE_INFINITY);
    this.recorded = [];
  }

  private lacksEvidence(): boolean {
    return this.answered === 0;
  }

  private anomaly({
    key,
    violation,
  }: LinearizabilityResult<ClientOperation<Input, Output>>['partitions'][number]): Anomaly[] {
    if (violation === undefined) return [];
    const { forced, minimal } = violation;
    const origins = this.needsContext(violation) ? this.leadingUpdates(violation) : violation.origins;
    const whole = this.describe(key, violation, forced, origins, minimal);
    const hasNoKey = key === '' && this.recorded.some(({ input }) => input.key);
    const closing = [
      ...(hasNoKey ? [NO_KEY] : []),
      ...(this.options.unordered ? [] : this.linearizablePart(key, violation)),
    ];
    const length = new Set([...forced, ...origins]).size;
    // Skip the replay of states after a streaming check. It has discarded the beginning of the history, so its order
    // does not start from the initial state.
    const states = this.streaming
      ? undefined
      : objectStates(this.object.model, nameOf(key), violation, (operation) => this.textOf(operation));
    return [
      {
        ...whole,
        story: [...whole.story, ...closing],
        ...(states && { states }),
        ...(length > LONG_STORY && { brief: [...this.briefStory(key, violation, whole.story), ...closing.slice(-1)] }),
      },
    ];
  }

  /** A read of too high a count is wrong whatever the increments returned, so the contradiction has none of them. */
  private needsContext({ forced, origins }: KeyViolation<ClientOperation<Input, Output>>): boolean {
    const isBare = origins.length === 0 && (forced.length === 1 || !forced.some(this.isUpdate));
    return this.isUsersModel || (isBare && !this.hasOwnStories);
  }

  private readonly isUpdate = ({ input, output }: ClientOperation<Input, Output>): boolean =>
    !this.object.model.readOnly?.(input, output);

  /** The latest updates that began before the violation was proven. */
  private leadingUpdates({
    all,
    forced,
    prefix,
  }: KeyViolation<ClientOperation<Input, Output>>): ClientOperation<Input, Output>[] {
    const provenUs = Math.max(...forced.map((each) => each.return ?? each.call));
    // The story of a user's model goes on with the state after this order.
    const earlier = this.isUsersModel ? (prefix?.order ?? []) : all.filter(({ call }) => call < provenUs);
    return earlier.filter(this.isUpdate).slice(-LEADING_UPDATES);
  }

  private describe(
    key: string,
    violation: KeyViolation<ClientOperation<Input, Output>>,
    forced: readonly ClientOperation<Input, Output>[],
    origins: readonly ClientOperation<Input, Output>[],
    minimal: boolean,
  ): Anomaly {
    if (!this.hasOwnStories) {
      const shown = [...new Set([...origins, ...forced])].sort((left, right) => left.call - right.call);
      const context = this.needsContext(violation) ? origins.filter((each) => !forced.includes(each)) : [];
      // The cast is safe: the built-in model of this name has only operations of sets.
      const asSet = (operations: readonly unknown[]) => operations as readonly SetOperation[];
      const isSet = this.options.model === 'set';
      return describeObjectViolation({
        key,
        classified: isSet ? classifySetRead(key || 'the set', asSet(forced), asSet(violation.all)) : undefined,
        ...(!this.isUsersModel && context.length === 0 && { minimal }),
        operations: shown.map((operation) => ({
          process: operation.process,
          text: this.textOf(operation),
          call: operation.call,
          ...(operation.return !== undefined && { return: operation.return }),
          ...(context.includes(operation) && { isContext: true }),
        })),
      });
    }
    // The cast is safe: these two models have only register and list operations.
    const asRegister = (operations: readonly ClientOperation<Input, Output>[]) =>
      operations as readonly unknown[] as RegisterOperation[];
    return describeViolation({
      key: nameOf(key),
      initial: (this.object.model.init ?? null) as Scalar,
      forced: asRegister(forced),
      minimal,
      all: asRegister(violation.all),
      complete: this.streaming === undefined,
      refused: asRegister(this.refused.filter(({ input }) => (input.key ?? '') === key)),
      // If the value is probably the initial value of all keys, do not suggest that it leaked from another key.
      ofOtherKeys: this.initialValue?.isLikely
        ? []
        : asRegister(this.recorded.filter(({ input }) => (input.key ?? '') !== key)),
    });
  }

  /**
   * Shortens a long story by starting it at a time when the object's state is certain. If there is no such time, keeps
   * only the last steps.
   */
  private briefStory(
    key: string,
    violation: KeyViolation<ClientOperation<Input, Output>>,
    story: readonly string[],
  ): readonly string[] {
    const { model } = this.object;
    const { all } = violation;
    const options = { most: BRIEF_STORY, timeoutMs: BRIEF_MS };
    // Skip this after a streaming check: `knownBeginning` needs the start of the history, which was discarded.
    const known = this.streaming ? undefined : knownBeginning(model, all, options);
    if (known === undefined) {
      const left = story.length - 1 - BRIEF_STORY;
      return [`${count(left, 'operation')} came before these. ${FULL_STORY}`, ...story.slice(left)];
    }
    const operations = known.operations.flatMap((index) => all[index] ?? []);
    return [
      `At ${showTime(known.time)}, after ${count(known.before, 'operation')}, ${nameOf(key)} ${this.stateText(known.state, 'was', 'held')}. ${FULL_STORY}`,
      ...this.describe(key, violation, operations, [], true).story.slice(0, -1),
      'From that state on, no order of these operations explains all their results.',
    ];
  }

  /** Sentences that say up to which time the history is linearizable. */
  private linearizablePart(key: string, violation: KeyViolation<ClientOperation<Input, Output>>): string[] {
    const { since, failedAt, prefix } = violation;
    const object = nameOf(key);
    const lines: string[] = [];
    if (since !== undefined)
      lines.push(`The operations contradict each other regardless of what ${object} held at ${showTime(since)}.`);
    if (failedAt && prefix) {
      const state = this.stateText(prefix.state, 'was', 'held');
      const held = state.length <= 90 ? `. In one valid order, ${object} then ${state}` : '';
      const until = showTime(failedAt.return ?? failedAt.call);
      // If the order has the operation itself, the state is not the one that it met.
      const isBefore = held !== '' && !prefix.order.includes(failedAt);
      const expected = isBefore ? this.object.expected?.(prefix.state as State, failedAt.input) : undefined;
      const there = expected === undefined ? '' : ` In that state, the model returns ${expected}.`;
      lines.push(
        `Before ${until}, the history of ${object} was linearizable: ${count(prefix.operations, 'operation')} had returned${held}.${there}`,
      );
    }
    return lines;
  }

  /** Describes a state with its verb, such as "held 3" or "was free". */
  private stateText(state: unknown, was: string, held: string): string {
    const { describeState } = this.object.model;
    const text = describeState ? describeState(state as State) : (JSON.stringify(state) ?? 'something');
    return `${describeState ? was : held} ${text}`;
  }

  private summary(
    { effort, partitions }: LinearizabilityResult<ClientOperation<Input, Output>>,
    anomalies: readonly Anomaly[],
  ): string {
    const { operations } = effort;
    const keys = partitions.length;
    const scope = `${count(operations, 'operation')} over ${count(keys, 'key')}`;
    const wrong = partitions.filter((partition) => partition.verdict === 'illegal').length;
    if (wrong > 0) {
      const others = wrong > 1 ? ` (in total, ${wrong} of ${keys} keys are not linearizable)` : '';
      return `Not linearizable: ${anomalies[0]?.title ?? 'no order of the operations explains their results'}${others}.`;
    }
    const undecided = partitions.filter((partition) => partition.verdict === 'unknown').length;
    if (this.lacksEvidence()) return 'No operation was acknowledged, so there is nothing to check.';
    const limit = partitions.some((partition) => partition.undecided?.reason.endsWith('memory')) ? 'memory' : 'time';
    const wayOut = this.isUsersModel
      ? ' Give each key fewer operations: each unknown outcome multiplies the number of orders to search.'
      : '';
    if (undecided > 0) return describeLimitReached(limit, `${undecided} of ${keys} keys (${scope})`) + wayOut;
    if (this.acknowledged === 0) return `${scope}: linearizable, but no operation was acknowledged.`;
    const holds = `${scope} ${operations === 1 ? 'is' : 'are'} linearizable`;
    return this.wasObserved ? `${holds}.` : `${holds}, but no read succeeded, so that result proves little.`;
  }
}

/** Whether the answer to an update at most confirms it or repeats its argument. `f` and `output` are the model's. */
function isBlindUpdate({ invoke, completion }: PairedOperation, f: string, output: unknown): boolean {
  // With `true`, these say that they have changed something.
  const mayTell = ['add', 'remove', 'delete'].includes(f);
  if (!mayTell && !['write', 'put', 'append', 'enqueue', 'push'].includes(f)) return false;
  if (output === undefined || output === null || (output === true && !mayTell)) return true;
  const answer = completion?.value ?? null;
  return answer === null || JSON.stringify(answer) === JSON.stringify(invoke.value);
}

/**
 * Whether the completion is an answer from the object, not a timeout or another error. A compare-and-set that failed
 * without a reason counts too: it probably found another value.
 */
function isAnswer({ invoke, completion }: PairedOperation): boolean {
  if (completion?.kind !== 'fail') return completion?.kind === 'ok';
  const { error } = completion;
  return error === NIL_READ_ERROR || error === CAS_MISMATCH || (invoke.f === 'cas' && error === UNEXPLAINED_ERROR);
}

const NO_KEY = 'These requests have no key, unlike others, so they count as operations on a separate object.';

const FULL_STORY = "The full story is in the output of --json and in a run's report.";

const VERDICTS = { legal: 'valid', illegal: 'invalid', unknown: 'unknown' } as const satisfies Readonly<
  Record<Checked['verdict'], CheckResult['verdict']>
>;

function withMore(anomaly: Anomaly, steps: readonly string[]): Anomaly {
  const { story, brief } = anomaly;
  return { ...anomaly, story: [...story, ...steps], ...(brief && { brief: [...brief, ...steps] }) };
}

/** The key's name in messages. If a history has only one object, its key may be empty. */
function nameOf(key: string): string {
  return key === '' ? 'the object' : key;
}
