/** The rooms of src from bottom to top, each with the rooms that it may import. `npm run layers` fails on any other import. */
const MAY_IMPORT = {
  core: [],
  consensus: ['core'],
  checkers: ['core'],
  conformance: ['core', 'consensus'],
  systems: ['core', 'consensus', 'checkers', 'conformance'],
  backends: ['core', 'consensus'],
  guests: ['core', 'consensus', 'backends'],
  results: ['core', 'checkers'],
  run: ['core', 'checkers', 'conformance', 'systems', 'backends', 'guests', 'results', 'scenarios'],
  scenarios: ['core', 'systems'],
  campaign: ['core', 'checkers', 'backends', 'results', 'run', 'scenarios'],
  cli: [
    'core',
    'consensus',
    'checkers',
    'conformance',
    'systems',
    'backends',
    'guests',
    'results',
    'run',
    'scenarios',
    'campaign',
  ],
};

/** Code that a seed replays, and the folders inside it that load modules, read files or start threads. */
const PURE = '^(src/(core|consensus|checkers|conformance|systems|scenarios)|spec|workloads|nemeses)/';
const IMPURE =
  '^src/(core/(modules|reading|typescript)|consensus/(node|patches)|checkers/parallel-checker|conformance/(model-checker|follow|quint|tla))/';

const layers = Object.entries(MAY_IMPORT).map(([room, below]) => ({
  name: `${room}-imports-down`,
  comment: `src/${room} may import ${below.length > 0 ? below.join(', ') : 'nothing of src'} (src/README.md). Move the importing code to a higher room, or the imported code to a lower one.`,
  severity: 'error',
  from: { path: `^src/${room}/` },
  to: { path: '^src/', pathNot: `^src/(${[room, ...below].join('|')})/` },
}));

/** The folders of src/campaign from bottom to top. Each may import only those before it. */
const CAMPAIGN_FOLDERS = [
  'certificate',
  'unusual',
  'changed',
  'shrink',
  'runs',
  'bugs',
  'loop',
  'calibration',
  'drawing',
  'planner',
  'strategies',
];

/** The folders of src/run in the order of a run. Each may import only those before it. */
const RUN_FOLDERS = [
  'catalogue',
  'plan',
  'record',
  'checks',
  'context',
  'cluster',
  'load',
  'faults',
  'ending',
  'execution',
  'recordings',
  'diagnosis',
];

/** The folders of src/checkers from bottom to top. Each may import only those before it. */
const CHECKER_FOLDERS = [
  'linearizability-checker',
  'parallel-checker',
  'common',
  'models',
  'importers',
  'history',
  'nodes',
  'liveness',
  'evidence',
  'test-commands',
];

/** The rules for a room that consists of these folders, from bottom to top. */
const folderLayers = (room, folders) => [
  ...folders.map((folder, index) => ({
    name: `${room}-${folder}-imports-down`,
    comment: `Of src/${room}, ${folder} may import only ${folders.slice(0, index).join(', ') || 'itself'} (src/${room}/README.md).`,
    severity: 'error',
    from: { path: `^src/${room}/${folder}/` },
    to: { path: `^src/${room}/`, pathNot: `^src/${room}/(${folders.slice(0, index + 1).join('|')})/` },
  })),
  {
    name: `${room}-has-its-folders`,
    comment: `Each file of src/${room} belongs in one of the folders that src/${room}/README.md lists.`,
    severity: 'error',
    from: {},
    to: { path: `^src/${room}/`, pathNot: `^src/${room}/(${folders.join('|')})/` },
  },
];

/** The parts of src/campaign/planner from bottom to top. Each may import only those before it. */
const PLANNER_PARTS = [
  '(run-overlap|source|suite)\\.ts',
  'memory/',
  'search\\.ts',
  'clusters/',
  'follow-ups/',
  'sources/',
  'scheduler/',
  'planner\\.ts',
];

/** The parts of src/checkers/history from bottom to top. */
const HISTORY_PARTS = [
  'linearizability/',
  'transactions/',
  'ledgers/',
  'guarantees/',
  'kafka/',
  'coordination/',
  'infer-model\\.ts',
];

/** The rules for a folder whose parts match these patterns, from bottom to top. */
const partLayers = (folder, parts) =>
  parts.map((part, index) => ({
    name: `${folder.replace('/', '-')}-part-${index + 1}-imports-down`,
    comment: `A part of src/${folder} may import only the parts below it, which its README or that of its room lists.`,
    severity: 'error',
    from: { path: `^src/${folder}/${part}` },
    to: { path: `^src/${folder}/`, pathNot: `^src/${folder}/(${parts.slice(0, index + 1).join('|')})` },
  }));

/** Folders of src that may import spec/. */
const KNOW_THE_SPECIFICATIONS = ['cli', 'conformance', 'systems/plugin', 'run/recordings'];

const FRONT_DOOR = ['^assay/plugin$', '^(dist/)?src/systems/plugin/index\\.'];

module.exports = {
  forbidden: [
    ...layers,
    ...folderLayers('run', RUN_FOLDERS),
    ...folderLayers('campaign', CAMPAIGN_FOLDERS),
    ...folderLayers('checkers', CHECKER_FOLDERS),
    ...partLayers('checkers/history', HISTORY_PARTS),
    ...partLayers('checkers/nodes', ['assertions/', 'crashes/', 'status/']),
    ...partLayers('campaign/planner', PLANNER_PARTS),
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
        'This folder must be deterministic, so that the simulator can replay a run: use the interfaces in src/core/ports instead of the API of Node.',
      severity: 'error',
      from: { path: PURE, pathNot: IMPURE },
      to: { dependencyTypes: ['core'] },
    },
    {
      name: 'linearizability-checker-stands-alone',
      comment:
        'src/checkers/linearizability-checker imports nothing else, so that it can be used without the rest of Assay.',
      severity: 'error',
      from: { path: '^src/checkers/linearizability-checker/' },
      to: { pathNot: '^src/checkers/linearizability-checker/' },
    },
    {
      name: 'plugins-use-the-front-door',
      comment:
        'workloads/ and nemeses/ import only assay/plugin and their own parts, like the plugins of users. If a plugin needs more, export it from there for everyone.',
      severity: 'error',
      from: { path: '^((?:workloads|nemeses)/[^/.]+)' },
      to: { pathNot: [...FRONT_DOOR, '^$1/'] },
    },
    {
      name: 'scenarios-use-the-front-door',
      comment:
        "Built-in scenarios import only assay/plugin and each other, like a user's. If one needs more, export it from there for everyone.",
      severity: 'error',
      from: { path: '^src/scenarios/' },
      to: { pathNot: [...FRONT_DOOR, '^src/scenarios/'] },
    },
    {
      name: 'adapters-use-the-front-door',
      comment:
        "A built-in adapter imports only assay/plugin, assay/systems' own files and the implementation that it starts, like a user's. If it needs more, export that for everyone.",
      severity: 'error',
      from: {
        path: '^src/systems/',
        pathNot: '^src/systems/(plugin|clients|decoders|messages)/',
      },
      to: { path: '^src/', pathNot: [...FRONT_DOOR, '^src/systems/(?!plugin/|clients/|decoders/)', '^src/consensus/'] },
    },
    {
      name: 'judges-share-no-code-with-the-judged',
      comment: 'Conformance may import the types of a protocol, but none of its code: a shared bug would hide itself.',
      severity: 'error',
      from: { path: '^src/conformance/' },
      to: { path: '^src/consensus/', dependencyTypesNot: ['type-only'] },
    },
    {
      name: 'a-run-knows-no-report-and-no-protocol',
      comment: 'A run hands its events to results/run-writer.ts, and gets the checkers of a protocol from the system.',
      severity: 'error',
      from: { path: '^src/run/', pathNot: '^src/run/recordings/' },
      to: { path: '^src/(results/report|conformance/(raft|pbft|parallel-raft|multiraft))/' },
    },
    {
      name: 'only-hunts-import-the-hunt',
      comment: 'What a hunt shares with other campaigns belongs in src/campaign/planner.',
      severity: 'error',
      from: { path: '^src/campaign/', pathNot: '^src/campaign/strategies/(hunt/|merge-shards)' },
      to: { path: '^src/campaign/strategies/hunt/' },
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
      name: 'no-circles-of-types',
      comment: "These modules import each other's types. Give the shared type a file of its own.",
      severity: 'error',
      // The parts of one protocol refer to each other.
      from: { path: '^src/', pathNot: '^src/consensus/(raft|pbft)/' },
      to: { circular: true },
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
        pathNot: '^src/results/report/app/|^src/vitest[.]ts$|^src/systems/libraries/.*[.]mjs$',
      },
      // The build puts these into chunks.
      to: {
        dependencyTypes: ['npm-dev'],
        dependencyTypesNot: ['type-only'],
        dynamic: false,
        pathNot: '/(sax|smol-toml|xmlbuilder)/',
      },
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
