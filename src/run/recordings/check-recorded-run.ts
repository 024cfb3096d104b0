import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { checkEvents } from '../../checkers/common/check-events.js';
import { EVIDENCE_CHECK } from '../../checkers/evidence/evidence.js';
import { AVAILABILITY_CHECK } from '../../checkers/liveness/availability.js';
import { LIVELOCK_CHECK } from '../../checkers/liveness/checks.js';
import type { LivenessChecks } from '../../checkers/liveness/liveness.js';
import { AT_REST_CHECK, REST_DURATION_FACT } from '../../checkers/liveness/rest/results.js';
import { ASSERTIONS_CHECK, AssertionChecker } from '../../checkers/nodes/assertions/checker.js';
import { crashChecker, crashChecksFirst } from '../../checkers/nodes/crashes/crashes.js';
import { checkServerLogs, SERVER_LOGS_CHECK } from '../../conformance/server-logs.js';
import { type Checker, type CheckResult, worstVerdict } from '../../core/contracts/checker.js';
import type { IsolationLevel } from '../../core/contracts/isolation.js';
import { nodeTraitsOf } from '../../core/contracts/node-traits.js';
import { RAFT_MESSAGES } from '../../core/contracts/program.js';
import { REAL_TIMERS } from '../../core/contracts/protocol.js';
import { QUORUM_MESSAGES } from '../../core/contracts/quorum-properties.js';
import { isolationOf, promiseOf } from '../../core/contracts/system.js';
import type { RunEvent } from '../../core/history/events.js';
import type { LivenessEvent } from '../../core/history/liveness-events.js';
import { Timeline } from '../../core/history/timeline.js';
import { cutOffNote, unusedInputNote } from '../../core/kernel/notes.js';
import { Random } from '../../core/kernel/random.js';
import { recordedFile, TRACE_FILE } from '../../core/reading/recorded-file.js';
import { readEventBatches } from '../../results/store/event-reader.js';
import { readLivenessEvents } from '../../results/store/liveness-file.js';
import type { RunRecord } from '../../results/store/run-record.js';
import { lostSnapshotSizes } from '../../results/store/upgrade/snapshot-sizes.js';
import { applyReasons } from '../../results/verdict/apply-reasons.js';
import { CLIENT_CHECK } from '../../results/verdict/client-failures.js';
import { CUT_OFF_CHECK } from '../../results/verdict/cut-off-checks.js';
import { findWorkload } from '../catalogue/catalogue.js';
import { parseOptions } from '../catalogue/parse-options.js';
import { completeReads } from '../catalogue/plugin-results.js';
import { createLivenessChecks } from '../checks/liveness-of.js';
import { DETERMINISM_CHECK } from '../execution/determinism.js';
import { REVISION } from '../record/revision.js';
import { type CheckOptions, knownLevel } from './check-options.js';
import { type CheckedHistory, noOperationsError } from './checked-history.js';
import { recordedDataFiles, recordedLogs } from './recorded-logs.js';
import { openStoredRun, type StoredRun } from './stored-run.js';

/** Judges the history and the trace of a run's folder again, with the checkers that the run had. */
export async function checkRecordedRun(
  historyFile: string,
  { catalogue, budgetMs, isolation }: CheckOptions,
): Promise<CheckedHistory> {
  const folder = dirname(historyFile);
  const notes: string[] = [];
  const run = await openStoredRun(folder, typeof catalogue === 'function' ? await catalogue() : catalogue);
  const { record, nodes } = run;
  const { checkers, liveness, usesIsolation } = checkersOfRun(run, isolation);
  const later = await readLivenessEvents(folder);
  if (isolation && !usesIsolation)
    notes.push(unusedInputNote('--isolation', "the run's workload has no isolation level"));
  const traceFile = recordedFile(join(folder, TRACE_FILE));
  const hasTrace = existsSync(traceFile);
  const needsTrace = checkers.some((checker) => checker.reads === 'trace');
  if (needsTrace && !hasTrace) {
    notes.push(
      `there is no ${TRACE_FILE} in ${folder}, so only the clients' history is checked again; \`assay replay\` records the trace again`,
    );
  }
  let operations = 0;
  const assertions = new AssertionChecker();
  const timeline = new Timeline();
  function* ofHistory(events: readonly RunEvent[]): Generator<RunEvent> {
    for (const event of events) {
      timeline.observe(event);
      if (timeline.isHearsay(event)) continue;
      if (event.kind === 'invoke') operations++;
      liveness.observe(event);
      assertions.observe(event);
      yield event;
    }
  }
  async function* recorded(): AsyncGenerator<Iterable<RunEvent>> {
    const batchesOf = (file: string) =>
      readEventBatches(file, { onTornTail: (line) => notes.push(cutOffNote(file, line)) });
    for await (const events of batchesOf(historyFile)) yield ofHistory(events);
    if (operations === 0) throw noOperationsError(historyFile, 'assay');
    for (const event of later) {
      if (event.kind !== 'crash' && event.kind !== 'note' && event.kind !== 'assertion') continue;
      assertions.observe(event);
      yield [event];
    }
    if (!needsTrace || !hasTrace) return;
    const upgrade = lostSnapshotSizes();
    for await (const events of batchesOf(traceFile)) {
      if (record.upgradedFrom === 1) for (const event of events) upgrade(event);
      yield events;
    }
  }
  const judging = hasTrace ? checkers : checkers.filter((checker) => checker.reads === 'history');
  const judged = await checkEvents(recorded(), judging, budgetMs);
  for (const event of later) liveness.observeLater(event);
  const hasLastPhase = later.length > 0 || record.checks.some(({ facts }) => REST_DURATION_FACT in facts);
  const { cutOff: cut } = record;
  const checks =
    hasLastPhase || cut
      ? liveness.conclude(judged, cut !== undefined).filter((check) => !restedTooBriefly(record, later, check))
      : judged.map((check) => violationAfterHistory(record, check) ?? check);
  // The history does not tell why the run could not hear all assertions, so a stored unknown verdict stands.
  const asserted = assertions.conclude();
  const stands = record.checks.some(({ checker, verdict }) => checker === ASSERTIONS_CHECK && verdict !== 'valid');
  if (!stands && (assertions.hasViolation() || asserted.marked)) checks.push(asserted);
  if (!hasTrace) checks.push(...violationsInTrace(record, checkers));
  const logs = timeline.withoutCopied(recordedLogs(folder, record, nodes));
  // The stored logs go on through the last phase, which removes one member and adds it again.
  const oneLeft = later.some(({ kind }) => kind === 'change')
    ? { firstUs: record.durationUs, fewestVoters: nodes.length - 1, wipes: [] }
    : undefined;
  const memberChanges = run.memberChanges ?? oneLeft;
  const files = timeline.withoutCopied(recordedDataFiles(folder, nodes));
  // If the adapter no longer reads the data files that the run has saved, the stored result stands.
  const readsAll = run.system.dataFiles !== undefined || [...files.values()].flat().length === 0;
  const fromLogs = readsAll && checkServerLogs({ ...run, logs, files, memberChanges, timeline });
  if (fromLogs) checks.push(fromLogs);
  notes.push(...notJudgedAgain(record, checks));
  checks.push(...findingsOutsideHistory(run, checks));
  const all = applyReasons(checks, { cut, checkers, machine: liveness.health, clientErrors: liveness.clientErrors });
  const verdict = worstVerdict(all.map((check) => check.verdict));
  return { file: historyFile, verdict, format: 'assay', checks: crashChecksFirst(all), operations, notes };
}

function notJudgedAgain({ checks }: RunRecord, judged: readonly CheckResult[]): string[] {
  const others = checks.filter(
    ({ checker }) => checker !== CUT_OFF_CHECK && !judged.some((check) => check.checker === checker),
  );
  if (others.length === 0) return [];
  const named = others.map(
    ({ checker, verdict, caveat }) => `${checker} (${caveat === 'not-judged' ? 'not checked' : verdict} in the run)`,
  );
  return [`not checked again: ${named.join(', ')}`];
}

/**
 * The stored result of the same checker, if it found a violation after the history ended. Without the events of the last
 * phase, such a violation cannot be found again.
 */
function violationAfterHistory({ checks, durationUs }: RunRecord, judged: CheckResult): CheckResult | undefined {
  if (judged.verdict === 'invalid') return undefined;
  const { checker } = judged;
  return (checks as readonly CheckResult[]).find(
    (check) => check.checker === checker && check.anomalies.some(({ fromUs = -1 }) => fromUs >= durationUs),
  );
}

/**
 * Whether a valid run of another revision has ended its last phase too early for today's `at-rest`. A run ends that phase
 * as soon as its own check is satisfied. Any other run stays unknown, because that phase may have found its violation.
 */
function restedTooBriefly(
  { verdict, virtualTime, revision }: RunRecord,
  later: readonly LivenessEvent[],
  judged: CheckResult,
): boolean {
  const isPending = judged.checker === AT_REST_CHECK && judged.verdict === 'unknown' && judged.reason === undefined;
  const hasRested = later.some(({ kind }) => kind === 'rested');
  return isPending && hasRested && verdict === 'valid' && virtualTime === true && revision !== REVISION;
}

/** The violations that the run's checkers found in its trace. They remain violations after the trace was deleted. */
function violationsInTrace({ checks }: RunRecord, checkers: readonly Checker[]): readonly CheckResult[] {
  const ofTrace = checkers.filter((checker) => checker.reads === 'trace').map(({ name }) => name);
  // A `-steps` checker delegates an incomplete trace to its `-partial` checker, so accept both names.
  const isOfTrace = (checker: string) =>
    ofTrace.includes(checker) || ofTrace.includes(checker.replace(/-partial$/, '-steps'));
  return checks.filter(({ checker, verdict }) => verdict === 'invalid' && isOfTrace(checker)) as CheckResult[];
}

/**
 * The stored checks with findings that the history cannot reproduce, so that they stand. They come from the output of
 * programs, from the nodes' messages, from the determinism check or, in an older release, from the last phase or from
 * logs. The checks of the client program and of real timers may explain the findings of others.
 */
function findingsOutsideHistory({ record, system }: StoredRun, judged: readonly CheckResult[]): CheckResult[] {
  const isOutside = (name: string): boolean =>
    nodeTraitsOf(system).program
      ? ![EVIDENCE_CHECK, CUT_OFF_CHECK].includes(name)
      : [
          DETERMINISM_CHECK,
          LIVELOCK_CHECK,
          AT_REST_CHECK,
          ASSERTIONS_CHECK,
          RAFT_MESSAGES,
          QUORUM_MESSAGES,
          SERVER_LOGS_CHECK,
        ].includes(name);
  return (record.checks as CheckResult[]).filter(
    ({ checker, verdict, marked }) =>
      !judged.some((check) => check.checker === checker) &&
      ([CLIENT_CHECK, REAL_TIMERS].includes(checker) || (isOutside(checker) && (verdict !== 'valid' || marked))),
  );
}

/** @param isolation replaces the level that the run's system promises */
function checkersOfRun(
  { record, catalogue, system, systemOptions, nodes, traits, traceCheckers }: StoredRun,
  isolation: IsolationLevel | undefined,
): { readonly checkers: readonly Checker[]; readonly liveness: LivenessChecks; readonly usesIsolation: boolean } {
  const { options, checks, finished, error } = record;
  const workload = findWorkload(system, options.workload, catalogue);
  // If the workload has its own `isolation` option, override that: such a workload does not read the level that the
  // system promises.
  const level = isolation && workload.options.shape.isolation?.safeParse(isolation).success ? { isolation } : undefined;
  let usesIsolation = level !== undefined;
  const run = workload.create({
    options: parseOptions(`workload ${workload.name}`, workload.options, { ...options.workloadOptions, ...level }),
    random: new Random(options.seed),
    concurrency: options.concurrency,
    nodes,
    offers: system.offers,
    promise: promiseOf(system, systemOptions),
    get isolation() {
      usesIsolation = true;
      return isolation ? knownLevel(isolation) : isolationOf(system, systemOptions);
    },
  });
  // Use only the checkers that the run had. For example, runs of older releases did not record crashes, so their
  // histories cannot show that there were none.
  const wasUsed = ({ name }: Checker) => checks.some(({ checker }) => checker === name);
  const { liveness, checkers: ofNodes } = createLivenessChecks(
    { system, systemOptions, workload, options, traits },
    true,
    () => record.memberChanges,
  );
  // Judge availability only if the run finished: an interrupted run had no recovery phase in which the cluster could
  // have served again.
  const applies = (checker: Checker) => (checker.name === AVAILABILITY_CHECK ? finished && !error : wasUsed(checker));
  const checkers = [
    ...completeReads(run.checkers(), 'history'),
    ...traceCheckers,
    ...[crashChecker(), ...ofNodes].filter(applies),
  ];
  return { checkers, liveness, usesIsolation };
}
