import { fork } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';
import { context } from 'esbuild';
import { hash32 } from '../src/core/kernel/hash.js';
import { builtInFiles, PLUGIN_KINDS } from '../src/run/catalogue/plugin-files.js';
import { IS_NIGHTLY } from '../test/support/nightly.js';
import { type Mutant, mutated, mutationsOf, probed } from './mutations.js';
import type { Report } from './plain-vitest.js';
import { processorTime } from './processor-time.js';

/**
 * Usage: `mutate.ts TESTS SOURCE[:LINE-LINE]… [--draw NUMBER] [--seed NUMBER]`
 *
 * Makes one change after another in each file or folder, and prints the changes that no test notices. TESTS are test files or
 * folders with test files, separated by commas. The files themselves are not modified: the changes are made in a bundle
 * of the tests. `--draw` takes only so many of the changes, by lot.
 */
const { positionals, values } = parseArgs({
  allowPositionals: true,
  options: { draw: { type: 'string' }, seed: { type: 'string', default: '1' } },
});
const [folder, ...targets] = positionals;
if (folder === undefined || targets.length === 0) throw new Error('usage: mutate.ts TESTS SOURCE…');
// The folder is inside the repository, so that bundles find their packages.
mkdirSync('results', { recursive: true });
const scratch = mkdtempSync(resolve('results', 'mutants-'));
const shim = resolve(import.meta.dirname, 'plain-vitest.ts');
const named = folder.split(',');
/** The slow files of a folder run only at night. */
const testFiles = named
  .flatMap(filesOf)
  .filter((file) => file.endsWith('.test.ts'))
  .filter((file) => IS_NIGHTLY || named.includes(file) || !file.endsWith('.slow.test.ts'));

/** Processor time that a test may take with a mutant, in milliseconds, given its normal time. */
const patience = (ms: number) => 4 * ms + 1000;

function filesOf(path: string): string[] {
  return /\.ts(:|$)/.test(path)
    ? [path]
    : readdirSync(path).flatMap((file) => (file.endsWith('.ts') ? join(path, file) : []));
}

/** The texts that the next bundle has in place of these files. */
let changedFiles = new Map<string, string>();

const imports = [shim, 'test/support/seed-properties.ts', ...testFiles].map(
  (file) => `import ${JSON.stringify(resolve(file))};`,
);
/** Assay loads these by their paths. They must share the bundle's modules. */
const plugins = PLUGIN_KINDS.flatMap((kind) => [...builtInFiles(kind).values()]).map(
  (file) => `${JSON.stringify(pathToFileURL(file).href)}: () => import(${JSON.stringify(file)})`,
);
const importPlugin = `return ({ ${plugins.join(', ')} })[url]?.() ?? import(url)`;

const bundler = await context({
  stdin: { contents: `${imports.join('\n')}\nimport { run } from 'vitest';\nvoid run();`, resolveDir: '.' },
  bundle: true,
  platform: 'node',
  format: 'esm',
  target: 'node20',
  packages: 'external',
  alias: {
    assay: './src/index.ts',
    'assay/compose': './src/run/catalogue/compose/index.ts',
    'assay/linearizability-checker': './src/checkers/linearizability-checker/standalone.ts',
    'assay/plugin': './src/systems/plugin/index.ts',
    'assay/systems': './src/systems/index.ts',
    'assay/spec': './src/conformance/spec/index.ts',
  },
  logLevel: 'silent',
  write: false,
  plugins: [
    {
      name: 'mutant',
      setup({ onResolve, onLoad }) {
        onResolve({ filter: /^vitest$/ }, ({ importer }) => (importer === shim ? undefined : { path: shim }));
        onLoad({ filter: /\.ts$/ }, ({ path }) => {
          const text = changedFiles.get(path) ?? readFileSync(path, 'utf8');
          const meta = JSON.stringify({ url: pathToFileURL(path).href, dirname: dirname(path) });
          const contents = text
            .replace(/import\.meta(?=\.(url|dirname))/g, 'ownMeta')
            .replace('return import(url)', importPlugin);
          return { contents: contents === text ? text : `const ownMeta = ${meta};${contents}`, loader: 'ts' };
        });
      },
    },
  ],
});

async function bundled(files: readonly { readonly path: string; readonly text: string }[]): Promise<string> {
  changedFiles = new Map(files.map(({ path, text }) => [resolve(path), text]));
  return (await bundler.rebuild()).outputFiles[0]?.text ?? '';
}

interface Run {
  readonly reports: readonly Report[];
  /** Why a test failed or did not end; `undefined` if all passed. */
  readonly killed?: string;
  readonly by?: string;
}

let bundles = 0;

async function runTests(code: string, tests: readonly string[], limit: (test: string) => number): Promise<Run> {
  const file = join(scratch, `bundle-${bundles++}.mjs`);
  writeFileSync(file, code);
  const reports: Report[] = [];
  return new Promise<Run>((done) => {
    // Runs in a process instead of a thread, because some mutants fill arrays until V8 ends the whole process.
    const child = fork(file, [...tests], {
      execArgv: ['--max-old-space-size=1500'],
      env: { ...process.env, TMPDIR: scratch, NO_COLOR: '1' },
      stdio: ['ignore', 'ignore', tests.length === 0 ? 'inherit' : 'ignore', 'ipc'],
    });
    let running: string | undefined;
    let timer: NodeJS.Timeout | undefined;
    const end = (killed?: string) => {
      clearTimeout(timer);
      child.kill('SIGKILL');
      rmSync(file, { force: true });
      done({ reports, ...(killed !== undefined && { killed }), ...(running !== undefined && { by: running }) });
    };
    const wait = (ms: number) => {
      clearTimeout(timer);
      const from = processorTime(child.pid);
      // Measures processor time instead of real time, because every mutant would be too slow on a busy machine.
      const look = () => {
        const now = processorTime(child.pid);
        const left = from === undefined || now === undefined ? 0 : ms - (now - from);
        if (left <= 0) end('time');
        else timer = setTimeout(look, left);
      };
      timer = setTimeout(look, ms);
    };
    wait(30_000);
    child.on('message', (message) => {
      const report = message as Report;
      reports.push(report);
      if (report.kind !== 'listed') running = report.test;
      if (report.kind === 'begun') wait(limit(report.test));
      if (report.kind === 'failed') end(report.why);
    });
    child.on('error', (error) => end(error.message));
    child.on('exit', (code) => end(code === 0 ? undefined : 'the process ended'));
  });
}

function sourceOf(target: string) {
  const [path = '', lines] = target.split(':');
  const [from = 1, to = Number.POSITIVE_INFINITY] = lines?.split('-').map(Number) ?? [];
  const text = readFileSync(path, 'utf8');
  const mutations = mutationsOf(path, text);
  const mutants = mutations.mutants
    .filter(({ line }) => line >= from && line <= to)
    .map((each) => ({ ...each, path, text }));
  return { mutants, probed: { path, text: probed(path, text, mutations) } };
}

/** Those that `--draw` asks for, in their order. */
function drawn<Item>(all: readonly Item[]): Item[] {
  const lots = all.map((item, index) => ({ item, lot: hash32(`mutant ${index}`, Number(values.seed)) }));
  const winners = lots.toSorted((left, right) => left.lot - right.lot).slice(0, Number(values.draw ?? all.length));
  return lots.filter((each) => winners.includes(each)).map(({ item }) => item);
}

async function judge(): Promise<void> {
  const sources = targets.flatMap(filesOf).map(sourceOf);
  const code = await bundled(sources.map((source) => source.probed));
  const list = await runTests(code, [], () => 0);
  const [listed] = list.reports;
  if (listed?.kind !== 'listed') throw new Error(`the tests cannot be listed: ${list.killed}`);
  const dry = await runTests(code, listed.tests, () => 300_000);
  if (dry.killed !== undefined) throw new Error(`${dry.by} fails without a mutant: ${dry.killed}`);
  const passed = dry.reports.flatMap((report) => (report.kind === 'passed' ? [report] : []));
  const time = new Map(passed.map(({ test, ms }) => [test, ms]));
  const kills = new Map<string, number>();
  const cost = (test: string) => (20 + (time.get(test) ?? 0)) / (1 + (kills.get(test) ?? 0));

  const all = sources.flatMap((source) => source.mutants);
  const mutants = drawn(all);
  const survivors: Mutant[] = [];
  const start = performance.now();
  let late = 0;
  let broken = 0;
  for (const [index, mutant] of mutants.entries()) {
    const { path, text } = mutant;
    const tests = passed.flatMap(({ test, entered }) =>
      mutant.block === 0 || entered.includes(`${path} ${mutant.block}`) ? [test] : [],
    );
    tests.sort((left, right) => cost(left) - cost(right));
    let run: Run = { reports: [] };
    if (tests.length > 0) {
      const changed = await bundled([{ path, text: mutated(text, mutant) }]).catch((error: Error) => error);
      run =
        changed instanceof Error
          ? { reports: [], killed: 'does not compile' }
          : await runTests(changed, tests, (test) => patience(time.get(test) ?? 0));
    }
    if (run.killed === 'time') late++;
    if (run.killed === 'does not compile') broken++;
    if (run.killed === undefined) {
      survivors.push(mutant);
      console.log(`${path}:${mutant.line} ${mutant.change}${tests.length === 0 ? ' (no test comes here)' : ''}`);
    } else if (run.by !== undefined) kills.set(run.by, (kills.get(run.by) ?? 0) + 1);
    process.stderr.write(`\r${index + 1}/${mutants.length} `);
  }
  const seconds = Math.round((performance.now() - start) / 1000);
  const killed = mutants.length - survivors.length;
  console.log(
    `= ${mutants.length} of ${all.length} mutants, ${killed} killed (${late} by time, ${broken} do not compile), ${survivors.length} survive, ${seconds} s`,
  );
}

try {
  await judge();
} finally {
  await bundler.dispose();
  rmSync(scratch, { recursive: true, force: true });
}
