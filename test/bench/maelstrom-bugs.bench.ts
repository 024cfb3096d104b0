import { mkdtempSync, readdirSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { execa } from 'execa';
import { didYouMean } from '../../src/core/kernel/did-you-mean.js';
import { parseDurationMs } from '../../src/core/kernel/units.js';
import type { FoundFailure } from '../../src/results/store/campaign-record.js';
import { campaignIn } from '../../src/results/store/open-campaign.js';
import { ResultsStore } from '../../src/results/store/results.js';
import { PYTHON_RAFT, PYTHON_RAFT_BUGS } from '../support/python-raft.js';

const PROGRAM = fileURLToPath(new URL('../../dist/src/cli/main.js', import.meta.url));
/** The node without a bug. */
const NONE = 'none';
/**
 * The checkers whose violations do not count as a find. Each bug breaks safety, so a slow cluster or a crashed node is
 * not enough.
 */
const NOT_ABOUT_SAFETY = ['availability', 'crashes', 'protocol', 'figures'];

/** What `assay hunt --json` prints. */
interface Hunted {
  readonly wallMs: number;
  readonly runs: Readonly<Record<'valid' | 'invalid' | 'unknown', number>>;
  readonly failures: readonly FoundFailure[];
}

/**
 * Hunts each bug of the Raft in Python without a hint, and prints the real time and the run of the first find. Then hunts
 * the correct node. Exits with 1 if a bug is missed, or if the correct node raises an alarm or gets too few runs.
 *
 * `npm run bench -- maelstrom-bugs [--seed 1] [--budget 10m] [--runs 100] [--jobs N] [--backend sim] [--args='--election-ms 300'] [bug|none …]`
 *
 * `--budget` is for each bug, `--runs` for the correct node, and `--args` goes to every node.
 */
export default async function maelstromBugs(args: readonly string[]): Promise<void> {
  const { values, positionals } = parseArgs({
    args: [...args],
    allowPositionals: true,
    options: {
      seed: { type: 'string', default: '1' },
      budget: { type: 'string', default: '10m' },
      runs: { type: 'string', default: '100' },
      jobs: { type: 'string' },
      backend: { type: 'string', default: 'process' },
      args: { type: 'string', default: '' },
    },
  });
  const known = [...Object.keys(PYTHON_RAFT_BUGS), NONE];
  const unknown = positionals.find((name) => !known.includes(name));
  if (unknown !== undefined) throw new Error(`there is no bug "${unknown}". ${didYouMean(unknown, known)}`);
  const budgetMs = parseDurationMs(values.budget);
  if (budgetMs === undefined) throw new Error(`--budget ${values.budget} is no duration such as 90s or 10m`);

  const results = mkdtempSync(join(tmpdir(), 'assay-maelstrom-bugs-'));
  const shared = ['--seed', values.seed, '--backend', values.backend, ...(values.jobs ? ['--jobs', values.jobs] : [])];
  const missed: string[] = [];
  console.log(`Results: ${results}`);
  for (const name of positionals.length > 0 ? positionals : known) {
    const reached =
      name === NONE
        ? tellAlarms(
            await hunt(values.args, results, [...shared, '--runs', values.runs, '--budget', '24h']),
            Number(values.runs),
          )
        : tellFind(
            name,
            await hunt(`${values.args} --bug ${name}`, results, [...shared, '--budget', values.budget]),
            budgetMs,
          );
    if (!reached) missed.push(name);
  }
  console.log(missed.length === 0 ? 'The goal was reached.' : `The goal was missed for: ${missed.join(', ')}`);
  if (missed.length > 0) process.exitCode = 1;
}

/** Runs a hunt, and interrupts it at the first safety violation, before it spends time on shrinking. */
async function hunt(nodeArguments: string, parent: string, flags: readonly string[]): Promise<Hunted> {
  const store = new ResultsStore(mkdtempSync(join(parent, 'hunt-')));
  const node = ['--bin', PYTHON_RAFT, ...(nodeArguments ? [`--args=${nodeArguments.trim()}`] : [])];
  const command = [
    PROGRAM,
    'hunt',
    'maelstrom',
    ...node,
    '--workload',
    'lin-kv',
    ...flags,
    '--results',
    store.path,
    '--json',
  ];
  const hunting = execa(process.execPath, command, { reject: false });
  const watch = setInterval(() => {
    const records = readdirSync(store.path).filter((id) => id.includes('-hunt-'));
    if (!records.some((id) => campaignIn(store, id)?.failures?.some(isAboutSafety))) return;
    clearInterval(watch);
    hunting.kill('SIGINT');
  }, 2000);
  const { stdout, stderr } = await hunting;
  clearInterval(watch);
  if (stdout === '') throw new Error(`the hunt failed: ${stderr}`);
  return JSON.parse(stdout);
}

/** Prints the result of a bug's hunt. Returns whether the bug was found in time. */
function tellFind(bug: string, { failures, runs, wallMs }: Hunted, budgetMs: number): boolean {
  const inOrder = [...failures].sort((left, right) => left.afterMs - right.afterMs);
  const found = inOrder.find(isAboutSafety);
  const how = found ? `run ${found.firstRun}: ${found.rule} (${found.checker})` : `not found in ${totalOf(runs)} runs`;
  console.log(`${bug.padEnd(18)} ${seconds(found?.afterMs ?? wallMs)}  ${how}`);
  if (!found) tellFailures(inOrder);
  return found !== undefined && found.afterMs <= budgetMs;
}

/** Prints the result of the correct node's hunt. Returns whether all runs were completed, and none was invalid. */
function tellAlarms({ failures, runs, wallMs }: Hunted, wantedRuns: number): boolean {
  console.log(
    `${NONE.padEnd(18)} ${seconds(wallMs)}  ${runs.valid} valid, ${runs.unknown} unknown, ${runs.invalid} invalid`,
  );
  tellFailures(failures);
  return runs.invalid === 0 && totalOf(runs) >= wantedRuns;
}

function isAboutSafety({ checker }: FoundFailure): boolean {
  return !NOT_ABOUT_SAFETY.includes(checker);
}

function tellFailures(failures: readonly FoundFailure[]): void {
  for (const { firstRun, checker, headline } of failures) console.log(`  run ${firstRun}, ${checker}: ${headline}`);
}

function totalOf({ valid, invalid, unknown }: Hunted['runs']): number {
  return valid + invalid + unknown;
}

function seconds(ms: number): string {
  return `${(ms / 1000).toFixed(0).padStart(5)} s`;
}
