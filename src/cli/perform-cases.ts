import { RunDrawer } from '../campaign/drawing/draw-run.js';
import { requiringScripts } from '../campaign/drawing/draw-steps.js';
import type { GivenOptions } from '../campaign/drawing/target.js';
import { Suite, whyNotSteered } from '../campaign/planner/suite.js';
import { summaryOfRun } from '../campaign/runs/run-summary.js';
import { count } from '../core/kernel/count.js';
import { AssayError } from '../core/kernel/errors.js';
import { hash32 } from '../core/kernel/hash.js';
import type { ResultsStore } from '../results/store/results.js';
import type { RunOptions, RunRecord } from '../results/store/run-record.js';
import { caseLines, describeDepartures, describeSuite } from '../results/words/describe-suite.js';
import type { Catalogue } from '../run/catalogue/catalogue.js';
import { planRun } from '../run/plan/plan-run.js';
import type { ConformanceCase } from '../scenarios/conformance/index.js';
import { EXIT, type ExitCode, exitCodeOfRun } from './exit-codes.js';
import { printRun } from './output/print-run.js';
import { runWithProgress } from './perform-run.js';
import type { Session } from './session.js';

export interface CasesToPlay {
  readonly cases: readonly ConformanceCase[];
  readonly givenOptions: GivenOptions;
  readonly seed: number;
  /** Adds the flags that the user typed. */
  readonly withFlags: (drawn: RunOptions) => RunOptions;
}

/** Of several runs, the earliest of these codes counts. */
const WORST_FIRST = [EXIT.invalid, EXIT.badArguments, EXIT.harnessFailure, EXIT.unknown] as const;

/**
 * Plays one case or the whole suite, prints the table and sets the exit code: for `assay run --scenario`.
 *
 * @throws AssayError `unsupported` if the cluster can have none of the cases
 */
export async function performCases(
  wanted: CasesToPlay,
  environment: { readonly catalogue: Catalogue; readonly store: ResultsStore },
  session: Session,
): Promise<void> {
  const suite = await playableSuite(wanted, environment.catalogue);
  const isSingle = suite.state.cases.length === 1;
  const records: RunRecord[] = [];
  const codes: ExitCode[] = [];
  const causes = new Set<string | undefined>();
  for (let [batch] = suite.batchesOf(suite.open()); batch; [batch] = suite.batchesOf(suite.open())) {
    const seed = records.length === 0 ? wanted.seed : hash32(`run ${records.length}`, wanted.seed % 0x1_0000_0000);
    const drawn = await suite.runOf(batch, seed);
    const options = wanted.withFlags(isSingle ? requiringScripts(drawn) : drawn);
    const record = await runWithProgress(options, environment, session, count(batch.length, 'case'));
    const run = { ...summaryOfRun(record, '', session.signal.aborted), cases: record.cases };
    suite.learn(batch, run);
    // A case that stalls gives its run little to judge, and the table says so.
    const isExplained =
      !isSingle && run.doubt?.reason === 'thin-evidence' && !record.error && Boolean(record.cases?.length);
    const code = isExplained ? EXIT.valid : exitCodeOfRun(record);
    const isRepeat = causes.has(run.cause);
    if (isSingle || (code !== EXIT.valid && !isRepeat)) printRun(record, environment.store.open(record.id), session);
    records.push(record);
    codes.push(code);
    causes.add(run.cause);
    // After an error, such as a cluster that does not start, another run would end alike.
    if (isSingle || session.signal.aborted || record.error) break;
  }
  if (suite.state.noMessages || (session.signal.aborted && suite.open().length > 0)) codes.push(EXIT.unknown);
  session.exitCode = WORST_FIRST.find((code) => codes.includes(code)) ?? EXIT.valid;
  session.print(['', ...caseLines(suite.state, { hasRules: isSingle })].join('\n'));
  if (!isSingle || suite.state.noMessages) session.print(`\n${describeSuite(suite.state)}`);
  for (const warning of isSingle ? [] : describeDepartures(suite.state)) session.print(warning);
  session.printJson(isSingle ? (records[0] as RunRecord) : { cases: suite.state.cases, runs: records });
}

async function playableSuite({ cases, givenOptions, seed }: CasesToPlay, catalogue: Catalogue): Promise<Suite> {
  const drawer = new RunDrawer(givenOptions, catalogue, []);
  const { system, backend } = drawer.target;
  const suite = await Suite.of(drawer, undefined, cases);
  // A wrong flag is not the fault of the cases. But a backend that cannot stage them need not be there.
  if (suite && !suite.state.obstacle) await planRun(drawer.target.plain(seed), catalogue);
  if (suite && suite.all().length > 0) return suite;
  const why = suite
    ? (suite.state.obstacle ?? suite.state.cases[0]?.reason ?? 'it is for another protocol')
    : await whyNotSteered(drawer);
  const what = cases.every(({ name }) => name === cases[0]?.name)
    ? `the case "${cases[0]?.name}"`
    : 'the conformance suite';
  throw new AssayError(
    'unsupported',
    `${system.name} in ${backend} cannot play ${what}: ${why}`,
    '`assay docs conformance` says what the cases need.',
  );
}
