import { join } from 'node:path';
import { messageOf } from '../../src/core/kernel/errors.js';
import { groupBy } from '../../src/core/kernel/maps.js';
import { hashOfBuild, WORKING_TREE } from './measure-program.js';
import { type Bug, loadBugs } from './released/bug.js';
import { type MeasuredCampaign, measureCampaign } from './released/campaign.js';
import { type Choice, choose, USAGE } from './released/choice.js';
import { SET_ASIDE } from './released/lot.js';
import {
  describeMean,
  describeScore,
  describeTotal,
  episodesOf,
  type Score,
  scoreOf,
  tableOfSources,
} from './released/score.js';
import { flawOf } from './released/show.js';

/** Measures how soon default campaigns report [bugs that production systems have released](released/README.md). */
export default async function released(args: readonly string[]): Promise<void> {
  const all = await loadBugs();
  let choice: Choice;
  let results: string;
  try {
    choice = choose(args, all, SET_ASIDE);
    results = choice.results ?? join(WORKING_TREE, 'results', 'released', hashOfBuild(choice.checkout));
  } catch (error) {
    console.error(`${messageOf(error)}\n${USAGE}`);
    process.exitCode = 254;
    return;
  }
  console.log(`Results: ${results}`);
  if (choice.mode === 'show') return show(choice, all, results);

  const rows = await measure(choice.mode, choice, results);
  const groups = groupBy([...rows], ([name]) => (SET_ASIDE.includes(name) ? 'Bugs set aside' : 'Bugs open to tuning'));
  for (const [title, group] of groups) console.log(`${title}: ${describeTotal(group.map(([, scores]) => scores))}.`);
  if (rows.size > 0) console.log(describeMean([...rows.values()]));
}

async function show(choice: Choice, all: readonly Bug[], results: string): Promise<void> {
  for (const bug of choice.bugs) {
    const flaw = await flawOf(bug, all, choice, results);
    const fixed = choice.isKept ? '' : `, valid on ${bug.fixed}`;
    console.log(`${bug.name.padEnd(20)}${flaw ?? `shown on ${bug.bad} with only its own evidence${fixed}`}`);
    if (flaw) process.exitCode = 1;
  }
}

/** Prints each release as soon as its campaigns have ended, and then the sources. Returns the scores by the name of the bug. */
async function measure(
  mode: 'hunt' | 'certify',
  { bugs, seeds, without, untilFound, checkout, limitS }: Choice,
  results: string,
): Promise<Map<string, Score[]>> {
  const rows = new Map<string, Score[]>();
  const all: MeasuredCampaign[] = [];
  console.log('CPU time until the report, and in brackets the number of runs with the trigger.');
  printRow(
    '',
    seeds.map((seed) => `seed ${seed}`),
  );
  for (const [title, own] of groupBy(bugs, ({ system, bad }) => `${system} ${bad}`)) {
    const { system, bad: release } = own[0] as Bug;
    console.log(title);
    try {
      const campaigns: MeasuredCampaign[] = [];
      const until = untilFound ? own : undefined;
      const request = { mode, system, release, without, checkout, until, limitS: limitS(system) };
      for (const seed of seeds) campaigns.push(await measureCampaign({ ...request, seed }, results));
      all.push(...campaigns);
      printRow(
        'episodes per CPU minute',
        campaigns.map(({ record, cpuS }) => ((60 * episodesOf(record)) / cpuS).toFixed(1)),
      );
      for (const bug of own) {
        const scores = await Promise.all(campaigns.map((campaign) => scoreOf(bug, campaign)));
        rows.set(bug.name, scores);
        printRow(bug.name, scores.map(describeScore));
      }
    } catch (error) {
      console.log(`  Not measured, and not in the totals: ${messageOf(error)}`);
      process.exitCode = 1;
    }
  }
  console.log();
  for (const [title = '', ...cells] of tableOfSources(all.map(({ record }) => record))) printRow(title, cells);
  return rows;
}

function printRow(title: string, cells: readonly string[]): void {
  console.log(`  ${title.padEnd(24)}${cells.map((cell) => cell.padStart(14)).join('')}`);
}
