// What the emulated machine finds in /work.
import { cpSync, mkdirSync, readdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { build, type Plugin } from 'esbuild';
import { $ } from 'execa';
import { findInPath } from '../../src/backends/process/command.js';
import { buildSupervisor } from '../../src/guests/linux/build.js';
import { compileC, NATIVE_GUESTS } from '../support/linux-guests.js';
import { buildRaces } from '../support/native-systems.js';

const NATIVE = 'src/guests/linux';
const STAND_IN = resolve('test/arm/inside/vitest.ts');

/** From now on, `cc` and `go` compile for arm64. */
export function compileForArm(scratch: string): void {
  const bin = join(scratch, 'cross');
  mkdirSync(bin);
  symlinkSync(findInPath('aarch64-linux-gnu-gcc') as string, join(bin, 'cc'));
  Object.assign(process.env, { PATH: `${bin}:${process.env.PATH}`, GOARCH: 'arm64', CGO_ENABLED: '0' });
}

/** Adds the stand-ins for the compilers, and the supervisor that they deliver. */
export async function addCompilers(work: string): Promise<void> {
  for (const tool of ['cc', 'go']) cpSync('test/arm/inside/prebuilt', join(work, 'bin', tool));
  for (const file of Object.values(await buildSupervisor('arm64')))
    cpSync(file, join(work, 'prebuilt', basename(file)));
}

/** Adds the supervisor's tests, with their programs built. Returns the command that runs them. */
export async function addSupervisorTests(work: string): Promise<string> {
  const prebuilt = join(work, 'prebuilt');
  for (const folder of [NATIVE_GUESTS, `${NATIVE}/supervisor`]) cpSync(folder, join(work, folder), { recursive: true });
  for (const source of ['acts.c', 'calls.c', 'sequences', 'workers/workers.c']) await compileC(source, prebuilt);
  await $({ cwd: `${NATIVE_GUESTS}/workers/go` })`go build -buildvcs=false -o ${join(prebuilt, 'workers-go')}`;
  // There, build.ts finds the supervisor's sources beside itself.
  const file = join(NATIVE, 'tests.mjs');
  await bundle('test/arm/inside/supervisor.ts', join(work, file));
  return `node --test-reporter=spec ${file}`;
}

/** Installs Assay's package into a project, as a user would. Returns the command that tests it. */
export async function addPackageTests(work: string): Promise<string> {
  const project = join(work, 'project');
  // As JavaScript, because Assay's compiler of TypeScript starts slowly in the emulator.
  await build({ entryPoints: [`${NATIVE_GUESTS}/systems/*.ts`], outdir: join(project, 'systems') });
  writeFileSync(join(project, 'package.json'), '{ "type": "module" }');
  await $`node .tooling/bundle.mjs`;
  await $`npm pack --ignore-scripts --pack-destination ${project}`;
  const packed = readdirSync(project).find((name) => name.endsWith('.tgz'));
  await $({
    cwd: project,
  })`npm install --cpu=arm64 --ignore-scripts --prefer-offline --no-audit --no-fund ./${packed as string}`;
  for (const tool of ['cc', 'go'] as const) await buildRaces(tool, project);
  await bundle('test/arm/inside/package.ts', join(project, 'tests.mjs'));
  return '(cd project && node --test-reporter=spec tests.mjs)';
}

async function bundle(entry: string, outfile: string): Promise<void> {
  const withoutVitest: Plugin = {
    name: 'without-vitest',
    setup: ({ onResolve }) =>
      onResolve({ filter: /^vitest$/ }, ({ importer }) => (importer === STAND_IN ? undefined : { path: STAND_IN })),
  };
  await build({
    entryPoints: [entry],
    outfile,
    bundle: true,
    platform: 'node',
    format: 'esm',
    target: 'node20',
    alias: { 'assay/plugin': './src/systems/plugin/index.ts' },
    banner: {
      js: "import { createRequire as requireOf } from 'node:module'; const require = requireOf(import.meta.url);",
    },
    external: ['*.node', 'cpu-features'],
    plugins: [withoutVitest],
  });
}
