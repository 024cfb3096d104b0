import { LEADER_WORDS } from '../../../core/contracts/node-words.js';
import type { RunEvent } from '../../../core/history/events.js';
import { grouped } from '../../../core/kernel/count.js';
import { FORMATS } from '../../store/formats.js';
import type { HistorySource, OpenHistory } from '../../store/history-reader.js';
import type { RunRecord } from '../../store/run-record.js';
import { buildRunView, type ViewLimits } from './build-run-view.js';
import { HistorySummary } from './history-summary.js';
import { NodeTracks } from './node-tracks.js';
import { OperationSample } from './operation-sample.js';
import { packLanes } from './pack-lanes.js';
import type { CheckedFile, RunView } from './run-view.js';

type Checks = RunRecord['checks'];

/** The result of `assay check`. */
export interface JudgedHistory extends Pick<CheckedFile, 'file' | 'format' | 'model' | 'notes'> {
  readonly verdict: RunRecord['verdict'];
  readonly checks: readonly Checks[number][];
  readonly source: HistorySource;
}

/** If operations follow each other more closely than this on average, the times are a counter and not a clock. */
const LEAST_GAP_US = 1;

/** Builds the view of a history that `assay check` has judged. It reads the history twice more, in bounded memory. */
export async function buildHistoryView(judged: JudgedHistory, limits: ViewLimits = {}): Promise<RunView> {
  const { file, format, model, notes, verdict, source } = judged;
  const checked = { file, format, model, notes };
  if (source.kind === 'run') {
    const view = await buildRunView(source.folder, { ...limits, judged: { verdict, checks: [...judged.checks] } });
    return { ...view, checked: { ...checked, isImported: false, isTimed: true } };
  }

  let summary = await summarize(source.open, 1);
  const { lastUs, load } = summary.history;
  const isDense = lastUs > 0 && lastUs < load.invoked * LEAST_GAP_US;
  const stretch = isDense ? 10 ** Math.ceil(Math.log10((1000 * load.invoked) / lastUs)) : 1;
  if (isDense) summary = await summarize(source.open, stretch);
  const { history, isTimed } = summary;
  const checks = judged.checks.map((check) => stretched(check, stretch));

  const endUs = Math.max(history.lastUs, 1);
  const faults = history.faults.list(endUs, new Set());
  const { invoked: total, slowUs } = history.load;
  const sample = new OperationSample({ run: { checks }, faults, total, slowUs, endUs, ...limits });
  await visit(source.open, stretch, (event) => sample.observe(event));
  const { columns, forcing } = sample.finish(checks, endUs);
  const stretchNote = `the times are too close together to draw, so the drawings multiply them by ${grouped(stretch)}`;
  return {
    run: bareRecord(verdict, checks, endUs),
    checked: {
      ...checked,
      notes: isDense ? [...notes, stretchNote] : notes,
      isImported: true,
      isTimed: isTimed && !isDense,
    },
    endUs,
    phases: history.phaseSpans(endUs),
    faults,
    nodes: [],
    groups: [],
    words: LEADER_WORDS,
    traitors: [],
    twins: [],
    traceMissing: false,
    batchPhases: undefined,
    traffic: { messages: [], steps: [], spans: [] },
    aroundUs: undefined,
    operations: columns,
    ...packLanes(columns),
    rate: history.load.rate(),
    latency: history.load.latency(),
    anomalyOperations: forcing,
    notes: history.notes,
    logs: [],
    omissions: [...sample.omissions(), ...history.omissions()],
  };
}

type Open = () => Promise<OpenHistory>;

async function summarize(open: Open, stretch: number): Promise<{ history: HistorySummary; isTimed: boolean }> {
  const history = new HistorySummary(new NodeTracks([], LEADER_WORDS));
  const read = await visit(open, stretch, (event) => history.observe(event));
  return { history, isTimed: read.isTimed() };
}

async function visit(open: Open, stretch: number, observe: (event: RunEvent) => void): Promise<OpenHistory> {
  const history = await open();
  for await (const events of history.batches) {
    for (const event of events) observe(stretch === 1 ? event : stretched(event, stretch));
  }
  return history;
}

/** Multiplies the times of an event or a check. */
function stretched<Data>(data: Data, factor: number): Data {
  if (factor === 1) return data;
  return JSON.parse(JSON.stringify(data), (name, value) =>
    /^(time|due|invoke|from|to|at)Us$/.test(name) && typeof value === 'number' ? value * factor : value,
  );
}

/** A record with nothing but the checks. The sections of an imported history's page read no other field. */
function bareRecord(verdict: RunRecord['verdict'], checks: Checks, durationUs: number): RunRecord {
  const names = { system: '', systemOptions: {}, backend: '', workload: '', workloadOptions: {}, nemeses: [] };
  const limits = { timeLimitMs: 0, recoveryMs: 0, operationTimeoutMs: 0, checkBudgetMs: 0 };
  return {
    format: FORMATS.run,
    id: '',
    options: { ...names, ...limits, nodes: 0, concurrency: 0, rate: 0, seed: 0 },
    startedAt: '',
    finished: true,
    durationUs,
    wallMs: 0,
    verdict,
    narrative: [],
    checks,
    counts: { ok: 0, fail: 0, info: 0, shed: 0, okDuringFaults: 0, leaderChanges: 0, faults: {}, traceEvents: 0 },
    facts: {},
    replay: '',
  };
}
