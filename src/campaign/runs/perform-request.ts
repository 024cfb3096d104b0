import { recoveryMsOf } from '../../checkers/liveness/availability.js';
import { type Checker, idleChecker } from '../../core/contracts/checker.js';
import { RAFT_MESSAGES } from '../../core/contracts/program.js';
import { declaredMessages } from '../../core/contracts/quorums.js';
import type { DecisivePlace } from '../../core/contracts/step-variation.js';
import type { System } from '../../core/contracts/system.js';
import { countProperties } from '../../results/properties/count.js';
import { deleteResult } from '../../results/store/clean-results.js';
import type { ResultsStore } from '../../results/store/results.js';
import { countEpisodes, type RunRecord } from '../../results/store/run-record.js';
import { checkerStoryOf } from '../../results/story/checker-story.js';
import { caveatsOfRun } from '../../results/verdict/caveats.js';
import { findingsOf, verdictSentences } from '../../results/verdict/findings.js';
import { setAsideKnownFailures } from '../../results/verdict/known-findings.js';
import { actionsNeverTakenIn } from '../../results/verdict/never-taken.js';
import { isOnlySlow } from '../../results/verdict/slow-service.js';
import { countTriggers } from '../../results/verdict/triggers.js';
import { unknownReasonOf } from '../../results/verdict/unknown-reason.js';
import { type Catalogue, traitsOf } from '../../run/catalogue/catalogue.js';
import type { RunEnvironment } from '../../run/context/environment.js';
import { joinListeners } from '../../run/context/listeners.js';
import { LONGER_CHECK, type RunLimits } from '../../run/context/run-limiter.js';
import { withDeterminismCheck } from '../../run/execution/determinism.js';
import { executeRun } from '../../run/execution/execute-run.js';
import { performTrial, type RepeatExecution } from '../../run/execution/trial.js';
import { type TriedRun, tryRun, tryRunOnce } from '../../run/execution/try-run.js';
import { runAndCompareBuild } from '../certificate/current-build.js';
import { ScheduleRecorder } from '../shrink/schedule-recorder.js';
import { SignsObserver } from '../unusual/observer.js';
import { coverageOfRun } from './campaign-coverage.js';
import { limitsForFullRepeat, limitsForLongerCheck } from './determinism-sampler.js';
import { ChangedFunctionsObserver } from './observers/changed-functions.js';
import { coverageObserver, firstTimesOf } from './observers/coverage.js';
import { EpisodesObserver } from './observers/episodes.js';
import { FunctionsObserver } from './observers/functions.js';
import { momentsObserver } from './observers/moments.js';
import type { RunObserver } from './observers/observer.js';
import { runEventsObserver } from './observers/run-events.js';
import { calibrationObserver } from './observers/timing.js';
import { TrueAssertionsObserver } from './observers/true-assertions.js';
import { assessRun, failureOccurrencesIn } from './run-assessment.js';
import type { RunRequest } from './run-request.js';
import { type EarlyViolation, isInterrupted, type RunSummary, summaryOfRun } from './run-summary.js';
import { Stopwatch } from './stopwatch.js';
import { unshrunkRunsOf } from './unshrunk-run.js';
import { blameSize, maySizeBeAtFault } from './unstarted-size.js';

const OBSERVERS = {
  situations: coverageObserver,
  moments: momentsObserver,
  calibration: calibrationObserver,
  runEvents: runEventsObserver,
};

/** The limit on a run's events. A random run of Raft has about 5,000, and a long one ten times as many. */
const MOST_EVENTS = 250_000;

/** An example that took this long is stored from memory, without the logs that a second execution would write. */
const COSTLY_EXAMPLE_MS = 2000;

export type RequestEnvironment = Pick<
  RunEnvironment,
  'catalogue' | 'signal' | 'onProgress' | 'isAmongServers' | 'origin'
> & {
  readonly store: ResultsStore;
  /** Time until the budget cuts the run off. */
  readonly leftMs?: (() => number) | undefined;
  /** Called before a run with a violation is repeated and stored. */
  readonly onViolation?: ((violation: EarlyViolation) => void) | undefined;
};

/**
 * Performs a run of a campaign on the calling thread. The trace of a valid run is deleted if a replay can restore it.
 *
 * @throws AssayError as `executeRun` does
 */
export async function performRequest(request: RunRequest, given: RequestEnvironment): Promise<RunSummary> {
  const perform = (): Promise<RunSummary> => performInFull(request, given);
  return await (request.tellsBuild ? runAndCompareBuild(request.options, given.catalogue, perform) : perform());
}

async function performInFull(request: RunRequest, given: RequestEnvironment): Promise<RunSummary> {
  const { options, keeps, endsEarly = false, patienceMs } = request;
  const { leftMs } = given;
  const toldChecks =
    typeof keeps === 'object' ? [...keeps.unless, ...(request.known ?? [])].map(({ checker }) => checker) : [];
  const stopwatch = new Stopwatch(request.observes === 'calibration' ? 'measuring' : 'assay');
  const { replayable } = traitsOf(options.backend, given.catalogue);
  let limits: RunLimits = {
    leftMs,
    patienceMs,
    // After a known failure, a silent cluster may have a new one.
    endsAtViolation: endsEarly && (!request.goesOn || (!request.known && options.audits === true && 'if-silent')),
    mostEvents: endsEarly && replayable ? MOST_EVENTS : undefined,
    episodes: endsEarly ? { toldChecks, leftMs } : undefined,
    // These runs are performed only once, so they get the longer check at once.
    checkBudgetFactor: !replayable || keeps === 'always' ? LONGER_CHECK : undefined,
  };
  const onUse = request.observes === 'calibration' ? undefined : stopwatch.switchTo;
  let run = await performOnce(request, { ...given, limits, onUse }, stopwatch);
  const unstarted = maySizeBeAtFault(request, run.record) && (await blameSize(request, given));
  if (unstarted) {
    if (run.isStored) deleteResult(given.store, run.record.id);
    return { ...unstarted, spentMs: stopwatch.read() };
  }
  for (let full = inFull(run, request, limits); full; full = inFull(run, request, limits)) {
    if (run.isStored) deleteResult(given.store, run.record.id);
    limits = full;
    run = await stopwatch.during('repeats', () => performOnce(request, { ...given, limits }, stopwatch));
  }
  if (run.isKept) run.signs.save(run.record, given.store);
  return { ...summaryOf(run, request, given), spentMs: stopwatch.read() };
}

interface Performed extends TriedRun {
  /** Whether it is stored for its own sake, and not only as an example. */
  readonly isKept: boolean;
  readonly observed: Partial<RunSummary>;
  readonly signs: SignsObserver;
  readonly episodes: EpisodesObserver | undefined;
}

function inFull({ record, isKept }: Performed, request: RunRequest, limits: RunLimits): RunLimits | undefined {
  // A run whose slow service is excused counts as unknown, so its undecided checks count too.
  const verdict = request.judgesService === false && isOnlySlow(record) ? 'unknown' : record.verdict;
  const full = isKept ? undefined : limitsForFullRepeat(record, limits);
  return full ?? limitsForLongerCheck({ ...record, verdict }, limits);
}

async function performOnce(
  request: RunRequest,
  given: RequestEnvironment & Pick<RunEnvironment, 'limits' | 'onUse'>,
  stopwatch: Stopwatch,
): Promise<Performed> {
  const { keeps, judgesService = true, observes, comparesForMs } = request;
  const options = request.goesOn === 'restarting' ? { ...request.options, restartsCrashed: true } : request.options;
  const { signal, store, onViolation } = given;
  const catalogue = request.traces === false ? withoutTraceCheckers(given.catalogue) : given.catalogue;
  const observer: RunObserver | undefined = observes && OBSERVERS[observes](request, catalogue);
  const { conclude = (record: RunRecord) => ({ record }), ...listeners } = observer ?? {};
  // In a search, skip the long wait that distinguishes a stuck cluster from a slow one. The shrunk run settles that
  // question later.
  const needsOnlyVerdict = judgesService && keeps !== 'always' && observes !== undefined;
  const repeating: RepeatExecution = (work) => stopwatch.during('repeats', work);
  const functions = new FunctionsObserver();
  const signs = new SignsObserver();
  const episodes = request.tellsYields ? new EpisodesObserver() : undefined;
  const changed = request.changedFiles && new ChangedFunctionsObserver(request.changedFiles);
  const cameTrue = observes === 'situations' ? new TrueAssertionsObserver() : undefined;
  const recorder = request.samples && new ScheduleRecorder();
  const onFunctions: RunEnvironment['onFunctions'] = (view, firstFaultUs) => {
    functions.onFunctions?.(view, firstFaultUs);
    signs.onFunctions(view);
    changed?.onFunctions(view, firstFaultUs);
  };
  const onEpisodeEnd: RunEnvironment['onEpisodeEnd'] = (timeUs, faults, systemCalls) => {
    episodes?.addBoundary(timeUs, systemCalls);
    signs.onEpisodeEnd(timeUs, faults);
    cameTrue?.onEpisodeEnd(timeUs);
    changed?.onEpisodeEnd();
  };
  const decisivePlaces: Record<string, readonly DecisivePlace[]> = {};
  const onDecisivePlaces: RunEnvironment['onDecisivePlaces'] = (script, places) => {
    decisivePlaces[script] = places;
  };
  const observedIn = (record: RunRecord) => ({
    ...functions.addTo(conclude(record), record, catalogue.systems.get(options.system)),
    ...(record.assertions && cameTrue && { cameTrue: cameTrue.conclude(record) }),
    ...changed?.conclude(),
    ...(recorder &&
      record.verdict === 'invalid' && {
        unshrunk: unshrunkRunsOf(record, assessRun(record, request, signal.aborted).occurrences, recorder, request),
      }),
    ...(record.cases && episodes && { decisivePlaces }),
  });
  const once = {
    ...given,
    ...joinListeners(listeners, cameTrue, episodes, changed, recorder && { onEvent: recorder.observe }),
    ...(changed && { onProgramsLoaded: changed.onProgramsLoaded }),
    // Tries repeat one schedule, so their coverage is not worth its cost.
    onFunctions: observes === 'runEvents' ? observer?.onFunctions : onFunctions,
    onLog: signs.onLog,
    onEpisodeEnd,
    ...(episodes && { onDecisivePlaces }),
    onEpisodesBegin: episodes?.addBoundary,
    onRestartTime: stopwatch.countRestart,
    catalogue,
    needsOnlyVerdict,
    mustStrikeLeader: request.mustStrikeLeader === true,
    dropReplayableTrace: true,
    repeating,
  };
  const environment =
    comparesForMs === undefined ? once : withDeterminismCheck(once, comparesForMs, request.comparesPrefix);
  const { replayable } = traitsOf(options.backend, catalogue);
  if (replayable && (keeps !== 'always' || !judgesService)) {
    let isKept = false;
    const tellsAndKeeps = (record: RunRecord): boolean => {
      const reading = assessRun(record, request, signal.aborted);
      if (reading.isKept && record.verdict === 'invalid' && !maySizeBeAtFault(request, record))
        onViolation?.({
          ...violationOf(reading.news, reading.failures),
          unshrunk: unshrunkRunsOf(record, reading.occurrences, recorder, request),
        });
      isKept ||= reading.isKept;
      return reading.isKept || reading.isExample;
    };
    const repeats = ({ wallMs }: RunRecord): boolean => isKept || (!request.isExample && wallMs < COSTLY_EXAMPLE_MS);
    const tried = await (request.isOnce ? tryRunOnce : tryRun)(options, {
      ...environment,
      keeps: tellsAndKeeps,
      repeats,
    });
    return { ...tried, isKept, observed: observedIn(tried.record), signs, episodes };
  }
  const record = await (replayable ? executeRun : performTrial)(options, environment);
  const reading = assessRun(record, request, signal.aborted);
  const isKept = keeps !== 'failed' || reading.isKept;
  const isStored = isKept || reading.isExample;
  if (!isStored) deleteResult(store, record.id);
  return { record, isStored, isKept, observed: observedIn(record), signs, episodes };
}

function summaryOf(
  { record, isStored, isKept, observed, signs, episodes }: Performed,
  request: RunRequest,
  { signal, leftMs }: RequestEnvironment,
): RunSummary {
  const { title, judgesService = true, observes, known = [] } = request;
  // Later runs and nights may vary these options, and must not give up a wait that they have no failure for.
  const { giveUpMs: _, ...options } = request.options;
  const reading = assessRun(record, request, signal.aborted);
  const { failures, later, placed, occurrences, isExcused } = reading;
  const apart: Partial<RunSummary> = known.length > 0 && !isExcused ? apartFromKnown(record, request) : {};
  const isLate = record.cutOff?.reason === 'time' && record.verdict !== 'invalid' && (leftMs?.() ?? 1) <= 0;
  const { runId, ...run } = summaryOfRun(record, title, signal.aborted);
  // Replaying a schedule needs its file.
  const example = { title, ...((isStored || !options.schedule) && { replay: run.replay }), ...(isStored && { runId }) };
  // That a stopped run left checks out says nothing about the campaign.
  const isStopped = isLate || isInterrupted(run);
  const checks = reading.news.checks.filter(({ caveat, marked }) => !isStopped || marked || caveat === 'warning');
  const summary = {
    ...run,
    options: {
      ...options,
      ...(countEpisodes(options) > 0 && { nemeses: record.options.nemeses }),
      ...(record.options.restartsCrashed && { restartsCrashed: true }),
    },
    ...(isLate && !run.stoppedBy && { stoppedBy: 'budget' as const }),
    ...(record.error && { error: record.error }),
    ...(record.cases && { cases: record.cases }),
    ...(request.number && { number: request.number }),
    ...(!judgesService && { judgesService }),
    failures,
    ...(later.length > 0 && { later }),
    ...(occurrences.length > 0 && { occurrences }),
    ...(observes === 'moments' && { placed }),
    ...(observes !== 'moments' &&
      failures.length > 0 &&
      !isExcused && { failureOccurrences: failureOccurrencesIn(reading, apart.after) }),
    ...apart,
    ...observed,
    ...(!isExcused && observes !== 'moments' && { signs: signs.conclude(record, failures[0]) }),
    ...(episodes && {
      yields: episodes.conclude(
        record,
        new Map([...signs.firstUs(), ...firstTimesOf(record)]),
        isExcused ? [] : [...failures, ...later.map(({ failure }) => failure)],
      ),
    }),
    caveats: caveatsOfRun(checks, example),
    properties:
      isStopped && record.verdict !== 'invalid'
        ? []
        : countProperties(record, { hasVerdict: record.verdict !== 'unknown' && !isExcused, isKnown: apart.isKnown }),
    ...(isStored && !isKept && { exampleId: runId }),
    ...(record.fileOperations && { fileOperations: record.fileOperations }),
    reach: coverageOfRun(
      record.checks.filter(({ checker }) => checker === RAFT_MESSAGES),
      undefined,
    ),
    neverTaken: actionsNeverTakenIn(record.checks),
    recoveryMs: recoveryMsOf(record.checks),
    ...(record.assertions && { assertions: record.assertions }),
  };
  if (isKept) return { ...summary, runId, record };
  if (!isExcused) return summary;
  // The run's only violation is slow service, which this request excuses. Report it as unknown, not valid: a run that
  // ended early has not checked whether its cluster was stuck.
  const why = {
    reason: record.error ? 'harness' : 'excused',
    checker: run.failure?.checker,
    summary: run.headline,
  } as const;
  // The load excuses no check of safety.
  const own = unknownReasonOf({ ...record, verdict: 'unknown' });
  return { ...summary, verdict: 'unknown', failure: undefined, failures: [], doubt: own?.isSafety ? own : why };
}

function violationOf(record: RunRecord, failures: EarlyViolation['failures']): EarlyViolation {
  const [first] = findingsOf(record.checks);
  return {
    failures,
    headline: verdictSentences(record).join(' '),
    steps: first && checkerStoryOf(first, 'brief').steps,
  };
}

/** The fields to override in the summary of a run that had known failures. */
function apartFromKnown(
  record: RunRecord,
  { known: list = [], judgesService, title }: RunRequest,
): Partial<RunSummary> {
  const { known, matched, checks, after } = setAsideKnownFailures(record.checks, list, judgesService);
  if (known.length === 0) return {};
  const { failure, cause, headline } = summaryOfRun({ ...record, checks }, title, false);
  const had = { known, knownCounts: matched.map(countTriggers) };
  return failure ? { ...had, failure, cause, headline, ...(after && { after }) } : { ...had, isKnown: true };
}

/** Replaces each checker of the trace with one that says that it judged nothing, and reads no messages of servers. */
export function withoutTraceCheckers(catalogue: Catalogue): Catalogue {
  const idle = ({ name }: Checker): Checker => idleChecker(name, "--without-traces ignores the nodes' steps");
  const systems = [...catalogue.systems].map(([name, system]): [string, System] => [
    name,
    {
      ...system,
      peerMessages: () => undefined,
      unreadMessages: (options) => declaredMessages(system, options),
      traceCheckers: (context) => system.traceCheckers(context).map(idle),
    },
  ]);
  return { ...catalogue, systems: new Map(systems) };
}
