import { type CheckResult, NEVER_TAKEN } from '../../core/contracts/checker.js';
import { enumerated } from '../../core/kernel/count.js';
import type { ActionEvent } from '../follow/events.js';
import {
  DEFAULT_MAX_STATES,
  type FollowResult,
  hasSeveralOrders,
  type StateIdentity,
  searchInterleavings,
} from '../follow/orders.js';
import { coverageOf } from '../follow/run-trace.js';
import { MismatchExplainer, type PrintedDeadEnd, stepInWords } from '../follow/stories.js';
import { type TraceFindings, verdictOf } from '../follow/verdict.js';
import type { Bridge } from './bridge.js';
import type { GeneratedModel } from './model.js';
import type { CandidateState, ModelDescription, Settings, Undecided } from './requests.js';
import { type ResolvedStep, StepResolver } from './steps.js';
import { MAX_STORY_STEPS, TlaFormatter, withRandomnessCaveat } from './telling.js';
import { TlcOutput } from './tlc-output.js';

export const CHECKER_NAME = 'tla-steps';

/** The result of a check that TLC did not finish. */
export function undecidedResult(summary: string): CheckResult {
  return { checker: CHECKER_NAME, verdict: 'unknown', reason: 'undecided', summary, anomalies: [], facts: {} };
}

export interface CheckerOptions {
  /** Actions that the code takes without recording them. */
  readonly unrecorded?: readonly string[] | undefined;
  /** How many of those may come before each event. Default: 1. */
  readonly maxUnrecorded?: number | undefined;
  /** Maximum number of states that may match the trace at any one point. Beyond it, the verdict is unknown. */
  readonly maxStates?: number | undefined;
}

type Stop = { readonly step: ResolvedStep; readonly from: readonly CandidateState[] } & (
  | { readonly kind: 'refused' }
  | { readonly kind: 'violation'; readonly id: number }
  | ({ readonly kind: 'undecided' } & Undecided)
);

const IDENTITY: StateIdentity<CandidateState> = {
  hashOf: ({ fingerprint }) => Number.parseInt(fingerprint.slice(-8), 16),
  isSame: (one, other) => one.fingerprint === other.fingerprint && one.isClean === other.isClean,
};

/** Follows the events of one trace in a model that TLC has loaded. */
export class Checker {
  /** What TLC prints while it takes the steps. */
  readonly output = new TlcOutput();
  private readonly module: string;
  readonly steps: StepResolver;
  private readonly first: ResolvedStep;
  private readonly others: readonly (readonly ResolvedStep[])[];
  private readonly settings: Omit<Settings, 'isFrugal'>;
  private readonly stories: MismatchExplainer;
  private readonly telling: TlaFormatter;
  /** For each step that was taken, the specification's actions that explain it. */
  private readonly taken = new Map<ResolvedStep, readonly string[]>();
  private mostStates = 1;

  /** @throws AssayError if an option or an event does not fit the names of the specification */
  constructor(
    private readonly bridge: Bridge,
    private readonly model: GeneratedModel,
    private readonly description: ModelDescription,
    files: readonly (readonly ActionEvent[])[],
    options: CheckerOptions,
  ) {
    const { unrecorded = [], maxUnrecorded = 1, maxStates = DEFAULT_MAX_STATES } = options;
    const { sources, init = 'Init', step = description.next ?? 'Next' } = model;
    this.module = model.name;
    this.steps = new StepResolver(description, { module: sources.root, init, step });
    ({ first: this.first, others: this.others } = this.steps.ofFiles(files, `the start of ${sources.file}`));
    this.settings = {
      maxStates,
      unrecorded: unrecorded.flatMap((name) => this.steps.actionsCalled(name)),
      maxUnrecorded: unrecorded.length > 0 ? maxUnrecorded : 0,
      toldSteps: MAX_STORY_STEPS,
    };
    this.stories = new MismatchExplainer('TLC', step, maxStates);
    this.telling = new TlaFormatter(model);
  }

  /**
   * With unrecorded steps, it first tries them only where an event needs them, which keeps the states few. That can
   * prove a trace valid. To refuse one, it must try them everywhere.
   */
  async check(): Promise<CheckResult> {
    const frugal = await this.verdict(true);
    if (frugal.verdict === 'valid' || this.settings.maxUnrecorded === 0) return frugal;
    const full = await this.verdict(false);
    const [suspect] = frugal.anomalies;
    if (full.verdict !== 'unknown' || suspect === undefined) return full;
    const hint = `A narrower search, which inserts unrecorded steps only where needed, found a possible violation: ${suspect.title}. ${suspect.story[0]}`;
    return { ...full, summary: `${full.summary} ${hint}` };
  }

  /** How far the check has come: "12 of 40 steps". */
  get progress(): { taken: number; steps: number } {
    return { taken: Math.max(this.taken.size - 1, 0), steps: this.steps.all.length - 1 };
  }

  /** Follows the events. A story can tell the last `toldSteps` steps to each candidate. */
  async follow(isFrugal: boolean, toldSteps = MAX_STORY_STEPS): Promise<FollowResult<CandidateState, Stop>> {
    await this.bridge.ask('begin', { module: this.module, ...this.settings, isFrugal, toldSteps });
    this.taken.clear();
    const forgets = !hasSeveralOrders(this.others);
    const search = searchInterleavings<ResolvedStep, CandidateState, Stop>(
      this.first,
      this.others,
      IDENTITY,
      this.settings.maxStates,
    );
    let move = search.next();
    while (!move.done) move = search.next(await this.take(...move.value, forgets));
    return move.value;
  }

  private async take(
    from: readonly CandidateState[],
    step: ResolvedStep,
    forgets: boolean,
  ): Promise<readonly CandidateState[] | Stop> {
    const answer = await this.bridge.ask('take', this.move(from, step, forgets), this.output);
    if ('undecided' in answer) return { kind: 'undecided', step, from, ...answer.undecided };
    const { candidates } = answer;
    const [first] = candidates;
    if (first === undefined) return { kind: 'refused', step, from };
    this.mostStates = Math.max(this.mostStates, candidates.length);
    this.taken.set(
      step,
      first.actions.filter((action) => candidates.every(({ actions }) => actions.includes(action))),
    );
    return candidates.some(({ isClean }) => isClean) ? candidates : { kind: 'violation', step, from, id: first.id };
  }

  private move(from: readonly CandidateState[], { request }: ResolvedStep, forgets: boolean) {
    return { module: this.module, from: from.map(({ id }) => id), step: request, forgets };
  }

  private async verdict(isFrugal: boolean): Promise<CheckResult> {
    const { sources } = this.model;
    const ending = await this.ending(await this.follow(isFrugal));
    const { random } = await this.bridge.ask('draws', { module: this.module });
    const found = verdictOf({
      checker: CHECKER_NAME,
      title: `${sources.root} in ${sources.file}`,
      stories: this.stories,
      files: this.others,
      invariants: this.description.invariants,
      facts: {
        comparedValues: this.steps.all.reduce((sum, { request }) => sum + request.observed.length, 0),
        mostStates: this.mostStates,
      },
      ending,
    });
    const result = withRandomnessCaveat(found, random, sources, this.description.invariants);
    const times = new Map(this.description.actions.map((action) => [action, 0]));
    for (const action of [...this.taken.values()].flat()) times.set(action, (times.get(action) ?? 0) + 1);
    const never = [...times].flatMap(([action, taken]) => (taken === 0 ? action : []));
    const untaken = result.verdict === 'valid' && never.length > 0 ? ` Never taken: ${enumerated(never)}.` : '';
    const facts = { ...result.facts, [NEVER_TAKEN]: never.join(', ') };
    const events = this.others
      .flat()
      .flatMap((step) => (this.taken.has(step) && step.request.action.length > 0 ? step.event : []));
    return { ...result, summary: result.summary + untaken, facts, coverage: coverageOf(events, times) };
  }

  private async ending(followed: FollowResult<CandidateState, Stop>): Promise<TraceFindings['ending']> {
    if (followed.kind === 'followed') {
      const suspect = followed.candidates.find(({ mayViolate }) => mayViolate);
      return { kind: 'followed', possible: suspect && (await this.violation(suspect.id)) };
    }
    const stops: PrintedDeadEnd[] = [];
    for (const stop of followed.stops) stops.push(await this.told(stop));
    const why =
      typeof followed.unknownReason === 'object' ? await this.told(followed.unknownReason) : followed.unknownReason;
    return { ...followed, stops, unknownReason: why };
  }

  private async told(stop: Stop): Promise<PrintedDeadEnd> {
    if (stop.kind === 'violation') return this.violation(stop.id);
    const step = this.steps.told(stop.step);
    if (stop.kind === 'undecided') {
      return { ...stop, step, reason: this.telling.undecided(stop), isFirst: stop.step === this.first };
    }
    const { reasons, before } = await this.bridge.ask('explainRefusal', this.move(stop.from, stop.step, false));
    return { kind: 'refused', step, reasons: this.telling.reasons(reasons), before, from: stop.from.length };
  }

  private async violation(id: number): Promise<Extract<PrintedDeadEnd, { kind: 'violation' }>> {
    const violation = await this.bridge.ask('explainViolation', { module: this.module, id });
    const told = this.telling.violation(violation, (event, call) => {
      const step = this.steps.all[event];
      if (step === undefined) return `${call ?? 'a step'}, not recorded`;
      return stepInWords(call ? { event: step.event, action: call, args: [], picks: [] } : this.steps.told(step));
    });
    const { invariant, path } = violation;
    const unrecorded = { event: { place: 'between two events' }, action: path.steps.at(-1)?.call ?? 'a step' };
    const step = this.steps.all[violation.event];
    return {
      kind: 'violation',
      ...told,
      invariant,
      step: step ? this.steps.told(step) : { ...unrecorded, args: [], picks: [] },
    };
  }
}
