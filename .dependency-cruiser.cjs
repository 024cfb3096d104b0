/** What every folder that performs or judges runs may import. */
const BASE = ['kernel', 'ports', 'history', 'contracts', 'store', 'verdict'];

/**
 * The folders of src from bottom to top, each with the folders that it may import. `npm run layers` fails on any other
 * import, and prints the name and the comment of the violated rule.
 */
const MAY_IMPORT = {
  kernel: [],
  ports: ['kernel'],
  history: ['kernel', 'ports'],
  contracts: ['kernel', 'ports', 'history'],
  consensus: ['kernel', 'ports', 'history', 'contracts'],
  patches: ['kernel', 'contracts'],
  generator: ['kernel', 'ports', 'history'],
  'linearizability-checker': [],
  typescript: [],
  'parallel-checker': ['linearizability-checker', 'typescript'],
  'model-checker': ['kernel', 'catalogue'],
  clients: ['kernel', 'ports', 'history', 'contracts'],
  checkers: ['kernel', 'ports', 'history', 'linearizability-checker', 'contracts'],
  conformance: ['kernel', 'ports', 'history', 'consensus', 'contracts'],
  spec: ['kernel', 'history', 'contracts', 'conformance'],
  plugin: ['kernel', 'ports', 'history', 'generator', 'contracts', 'clients', 'checkers', 'conformance'],
  systems: ['kernel', 'ports', 'history', 'consensus', 'contracts', 'patches', 'checkers', 'plugin'],
  node: ['kernel', 'ports', 'history', 'consensus', 'contracts', 'patches', 'systems'],
  guests: ['kernel', 'ports', 'contracts', 'typescript'],
  backends: ['kernel', 'ports', 'history', 'consensus', 'contracts', 'systems', 'node', 'guests'],
  store: ['kernel', 'ports', 'history', 'contracts'],
  verdict: ['kernel', 'ports', 'history', 'contracts', 'store'],
  report: ['kernel', 'ports', 'history', 'contracts', 'store', 'verdict'],
  catalogue: [...BASE, 'typescript', 'checkers', 'plugin', 'backends'],
  run: [...BASE, 'generator', 'parallel-checker', 'checkers', 'conformance', 'backends', 'report', 'catalogue'],
  recordings: [
    ...BASE,
    'spec',
    'model-checker',
    'parallel-checker',
    'checkers',
    'conformance',
    'backends',
    'catalogue',
    'run',
  ],
  quint: ['kernel', 'history', 'contracts', 'store', 'catalogue'],
  shrink: [...BASE, 'report', 'catalogue', 'run'],
  certificate: [...BASE, 'report', 'catalogue', 'run', 'recordings'],
  campaign: [...BASE, 'backends', 'report', 'catalogue', 'run', 'shrink', 'certificate'],
};

const PURE = [
  'kernel',
  'ports',
  'history',
  'consensus',
  'generator',
  'linearizability-checker',
  'contracts',
  'clients',
  'checkers',
  'conformance',
  'spec',
  'plugin',
  'systems',
];

const layers = Object.entries(MAY_IMPORT).map(([folder, below]) => ({
  name: `${folder}-imports-down`,
  comment: `src/${folder} may import ${below.length > 0 ? below.join(', ') : 'nothing of src'} (src/README.md). Move the importing code to a higher folder, or the imported code to a lower one.`,
  severity: 'error',
  from: { path: `^src/${folder}/` },
  to: { path: '^src/', pathNot: `^src/(${[folder, ...below].join('|')})/` },
}));

/** Folders of src that may import spec/: `model-checker` explores it, and `conformance` checks traces against it. */
const KNOW_THE_SPECIFICATIONS = ['cli', 'plugin', 'conformance', 'model-checker', 'spec', 'recordings'];

module.exports = {
  forbidden: [
    ...layers,
    {
      name: 'spec-stands-alone',
      comment:
        'spec/ imports only spec/, because a specification must not depend on the code that is checked against it.',
      severity: 'error',
      from: { path: '^spec/' },
      to: { pathNot: '^spec/' },
    },
    {
      name: 'few-know-the-specifications',
      comment: `In src, only ${KNOW_THE_SPECIFICATIONS.join(', ')} may import spec/. Above all, the protocols must not.`,
      severity: 'error',
      from: { path: '^(src|workloads|nemeses)/', pathNot: `^src/(${KNOW_THE_SPECIFICATIONS.join('|')})/` },
      to: { path: '^spec/' },
    },
    {
      name: 'pure-folders-use-no-node',
      comment:
        'This folder must be deterministic, so that the simulator can replay a run: use the interfaces in src/ports instead of the API of Node.',
      severity: 'error',
      from: { path: [`^src/(${PURE.join('|')})/`, '^(spec|workloads|nemeses)/'] },
      to: { dependencyTypes: ['core'] },
    },
    {
      name: 'linearizability-checker-stands-alone',
      comment: 'src/linearizability-checker imports nothing else, so that it can be used without the rest of Assay.',
      severity: 'error',
      from: { path: '^src/linearizability-checker/' },
      to: { pathNot: '^src/linearizability-checker/' },
    },
    {
      name: 'plugins-use-the-front-door',
      comment:
        'workloads/ and nemeses/ import only assay/plugin, like the plugins of users. If a plugin needs more, export it from there for everyone.',
      severity: 'error',
      from: { path: '^(workloads|nemeses)/' },
      to: { pathNot: ['^assay/plugin$', '^src/plugin/index\\.ts$', '^dist/src/plugin/index\\.'] },
    },
    {
      name: 'only-the-docker-backend-speaks-docker',
      comment: 'Only src/backends/docker imports dockerode. Other code uses the interface Backend.',
      severity: 'error',
      from: { path: '^src/', pathNot: '^src/backends/docker/' },
      to: { path: 'node_modules/dockerode' },
    },
    {
      name: 'only-the-cli-parses-arguments',
      comment: 'Only src/cli imports commander.',
      severity: 'error',
      from: { path: '^src/', pathNot: '^src/cli/' },
      to: { path: 'node_modules/commander' },
    },
    {
      name: 'nothing-imports-tests',
      comment: 'Code that tests share belongs in test/support; code that src needs belongs in src.',
      severity: 'error',
      from: { path: '^(src|spec|workloads|nemeses)/' },
      to: { path: '^test/' },
    },
    {
      name: 'no-circles',
      comment: 'These modules import each other at run time. Merge them, or move what both need to a third module.',
      severity: 'error',
      from: {},
      to: { circular: true, viaOnly: { dependencyTypesNot: ['type-only'] } },
    },
    {
      name: 'everything-resolves',
      comment: 'The import names a file or a package that does not exist.',
      severity: 'error',
      from: {},
      to: { couldNotResolve: true, pathNot: '^assay(/|$)' },
    },
    {
      name: 'src-uses-dependencies',
      comment:
        'src may only import packages that are installed with Assay: make it a dependency, not a development dependency.',
      severity: 'error',
      // Run from its sources, Assay imports esbuild and tsx. An installed Assay contains bundles and compiled workers.
      // A library's node is a guest, whose loader says which package is missing.
      from: {
        path: '^(src|workloads|nemeses)/',
        pathNot: '^src/report/app/|-from-source[.]mjs$|^src/vitest[.]ts$|^src/systems/libraries/.*[.]mjs$',
      },
      to: { dependencyTypes: ['npm-dev'], dependencyTypesNot: ['type-only'], dynamic: false },
    },
  ],
  options: {
    tsPreCompilationDeps: true,
    tsConfig: { fileName: 'tsconfig.json' },
    doNotFollow: { path: ['node_modules', '^dist'] },
    exclude: { path: '^results/' },
    enhancedResolveOptions: { exportsFields: ['exports'], conditionNames: ['import', 'types', 'node', 'default'] },
  },
};
