import { execFileSync } from 'node:child_process';
import { copyFileSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { buildSync } from 'esbuild';
import { FAMILIES } from './porcupine/families.js';
import type { Measured } from './porcupine/measure.js';

const MODULE = 'github.com/anishathalye/porcupine v1.3.0';

/** Short, because a Porcupine search that blows up allocates hundreds of megabytes a second. */
const TIMEOUT_MS = 2000;

/**
 * Checks the same histories with Assay's checker and with Porcupine, each in a fresh process without a warm-up, and prints
 * medians of processor time. Exits with 1 if a verdict is wrong. It needs `go` 1.21, which fetches Porcupine's module.
 *
 * `npm run bench -- porcupine [ROW-PATTERN] [--seeds N]`
 */
export default async function porcupine(args: readonly string[]): Promise<void> {
  const options = { seeds: { type: 'string', default: '5' } } as const;
  const { values, positionals } = parseArgs({ args: [...args], allowPositionals: true, options });
  const [pattern = ''] = positionals;
  const folder = mkdtempSync(join(tmpdir(), 'assay-bench-'));
  try {
    buildPrograms(folder);
    console.log('| history | Assay | Porcupine | ratio | ratio of whole processes |\n| --- | --- | --- | --- | --- |');
    for (const family of FAMILIES)
      if (new RegExp(pattern).test(family.name)) compare(family, Number(values.seeds), folder);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

function buildPrograms(folder: string): void {
  const source = (name: string) => fileURLToPath(new URL(`./porcupine/${name}`, import.meta.url));
  const outfile = join(folder, 'measure.mjs');
  buildSync({ entryPoints: [source('measure.ts')], outfile, bundle: true, format: 'esm', platform: 'node' });
  copyFileSync(source('measure.go'), join(folder, 'measure.go'));
  writeFileSync(join(folder, 'go.mod'), `module measure\ngo 1.21\nrequire ${MODULE}\n`);
  execFileSync('go', ['build', '-mod=mod', '-o', 'measure'], { cwd: folder, stdio: 'inherit' });
}

function compare({ name, model, expected, json }: (typeof FAMILIES)[number], seeds: number, folder: string): void {
  const measure = (program: string, ...flags: string[]): Measured => {
    const args = [...flags, model, 'history.json', String(TIMEOUT_MS)];
    return JSON.parse(execFileSync(program, args, { cwd: folder, encoding: 'utf8' }));
  };
  const ours: Measured[] = [];
  const theirs: Measured[] = [];
  for (let seed = 1; seed <= seeds; seed++) {
    writeFileSync(join(folder, 'history.json'), json(seed));
    ours.push(measure(process.execPath, '--expose-gc', 'measure.mjs'));
    theirs.push(measure(join(folder, 'measure')));
  }
  const times = [ours, theirs].map((all) => {
    const others = all.map(({ verdict }) => verdict).filter((verdict) => verdict !== expected);
    const isWrong = others.some((verdict) => verdict !== 'unknown');
    if (isWrong) process.exitCode = 1;
    const remark = isWrong ? ', WRONG' : others.length > 0 ? `, ${others.length} undecided` : '';
    return `${median(all, 'checkMs').toFixed(0)} ms${remark}`;
  });
  const ratios = (['checkMs', 'processMs'] as const).map((time) =>
    (median(ours, time) / median(theirs, time)).toFixed(2),
  );
  console.log(`| ${[name, ...times, ...ratios].join(' | ')} |`);
}

function median(all: readonly Measured[], time: 'checkMs' | 'processMs'): number {
  return all.map((each) => each[time]).sort((left, right) => left - right)[all.length >> 1] ?? Number.NaN;
}
