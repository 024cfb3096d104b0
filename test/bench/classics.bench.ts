import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { messageOf } from '../../src/core/kernel/errors.js';
import { buildSupervisor } from '../../src/guests/linux/build.js';
import { NEW_RUN_CATEGORIES, shareOf, sumOfTimes } from '../../src/results/store/time-spent.js';
import { nameOf } from '../../src/results/verdict/failure.js';
import { countRuns } from '../../src/results/verdict/tally.js';
import { BUGS, bugNamed, type ClassicBug } from './classics/bugs.js';
import { buildServer, CLASSICS } from './classics/build.js';
import { huntUntilFound, type LimitedHunt, withVerdict } from './hunts/hunt-until-found.js';

// Goal: 34 of 36 are found. The correct server is valid.

const USAGE = 'usage: npm run bench -- classics [--bugs NAME,… | --correct] [--seeds 201,…] [--seconds 60] [--keep]';

interface Choice {
  /** Undefined stands for the correct server. */
  readonly bugs: readonly (ClassicBug | undefined)[];
  readonly seeds: readonly string[];
  readonly limitS: number;
  readonly keeps: boolean;
}

/**
 * Hunts each of [twelve classic bugs](classics/README.md) with the default hunt, and prints the processor time until its find.
 *
 * - `--bugs NAME,…`: only these
 * - `--correct`: the server without a bug instead, with one seed and for 600 s. Exits with 1 unless it is valid.
 * - `--seeds 1,2,3`: other seeds than 201 to 203, which nobody may tune on
 * - `--seconds 60`: the most processor time of a hunt
 * - `--keep`: keeps the programs and the results
 */
export default async function classics(args: readonly string[]): Promise<void> {
  const choice = chosenBy(args);
  if (!choice) return;
  const { bugs, seeds, limitS, keeps } = choice;
  // No hunt shall pay for compiling it.
  await buildSupervisor();
  const folder = mkdtempSync(join(tmpdir(), 'assay-classics-'));
  if (keeps) console.log(`Programs and results: ${folder}`);
  const hunts: LimitedHunt[] = [];
  try {
    for (const bug of bugs) {
      const [name, bin] = [bug?.name ?? 'correct', await buildServer(bug, folder)];
      for (const seed of seeds) {
        const place = { cwd: CLASSICS, results: join(folder, `${name}-${seed}`), limitS };
        const stopped = await huntUntilFound(['classics', '--bin', bin, '--seed', seed], place);
        const hunt = bug || stopped.isFound ? stopped : await withVerdict(stopped, place);
        hunts.push(hunt);
        console.log(`${name.padEnd(23)}  seed ${seed.padStart(3)}  ${describe(hunt)}`);
      }
    }
  } finally {
    if (!keeps) rmSync(folder, { recursive: true, force: true });
  }
  const isCorrect = bugs.includes(undefined);
  const good = hunts.filter(({ isFound, record }) => (isCorrect ? record.verdict === 'valid' : isFound)).length;
  const outcome = isCorrect ? 'valid for' : 'found within';
  console.log(`${good} of ${hunts.length} ${outcome} ${limitS} s. New runs got ${shareOfNewRuns(hunts)} of the time.`);
  if (isCorrect && good < hunts.length) process.exitCode = 1;
}

function describe(hunt: LimitedHunt): string {
  const { failures: [failure] = [], search, tally = [], verdict, finished } = hunt.record;
  const unknown = countRuns(tally, (row) => row.verdict === 'unknown');
  const nothing = `nothing in ${countRuns(tally)} runs, of which ${unknown} unknown${finished ? `: ${verdict}` : ''}`;
  return [
    `${hunt.processorS.toFixed(1).padStart(5)} s`,
    `${String(search?.episodes ?? 0).padStart(4)} episodes`,
    `new runs ${shareOfNewRuns([hunt]).padStart(4)}`,
    failure ? `${nameOf(failure)}${hunt.isFound ? '' : ' (too late)'}` : nothing,
  ].join('  ');
}

function shareOfNewRuns(hunts: readonly LimitedHunt[]): string {
  const share = shareOf(NEW_RUN_CATEGORIES, sumOfTimes(hunts.map(({ record }) => record.search?.spentMs)));
  return `${Math.round(100 * (share ?? 0))} %`;
}

/** Undefined after it has printed what is wrong. */
function chosenBy(args: readonly string[]): Choice | undefined {
  const [text, flag] = [{ type: 'string' }, { type: 'boolean' }] as const;
  try {
    const options = { bugs: text, seeds: text, seconds: text, correct: flag, keep: flag };
    const { bugs, correct, keep = false, ...given } = parseArgs({ args: [...args], options }).values;
    const { seeds = correct ? '201' : '201,202,203', seconds = correct ? '600' : '60' } = given;
    if (correct && bugs !== undefined) throw new Error('--correct has no --bugs');
    if (!/^\d+(,\d+)*$/.test(seeds)) throw new Error(`--seeds ${seeds} is no list of whole numbers`);
    if (!/^[1-9]\d*$/.test(seconds)) throw new Error(`--seconds ${seconds} is no whole number above 0`);
    return {
      bugs: correct ? [undefined] : (bugs?.split(',').map(bugNamed) ?? BUGS),
      seeds: [...new Set(seeds.split(','))],
      limitS: Number(seconds),
      keeps: keep,
    };
  } catch (error) {
    console.error(`${messageOf(error)}\n${USAGE}`);
    process.exitCode = 254;
    return undefined;
  }
}
