// Compiles the package's JavaScript. Node takes about a millisecond for each module that it loads, and Assay has a thousand.
// So only entries are files at the paths of their sources. All other modules are joined into chunks, which the entries share:
// each module exists once, and a plugin that imports `assay/plugin` gets the instances that the program uses.
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { build, transform } from 'esbuild';
import { joinedChunks, sourcePath, withConstants, withoutImpliedImports } from './chunks.mjs';

const CHUNKS = 'src/chunks';
const manifest = JSON.parse(readFileSync('package.json', 'utf8'));

const PLUGINS = /^((src\/systems|workloads|nemeses)\/[^/]+|src\/run\/catalogue\/compose\/compose)\.ts$/;
const PROTOCOLS = /^spec\/[^/]+\/protocol\.ts$/;

/** Sources that something loads by their path, beside the package's `exports`. */
const ENTRIES = [
  /^src\/cli\/(node\/|raft-node\/|container\/)?main\.ts$/,
  PLUGINS,
  PROTOCOLS,
  // Programs of threads and child processes, and hooks of Node's loader.
  /\/(worker|run-worker|supervisor|reaper)\.ts$/,
  /^src\/guests\/clients\/main\.ts$/,
  /^src\/core\/.*hooks\.ts$/,
  // For tests of the built program.
  /^src\/(cli\/program|backends\/docker\/backend|core\/kernel\/random|systems\/redis\/client)\.ts$/,
];

/** What is loaded together: the modules that each common use starts from. Others are loaded in smaller pieces. */
const USES = [
  [/^src\/core\/.*hooks\.ts$/],
  [/^src\/guests\/javascript\/worker\/worker\.ts$/],
  // The simulator's side of that worker. It must not load the worker's program with the modules that they share.
  [/^src\/guests\/javascript\/load\.ts$/],
  [/^src\/guests\/clients\/main\.ts$/],
  // All that a user's adapter adds in that process, which starts for each run.
  [/^src\/systems\/plugin\/index\.ts$/],
  [/^src\/cli\/program\.ts$/],
  [/^src\/cli\/commands\/check\.ts$/],
  [/^src\/checkers\/linearizability-checker\/standalone\.ts$/],
  [/^src\/cli\/commands\/spec\.ts$/],
  [/^src\/cli\/commands\/(report|serve)\.ts$/],
  // A module awaits their import while it loads. In one chunk with them, it would wait for itself.
  [PROTOCOLS],
  [/^src\/campaign\/runs\/pool\/run-pool\.ts$/, /^src\/cli\/commands\/(run|certify|hunt)\.ts$/, PLUGINS],
  [/^src\/run\/catalogue\/catalogue\.ts$/, PLUGINS],
];

/** Dependencies that every run loads, and that have many files. `sax`, `smol-toml` and `xmlbuilder` are small, and so need not be installed. */
const JOINED = ['commander', 'execa', 'fastest-levenshtein', 'sax', 'smol-toml', 'word-wrap', 'xmlbuilder', 'zod'];

/** An import in `src/cli/node/hosted-system.ts` that is only for the bundle of the node process. */
const ALL_SYSTEMS = '../../systems/*.ts';

/** The sources of the package's `exports`, by the name that imports them. */
export const PUBLIC_MODULES = Object.fromEntries(
  Object.entries(manifest.exports).flatMap(([name, { default: file }]) =>
    file === undefined ? [] : [[`assay${name.slice(1)}`, file.replace(/^\.\/dist(.+)\.js$/, '.$1.ts')]],
  ),
);

/** Writes the entries and the chunks into `dist/`, and returns esbuild's list of the modules in them. */
export async function compileModules() {
  const sources = ['src', 'spec', 'workloads', 'nemeses'].flatMap((folder) =>
    readdirSync(folder, { recursive: true }).map((file) => sourcePath(`${folder}/${file}`)),
  );
  const matching = (patterns) => sources.filter((file) => patterns.some((pattern) => pattern.test(file)));
  const entries = new Set([...matching(ENTRIES).map((file) => `./${file}`), ...Object.values(PUBLIC_MODULES)]);
  const packages = Object.keys({ ...manifest.dependencies, ...manifest.devDependencies });
  const options = {
    entryPoints: [...entries].map((file) => ({ in: file, out: file.replace(/\.ts$/, '') })),
    outdir: 'dist',
    bundle: true,
    splitting: true,
    platform: 'node',
    format: 'esm',
    target: 'node20',
    alias: PUBLIC_MODULES,
    metafile: true,
    write: false,
  };
  const graph = await build({ ...options, packages: 'external', external: [ALL_SYSTEMS] });
  const { metafile, outputFiles } = await build({
    ...options,
    chunkNames: `${CHUNKS}/[name]-[hash]`,
    external: [ALL_SYSTEMS, ...packages.filter((name) => !JOINED.includes(name))],
    // For the dependencies in CommonJS.
    banner: {
      js: "import { createRequire as requireOf } from 'node:module'; const require = requireOf(import.meta.url);",
    },
    legalComments: 'none',
    sourcemap: 'linked',
    sourcesContent: false,
    plugins: [joinedChunks(graph.metafile, USES.map(matching)), ownPlaces],
  });
  removeEarlierModules();
  for (const { path, text } of outputFiles) {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(
      path,
      path.endsWith('.js') ? withoutImpliedImports(sourcePath(path), withConstants(text), metafile.outputs) : text,
    );
  }
  return metafile;
}

/** A file that an earlier build left would be a second copy of its module, or a plugin that no longer exists. */
function removeEarlierModules() {
  const files = existsSync('dist') ? readdirSync('dist', { recursive: true }) : [];
  for (const file of files) if (/\.(js|js\.map|d\.ts)$/.test(file)) rmSync(`dist/${file}`);
}

/** Gives each module the `import.meta` that it would have as a file of its own in `dist/`, so that it finds the files beside it. */
const ownPlaces = {
  name: 'own-places',
  setup({ onResolve, onLoad }) {
    onResolve({ filter: /^assay:place$/ }, () => ({ path: 'place', namespace: 'place' }));
    // Several entries use it, so it lies in a chunk.
    onLoad({ filter: /.*/, namespace: 'place' }, () => ({
      contents: `
        import { dirname } from 'node:path';
        import { fileURLToPath } from 'node:url';
        export function placeOf(file) {
          const { href } = new URL('../../' + file, import.meta.url);
          return { url: href, dirname: dirname(fileURLToPath(href)) };
        }`,
    }));
    onLoad({ filter: /\.ts$/ }, async ({ path }) => {
      const source = readFileSync(path, 'utf8');
      if (!source.includes('import.meta')) return undefined;
      const file = sourcePath(path).replace(/\.ts$/, '.js');
      const { code } = await transform(source, {
        loader: 'ts',
        sourcefile: path,
        sourcemap: 'inline',
        define: { 'import.meta': 'ownPlace' },
        banner: `import { placeOf } from 'assay:place'; const ownPlace = /* @__PURE__ */ placeOf('${file}');`,
      });
      return { contents: code };
    });
  },
};
