import { RunDrawer } from '../../../src/campaign/drawing/draw-run.js';
import { Suite } from '../../../src/campaign/planner/suite.js';
import { summaryOfRun } from '../../../src/campaign/runs/run-summary.js';
import { hash32 } from '../../../src/core/kernel/hash.js';
import { run } from '../../../src/library.js';
import type { CaseRow } from '../../../src/results/store/suite.js';
import type { ConformanceCase } from '../../../src/scenarios/conformance/index.js';
import { caseCatalogue, paxosCatalogue, switchRaft } from '../../support/cases.js';
import { type Design, PAXOS } from './designs.js';

export interface Played {
  readonly rows: readonly CaseRow[];
  /** The causes of the invalid runs. */
  readonly violations: readonly string[];
}

/** Plays cases as `assay run --scenario conformance` does. */
export async function playCases(
  cases: readonly ConformanceCase[],
  { name, design, batch }: Design,
  mistake: string,
  seed: number,
): Promise<Played> {
  const [server, catalogue] =
    name === PAXOS.name
      ? [{ system: 'switch-paxos', systemOptions: { mistake } }, await paxosCatalogue()]
      : [await switchRaft({ design, batch, mistake }), caseCatalogue];
  const drawer = new RunDrawer({ ...server, backend: 'sim' }, catalogue, []);
  const suite = (await Suite.of(drawer, undefined, cases)) as Suite;
  const violations: string[] = [];
  for (let [runs, [due]] = [0, suite.batchesOf(suite.open())]; due; [due] = suite.batchesOf(suite.open())) {
    const record = await run(await suite.runOf(due, hash32(`run ${runs++}`, seed)), {
      catalogue,
      needsOnlyVerdict: true,
      limits: { endsAtViolation: true },
    });
    const summary = { ...summaryOfRun(record, '', false), cases: record.cases };
    suite.learn(due, summary);
    if (record.verdict === 'invalid') violations.push(summary.cause ?? 'a violation');
  }
  return { rows: suite.state.cases, violations };
}
