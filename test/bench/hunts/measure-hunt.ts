import { copyFileSync, existsSync, mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { CampaignRecord } from '../../../src/results/store/campaign-record.js';
import { countRuns } from '../../../src/results/verdict/tally.js';
import { type MeasuredProgram, measureProgram } from '../measure-program.js';

export interface MeasuredHunt extends MeasuredProgram {
  readonly record: CampaignRecord;
}

const IN_THE_SIMULATOR = ['--backend', 'sim', '--jobs', '1'];

/**
 * Hunts with the `assay` that is built in `root`, and counts the faults that bit, healed and were checked.
 *
 * @param system the name of a built-in system, or the file of an adapter
 * @param folder an empty folder
 */
export async function countFaults(
  system: string,
  flags: readonly string[],
  folder: string,
  root: string,
): Promise<MeasuredHunt & { readonly faults: number }> {
  const counts = join(folder, 'faults.ndjson');
  writeFileSync(counts, '');
  mkdirSync(join(folder, 'systems'));
  writeFileSync(
    join(folder, 'systems/counted.ts'),
    `import system from '${pathToFileURL(adapterOf(system, folder, root))}';
import { faultCounter } from '${new URL('./fault-counter.mjs', import.meta.url)}';
const traceCheckers = (context) => [...system.traceCheckers(context), faultCounter(${JSON.stringify(counts)})];
export default { ...system, name: 'counted', traceCheckers };
`,
  );
  const hunt = await measureHunt('counted', flags, folder, root);
  const byRun = new Map<string, number>();
  for (const line of readFileSync(counts, 'utf8').split('\n').filter(Boolean)) {
    const [run, faults] = JSON.parse(line) as [string, number];
    byRun.set(run, Math.max(faults, byRun.get(run) ?? 0));
  }
  return { ...hunt, faults: [...byRun.values()].reduce((sum, faults) => sum + faults, 0) };
}

/** A user's adapter is copied into the folder, where it imports the Assay that is measured, and its own packages. */
function adapterOf(system: string, folder: string, root: string): string {
  if (!existsSync(system)) return join(root, `dist/src/systems/${system}.js`);
  const packages = resolve(dirname(system), '../node_modules');
  if (existsSync(packages)) symlinkSync(packages, join(folder, 'node_modules'));
  writeFileSync(join(folder, 'package.json'), '{"type":"module"}');
  copyFileSync(system, join(folder, basename(system)));
  return join(folder, basename(system));
}

/** @throws Error if the hunt left no record */
export async function measureHunt(
  system: string,
  flags: readonly string[],
  folder: string,
  root: string,
): Promise<MeasuredHunt> {
  const measured = await measureProgram(['hunt', system, ...IN_THE_SIMULATOR, ...flags], folder, root);
  const results = join(folder, 'results');
  const names = existsSync(results) ? readdirSync(results).sort() : [];
  const file = names.map((name) => join(results, name, 'campaign.json')).findLast((each) => existsSync(each));
  if (file === undefined) throw new Error(`assay hunt ${system} failed in ${root}: ${measured.output}`);
  return { ...measured, record: JSON.parse(readFileSync(file, 'utf8')) };
}

/** "12 runs, 1 unknown, no violation", and a line for each reason why runs were unknown. */
export function describeHunt({ record: { tally = [], failures = [] } }: MeasuredHunt): string {
  const unknown = countRuns(tally, ({ verdict }) => verdict === 'unknown');
  const reasons = tally.flatMap(({ runs, first }) => (first ? `\n  ${runs} as ${first.title}: ${first.summary}` : []));
  return `${countRuns(tally)} runs, ${unknown} unknown, ${failures.map(({ rule }) => rule).join(' ') || 'no violation'}${reasons.join('')}`;
}
