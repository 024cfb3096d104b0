import { RunDrawer } from '../../../src/campaign/drawing/draw-run.js';
import { Suite } from '../../../src/campaign/planner/suite.js';
import { summaryOfRun } from '../../../src/campaign/runs/run-summary.js';
import { hash32 } from '../../../src/core/kernel/hash.js';
import { run } from '../../../src/library.js';
import type { CaseRow } from '../../../src/results/store/suite.js';
import type { ConformanceCase } from '../../../src/scenarios/conformance/index.js';
import { caseCatalogue, paxosCatalogue, switchRaft } from '../../support/cases.js';
import { type Design, PAXOS, VSR } from './designs.js';

export interface Played {
  readonly rows: readonly CaseRow[];
  /** The causes of the invalid runs. */
  readonly violations: readonly string[];
}

/** An episode that leaves behind what earlier cases do in a hunt: later terms, other leaders, a restart and longer logs. */
function earlierEpisode(like: ConformanceCase): ConformanceCase {
  const roles = Array.from({ length: like.nodes }, (_, at) => `S${at + 1}`);
  const takesOver = (node: string): string => {
    const others = roles.filter((role) => role !== node).join(' and ');
    return `${node} is elected by ${others}; ${node} commits 2 with ${others}`;
  };
  return {
    ...like,
    name: 'earlier',
    specifiedBy: [],
    script: `try; ${takesOver('S2')}; S1 restarts; ${takesOver('S3')}`,
  };
}

/**
 * Plays cases as `assay run --scenario conformance` does.
 *
 * @param cluster `used`: the first run begins with another episode, as in a hunt
 */
export async function playCases(
  cases: readonly ConformanceCase[],
  { name, design, batch }: Design,
  mistake: string,
  seed: number,
  cluster: 'fresh' | 'used' = 'fresh',
): Promise<Played> {
  const [server, catalogue] = [PAXOS.name, VSR.name].includes(name)
    ? [{ system: `switch-${name}`, systemOptions: { mistake } }, await paxosCatalogue()]
    : [await switchRaft({ design, batch, mistake }), caseCatalogue];
  const drawer = new RunDrawer({ ...server, backend: 'sim' }, catalogue, []);
  const suite = (await Suite.of(drawer, undefined, cases)) as Suite;
  const violations: string[] = [];
  for (let [runs, [due]] = [0, suite.batchesOf(suite.open())]; due; [due] = suite.batchesOf(suite.open())) {
    const earlier = cluster === 'used' && runs === 0 ? due.slice(0, 1).map(earlierEpisode) : [];
    const record = await run(await suite.runOf([...earlier, ...due], hash32(`run ${runs++}`, seed)), {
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
