import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { findInPath } from '../../src/backends/process/command.js';
import { messageOf } from '../../src/core/kernel/errors.js';
import { describeTimeSpent } from '../../src/results/store/time-spent.js';
import { WORKING_TREE } from './measure-program.js';
import { type Command, type Measured, measureCommand } from './overhead/measure-command.js';
import { CONSUMERS, type Consumer } from './overhead/shares.js';
import { buildCommit } from './since/built-commit.js';

const USAGE =
  'usage: npm run bench -- overhead [--against COMMIT|FOLDER] [--seeds 1,2,3] [--in FOLDER] [--shares] COMMAND… [versus COMMAND…]';

const OPTIONS = {
  against: { type: 'string' },
  seeds: { type: 'string' },
  in: { type: 'string' },
  shares: { type: 'boolean' },
} as const;

interface Side extends Command {
  readonly name: string;
  readonly measured: Measured[];
}

/**
 * Shows who uses the processor during a command of the built Assay, such as `overhead hunt etcd --backend sim --runs 1`.
 * It needs `perf`. Run the command once before, so that nothing is left to compile.
 *
 * - `--against COMMIT|FOLDER`: compares it with the same command of that commit or built checkout. The two alternate.
 * - `versus COMMAND…`: compares it with this command, which runs in the other checkout if there is one
 * - `--seeds 1,2,3`: runs each command once with each `--seed`
 * - `--in FOLDER`: where the commands run, and find their adapters
 * - `--shares`: shows the shares in a comparison too, although sampling adds to the times
 */
export default async function overhead(words: readonly string[]): Promise<void> {
  const scratch = mkdtempSync(join(tmpdir(), 'assay-overhead-'));
  const emptyFolder = () => mkdtempSync(join(scratch, 'folder-'));
  try {
    const { own, other, against, seeds, shares = false, cwd } = chosenBy(words);
    const sides: Side[] = [{ name: 'this', root: WORKING_TREE, args: own, cwd, measured: [] }];
    if (against !== undefined || other) {
      const root = against === undefined ? WORKING_TREE : await checkoutOf(against, emptyFolder());
      sides.push({ name: 'other', root, args: other ?? own, cwd, measured: [] });
    }
    for (const seed of seeds?.split(',').map((each) => ['--seed', each]) ?? [[]]) {
      for (const side of sides) {
        const command = { ...side, args: [...side.args, ...seed] };
        const measured = await measureCommand(command, emptyFolder(), shares || sides.length === 1);
        side.measured.push(measured);
        console.log(`${[side.name.padEnd(5), ...seed].join(' ')}: ${describe(measured)}`);
      }
    }
    console.log(`\n${tableOf(sides)}`);
  } catch (error) {
    console.error(`${messageOf(error)}\n${USAGE}`);
    process.exitCode = 254;
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
}

function chosenBy(words: readonly string[]) {
  const { tokens } = parseArgs({ args: [...words], options: OPTIONS, strict: false, tokens: true });
  const first = tokens.find(({ kind }) => kind === 'positional')?.index ?? words.length;
  const { values } = parseArgs({ args: words.slice(0, first), options: OPTIONS });
  const versus = words.indexOf('versus', first);
  const [own, other] = versus < 0 ? [words.slice(first)] : [words.slice(first, versus), words.slice(versus + 1)];
  const cwd = resolve(process.env.INIT_CWD ?? '.', values.in ?? '.');
  if (own.length === 0 || other?.length === 0) throw new Error('Name a command, such as: run etcd --backend sim');
  if (!/^\d+(,\d+)*$/.test(values.seeds ?? '1')) throw new Error(`--seeds ${values.seeds} is no list of whole numbers`);
  if (!existsSync(cwd)) throw new Error(`--in: there is no folder ${cwd}`);
  if (!findInPath('perf')) throw new Error('This needs perf (Debian: linux-perf).');
  return { ...values, own, other, cwd };
}

async function checkoutOf(against: string, emptyFolder: string): Promise<string> {
  const folder = resolve(process.env.INIT_CWD ?? '.', against);
  if (existsSync(join(folder, 'dist/src/cli/main.js'))) return folder;
  console.error(`Building ${against}.`);
  await buildCommit(against, WORKING_TREE, emptyFolder);
  return emptyFolder;
}

function describe({ verdict, processorS, realS, run, search, megabytes }: Measured): string {
  const cost = `${verdict}, ${processorS.toFixed(2)} CPU s in ${realS.toFixed(1)} s`;
  if (run) return `${cost}, ${run.counts.ok} acknowledged, events ${run.streamHash?.slice(0, 8) ?? 'not hashed'}`;
  if (!search) return cost;
  const fifth = megabytes.length / 5;
  const peaks = [0, 1, 2, 3, 4].map((at) => Math.round(Math.max(0, ...megabytes.slice(at * fifth, (at + 1) * fifth))));
  return [
    `${cost}, ${search.episodes ?? 0} episodes, ${search.operations} operations`,
    `Peak memory in each fifth of the time: ${peaks.join(', ')} MB.`,
    describeTimeSpent(search.spentMs) ?? '',
  ].join('\n  ');
}

type Figure = (measured: Measured) => number | undefined;
type Row = readonly [title: string, dividend: Figure, divisor: Figure];

const ROWS: readonly Row[] = [
  ['CPU s', ({ processorS }) => processorS, () => 1],
  ['CPU ms for an acknowledged operation', ({ processorS }) => 1000 * processorS, ({ run }) => run?.counts.ok],
  ['episodes', ({ search }) => search?.episodes, () => 1],
  ['episodes in a CPU minute', ({ search }) => search?.episodes, ({ processorS }) => processorS / 60],
  ...Object.entries(CONSUMERS).map(
    ([consumer, title]): Row => [
      `${title}, %`,
      ({ seconds }) => seconds?.get(consumer as Consumer),
      ({ processorS }) => processorS / 100,
    ],
  ),
];

/** Each cell divides two sums over the seeds. */
function tableOf(sides: readonly Side[]): string {
  const line = (title: string, cells: readonly string[]) =>
    title.padEnd(46) + cells.map((cell) => cell.padStart(9)).join('');
  const sumOf = ({ measured }: Side, figure: Figure) => measured.reduce((sum, each) => sum + (figure(each) ?? 0), 0);
  const isShown = (value: number) => Number.isFinite(value) && value > 0;
  const shown = (value: number, digits: number) => (isShown(value) ? value.toFixed(digits) : '–');
  const lines = ROWS.flatMap(([title, dividend, divisor]) => {
    const values = sides.map((side) => sumOf(side, dividend) / sumOf(side, divisor));
    const [own = 0, other] = values;
    const ratio = other === undefined ? [] : [shown(own / other, 2)];
    return values.some(isShown) ? [line(title, [...values.map((value) => shown(value, 1)), ...ratio])] : [];
  });
  return [...(sides.length > 1 ? [line('', [...sides.map(({ name }) => name), 'ratio'])] : []), ...lines].join('\n');
}
