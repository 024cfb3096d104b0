import { fileURLToPath } from 'node:url';
import { defineConfig } from 'vitest/config';
import { bindImports } from './test/support/bind-imports.js';
import { COMPILER_FLAGS, HEAP_FLAGS } from './test/support/compiler-flags.js';
import { inLanes, LanesFirst, workers } from './test/support/lanes.js';
import { HANGS_MS, IS_NIGHTLY } from './test/support/nightly.js';

const source = (path: string) => fileURLToPath(new URL(path, import.meta.url));

/** Tests import the sources, also where these import `assay/plugin`. */
const alias = [
  { find: /^assay$/, replacement: source('./src/index.ts') },
  { find: /^assay\/plugin$/, replacement: source('./src/systems/plugin/index.ts') },
  { find: /^assay\/compose$/, replacement: source('./src/run/catalogue/compose/index.ts') },
  { find: /^assay\/systems$/, replacement: source('./src/systems/index.ts') },
  { find: /^assay\/spec$/, replacement: source('./src/conformance/spec/index.ts') },
  {
    find: /^assay\/linearizability-checker$/,
    replacement: source('./src/checkers/linearizability-checker/standalone.ts'),
  },
];

/** Files that start containers. */
const DOCKER = ['e2e', 'contract', 'mutants'].map((folder) => `test/${folder}/**/*docker{,.slow,.nightly}.test.ts`);
const LEFT_OUT = [
  ...(IS_NIGHTLY ? [] : ['test/**/*.nightly.test.ts']),
  // The script cannot say this itself, because `--exclude` does not reach projects.
  ...(process.env.npm_lifecycle_event === 'test' ? ['test/**/*.slow.test.ts'] : []),
];

const sources = { resolve: { alias }, plugins: [bindImports] };

/** For each project, because projects inherit no options. */
const common = {
  testTimeout: HANGS_MS,
  hookTimeout: HANGS_MS,
  // Otherwise each project, in each command, would transform all sources again.
  experimental: { fsModuleCache: true },
};
/** Test files share the modules of their worker. Loading and compiling them for each file would take a third of the time. */
const sharedModules = { isolate: false, unstubEnvs: true };
/** Tests compare printed text, and `CI` or a terminal would turn colours on. */
const NO_COLOUR = { NO_COLOR: '1' };
/** For the same reason, a campaign must not say that `ASSAY_TEST_SEED_SHIFT` is set. */
const QUIET_SHIFT = { ASSAY_TEST_QUIET_SHIFT: '1' };
/** Each new process of Node would parse these certificates. Only at night does npm need them, to reach its registry. */
const env = { ...NO_COLOUR, ...QUIET_SHIFT, ...(!IS_NIGHTLY && { NODE_EXTRA_CA_CERTS: '' }) };
const execArgv = [...COMPILER_FLAGS, ...HEAP_FLAGS];
const GIVE_WAY = 'test/support/give-way.ts';
const UNSTUB_ENVS = 'test/support/unstub-envs.ts';
const setupFiles = [GIVE_WAY, UNSTUB_ENVS, 'test/support/seed-properties.ts'];
const globalSetup = ['test/support/build.ts'];
/** `quickAssay` loads the built program as Node does. */
const server = { deps: { external: [/\/dist\/src\//] } };

export default defineConfig({
  test: {
    maxWorkers: workers(),
    // The projects share the workers, in the order of their names. The short files of `unit` leave no core idle at the end.
    sequence: { sequencer: LanesFirst },
    projects: [
      {
        ...sources,
        test: {
          ...common,
          ...sharedModules,
          name: 'unit',
          env,
          execArgv,
          setupFiles,
          include: ['test/unit/**/*.test.ts'],
          exclude: LEFT_OUT,
        },
      },
      {
        ...sources,
        test: {
          ...common,
          ...sharedModules,
          name: 'simulated',
          env,
          execArgv,
          setupFiles,
          include: ['test/**/*.test.ts'],
          exclude: ['test/unit/**', 'test/e2e/**', ...DOCKER, ...LEFT_OUT],
        },
      },
      {
        ...sources,
        test: {
          ...common,
          ...sharedModules,
          name: 'program',
          execArgv,
          include: ['test/e2e/**/*.test.ts'],
          exclude: [...DOCKER, ...LEFT_OUT],
          globalSetup,
          setupFiles: [GIVE_WAY, UNSTUB_ENVS],
          // These tests must not reach a Docker engine: what the program does depends on whether it finds one.
          env: { ...env, DOCKER_HOST: 'unix:///no/docker.sock', ASSAY_DEBUG: '0' },
          server,
        },
      },
      {
        ...sources,
        test: {
          ...common,
          ...sharedModules,
          name: 'docker',
          pool: inLanes,
          env,
          execArgv,
          setupFiles: [UNSTUB_ENVS, 'test/support/own-scope.ts'],
          include: DOCKER,
          exclude: LEFT_OUT,
          globalSetup,
          server,
        },
      },
    ],
  },
});
