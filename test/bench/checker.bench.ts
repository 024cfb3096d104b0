import { parseArgs } from 'node:util';
import { MeasuringProgram } from './checker/child.js';
import { FOOTNOTE, formatCells, HEADER, type Line, lineOf } from './checker/line.js';
import { rows } from './checker/rows.js';

// Goal: each row stays within its limits of time and memory.

/** Selects the rows for `--quick`: those of medium size from each family. */
const QUICK =
  /^register [us]-H 10k c20(?!.*subtle)|^(kv|set|counter|mutex|append).* (20k|100k) c20(?!.*dead)|^(fifo|stack).* 10k|^etcd/;

/**
 * Measures the linearizability checker on every family of generated histories, and on published ones.
 *
 * Each row runs in its own process with a heap of 2 GB. It measures only `check`, after a warm-up on small histories of
 * the same family, first without and then with the explanation of a violation. The memory is the peak of the whole
 * process, including the history. Exits with 1 if a verdict is wrong or the checker crashes. `--quick` takes rows of
 * medium size and allows 5 s for each. `--cold` leaves out the warm-up, as a check from the command line does.
 *
 * `npm run bench -- checker [ROW-PATTERN…] [--seed N] [--quick] [--cold] [--timeout SECONDS]`
 */
export default async function checkerBench(args: readonly string[]): Promise<void> {
  const { values, positionals } = parseArgs({
    args: [...args],
    allowPositionals: true,
    options: {
      seed: { type: 'string', default: '1' },
      timeout: { type: 'string' },
      cold: { type: 'boolean', default: false },
      quick: { type: 'boolean', default: false },
    },
  });
  const patterns = positionals.map((pattern) => new RegExp(pattern, 'i'));
  const chosen = rows().filter(
    (row) =>
      (!values.quick || QUICK.test(row.name)) &&
      (patterns.length === 0 || patterns.some((pattern) => pattern.test(row.name))),
  );
  const settings = {
    seed: Number(values.seed),
    timeoutMs: Number(values.timeout ?? (values.quick ? 5 : 60)) * 1000,
    warmUpMs: values.cold ? 0 : values.quick ? 200 : 700,
  };
  console.log(
    `seed ${settings.seed}, ${chosen.length} histories, each warmed up for ${settings.warmUpMs} ms\n${HEADER}`,
  );
  using program = await MeasuringProgram.build();
  const lines: Line[] = [];
  for (const row of chosen) {
    const line = lineOf(row, await program.run({ row: row.name, ...settings }));
    console.log(formatCells(line.cells));
    lines.push(line);
  }
  summarize(lines);
  if (lines.some(({ wrong }) => wrong)) process.exitCode = 1;
}

function summarize(lines: readonly Line[]): void {
  console.log(FOOTNOTE);
  const missed = lines.filter(({ met }) => !met);
  if (missed.length > 0) {
    console.log(`\nLimits missed\n${HEADER}`);
    for (const { cells } of missed) console.log(formatCells(cells));
  }
  console.log(
    `\n${lines.length} histories: ${lines.filter(({ decided }) => decided).length} decided, ` +
      `${lines.filter(({ wrong }) => wrong).length} wrong, ${missed.length} limits missed`,
  );
}
