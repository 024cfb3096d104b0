import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { LEADER_WORDS } from '../../../core/contracts/node-words.js';
import type { CrashEvent, RunEvent } from '../../../core/history/events.js';
import { isBuiltInStep } from '../../../core/history/trace-vocabulary.js';
import { twinLifetimes } from '../../../core/history/twins.js';
import { count } from '../../../core/kernel/count.js';
import { nodeIdsOfRun } from '../../../core/kernel/ids.js';
import { twinOf } from '../../../core/ports/traitors.js';
import { recordedFile } from '../../../core/reading/recorded-file.js';
import { HISTORY_FILE, RunFolder, TRACE_FILE } from '../../store/results.js';
import { countClientProcesses, type RunRecord } from '../../store/run-record.js';
import { readUnusual } from '../../store/unusual-file.js';
import { causeOfRun } from '../../story/cause.js';
import { readCausePictures } from '../cause/read-statements.js';
import { ineffectiveByzantineTimes } from '../fault-effect.js';
import { messageFileOf } from '../messages/message-file.js';
import { readTraffic } from '../messages/read-traffic.js';
import { BatchSelector } from '../phases/batch-selector.js';
import { momentsOf, readPhases } from '../phases/read-phases.js';
import { crashLogOf, mainCrashOf } from './crash-log.js';
import { stepName, type UnreadableParts, visitEvents } from './event-lines.js';
import { focusTimesOf } from './focus-times.js';
import { GroupSurvey } from './group-survey.js';
import { HistorySummary } from './history-summary.js';
import { isOutlineStep, type OutlineEvents } from './kept-events.js';
import { readNodeLogs } from './node-logs.js';
import { NodeTracks } from './node-tracks.js';
import { OperationSample } from './operation-sample.js';
import type { RunView } from './run-view.js';

export interface ViewLimits {
  /** The page shows every operation if the run has at most this many. Default 200,000. */
  readonly maxWhole?: number;
  /**
   * A time around which the page shows all operations, messages, logs and phases of batches, in addition to its usual
   * selection.
   */
  readonly aroundUs?: number;
  /** A later judgement of the run, to show in place of the stored one. */
  readonly judged?: Pick<RunRecord, 'verdict' | 'checks'>;
}

/**
 * Builds the view of the run in `folder`. Reads the run's files as streams, the history twice: memory stays bounded
 * however long the run was. If the run is unfinished or its files are damaged, `omissions` says so.
 *
 * @param outline events that the caller kept while it recorded the run; they are then not read from the files
 * @throws AssayError `not-found` or `bad-file` if run.json cannot be read
 */
export async function buildRunView(folder: string, limits: ViewLimits = {}, outline?: OutlineEvents): Promise<RunView> {
  const stored = await new RunFolder(folder).readRecord();
  const run: RunRecord = limits.judged ? { ...stored, ...limits.judged, story: undefined } : stored;
  const historyFile = recordedFile(join(folder, HISTORY_FILE));
  const traceFile = recordedFile(join(folder, TRACE_FILE));
  const nodes = nodeIdsOfRun(run.options);
  const words = run.words ?? LEADER_WORDS;
  const tracks = new NodeTracks(nodes, words);

  const visitHistory = (visit: Visit) => (outline ? visitAll(outline.history, visit) : visitEvents(historyFile, visit));
  const visitSteps = (visit: Visit) =>
    outline ? visitAll(outline.steps, visit) : visitEvents(traceFile, visit, (line) => isOutlineStep(stepName(line)));

  const history = new HistorySummary(tracks);
  const crashed = mainCrashOf(run)?.anomaly;
  let crash: CrashEvent | undefined;
  const historyDamage = await visitHistory((event) => {
    history.observe(event);
    if (event.kind === 'crash' && event.timeUs === crashed?.fromUs && crashed.nodes?.includes(event.node))
      crash ??= event;
  });
  const traitors = history.traitors.list();
  const twins = twinLifetimes(traitors, nodes);

  const groups = new GroupSurvey(nodes);
  const phaseSurvey = new BatchSelector(nodes, momentsOf(run, traitors, limits.aroundUs));
  const traceDamage = await visitSteps((event) => {
    if (run.ownSpecification !== undefined || !isBuiltInStep(event)) return;
    tracks.observe(event);
    groups.observe(event);
    phaseSurvey.observe(event);
  });

  const endUs = Math.max(run.durationUs, history.lastUs, 1);
  const faults = history.faults.list(endUs, ineffectiveByzantineTimes(traitors));
  const { invoked: total, slowUs } = history.load;
  const sample = new OperationSample({ run, faults, total, slowUs, endUs, ...limits });
  await visitHistory((event) => sample.observe(event));
  const { columns, forcing } = sample.finish(run.checks, endUs);

  const foci = focusTimesOf(run, limits.aroundUs);
  const isTraced = run.counts.traceEvents > 0;
  const messageFile = isTraced ? undefined : messageFileOf(folder, run);
  // The other lines of a log of messages are what the judge was told, not what a node did.
  const traffic = messageFile
    ? { ...(await readTraffic(join(folder, messageFile.name), foci, messageFile.isRaft)), steps: [] }
    : await readTraffic(traceFile, foci);
  const machines = [...nodes, ...new Set(twins.map(({ node }) => twinOf(node)))];
  const logs = await readNodeLogs(folder, machines, foci.length > 0 ? foci.map(({ momentUs }) => momentUs) : [endUs]);
  const cause = run.ownSpecification === undefined ? causeOfRun(run) : undefined;
  const traceMissing = isTraced && !existsSync(traceFile);
  const unusual = readUnusual(new RunFolder(folder));
  return {
    run,
    ...(unusual && { unusual }),
    endUs,
    phases: history.phaseSpans(endUs),
    faults,
    nodes: tracks.views(endUs),
    groups: groups.views(),
    words,
    traitors,
    twins,
    traceMissing,
    batchPhases: await readPhases(traceFile, nodes, phaseSurvey),
    traffic,
    causePictures: cause && (await readCausePictures(folder, nodes, cause)),
    ...(messageFile && { hasMessageFile: true }),
    aroundUs: limits.aroundUs,
    operations: columns,
    lanes: countClientProcesses(run.options),
    rate: history.load.rate(),
    latency: history.load.latency(),
    anomalyOperations: forcing,
    notes: history.notes,
    logs: logs.lines,
    crashLog: crash && crashLogOf(crash, logs.lines),
    omissions: [
      ...sample.omissions(),
      ...history.omissions(),
      ...tracks.omissions(),
      ...logs.omissions,
      ...(traffic.messages.length > 0
        ? [
            `messages far from ${limits.aroundUs === undefined ? 'an anomaly' : 'the chosen time'}. To see the messages around a given time, such as 12.5 s: npx --no assay report ${run.id} --around 12.5s`,
          ]
        : []),
      ...(traffic.messages.length > 0 && messageFile?.otherGroups
        ? [`the messages of ${count(messageFile.otherGroups, 'other Raft group')} than that of ${messageFile.name}`]
        : []),
      ...describeDamage(HISTORY_FILE, historyDamage),
      ...(traceMissing
        ? [`everything that only ${TRACE_FILE} records, because that file is gone: see “Without the trace”`]
        : []),
      ...(isTraced && !traceMissing ? describeDamage(TRACE_FILE, traceDamage) : []),
    ],
  };
}

type Visit = (event: RunEvent) => void;

function visitAll(events: readonly RunEvent[], visit: Visit): UnreadableParts {
  for (const event of events) visit(event);
  return { lines: 0 };
}

function describeDamage(name: string, { lines, first }: UnreadableParts): string[] {
  if (lines > 0) return [`${count(lines, 'unreadable line')} of ${name}; the first: ${first}`];
  return first === undefined ? [] : [`all of ${name}, which cannot be read: ${first}`];
}
