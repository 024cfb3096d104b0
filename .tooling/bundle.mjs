// Builds `dist/`, apart from the types: the package's modules, and what must be one self-contained file. That is the scripts of
// the report's pages, and the node process, which runs in containers that have nothing but Node.
import { chmodSync, cpSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { gzipSync } from 'node:zlib';
import { build } from 'esbuild';
import { register } from 'tsx/esm/api';
import { compileModules } from './modules.mjs';

const manifest = JSON.parse(readFileSync('package.json', 'utf8'));
const loader = register({ namespace: 'build' });
const source = (path) => loader.import(`../src/${path}`, import.meta.url);
const [modules, patches] = await Promise.all([compileModules(), precompiledPatches()]);
writeFileSync('dist/src/chunks/LICENSES.txt', licencesOf(modules.inputs));
const precompiled = gzipSync(JSON.stringify(patches));
mkdirSync('dist/src/consensus/patches', { recursive: true });
writeFileSync('dist/src/consensus/patches/precompiled.json.gz', precompiled);

await Promise.all([
  build({
    entryPoints: ['src/results/report/app/report.ts', 'src/results/report/app/list.ts'],
    outdir: 'dist/src/results/report/app',
    bundle: true,
    minify: true,
    platform: 'browser',
    format: 'iife',
    target: 'es2022',
    charset: 'utf8',
    legalComments: 'none',
  }),
  build({
    entryPoints: ['src/cli/node/main.ts'],
    outfile: 'dist/assay-node.mjs',
    bundle: true,
    platform: 'node',
    format: 'esm',
    target: 'node20',
    define: { PRECOMPILED: JSON.stringify(precompiled.toString('base64')) },
    // Only workloads and the clients of other systems use these, and each start of a node would parse them.
    external: [...Object.keys(manifest.peerDependencies), 'fast-check'],
    // Without the alias, the bundle would import dist as well, and so have two copies of some modules.
    alias: { 'assay/plugin': './src/systems/plugin/index.ts', 'assay/spec': './src/conformance/spec/index.ts' },
    legalComments: 'none',
  }),
]);
// These sources are compiled on the user's machine.
for (const sources of ['systems/libraries', 'systems/programs', 'guests/go/overlay', 'guests/linux/supervisor']) {
  // Every file in the folder is compiled, so none may be left from an earlier build.
  rmSync(`dist/src/${sources}`, { recursive: true, force: true });
  cpSync(`src/${sources}`, `dist/src/${sources}`, {
    recursive: true,
    filter: (path) => !/(\.ts|\.md|finds|target)$/.test(path),
  });
}
cpSync('src/conformance/tla/bridge/bridge.jar', 'dist/src/conformance/tla/bridge/bridge.jar');
// Users' scripts and stored replay commands name `assay-raft-node` by this path.
mkdirSync('dist/src/node/maelstrom', { recursive: true });
writeFileSync('dist/src/node/maelstrom/main.js', "#!/usr/bin/env node\nimport '../../cli/raft-node/main.js';\n");
for (const program of Object.values(manifest.bin)) chmodSync(program, 0o755);
(await source('run/record/assay-build.ts')).writeBuildFile('.');

/** The known bugs of the reference protocols, ready to load without the sources (src/consensus/patches/README.md). */
async function precompiledPatches() {
  const { precompile } = await source('consensus/patches/compiled-modules.ts');
  const lists = readdirSync('src/consensus/mutants').filter((name) => name.endsWith('.ts'));
  const mutants = await Promise.all(lists.map((name) => source(`consensus/mutants/${name}`)));
  const patches = mutants.flatMap((module) => Object.values(module).flat()).map(({ patch }) => patch);
  return precompile(pathToFileURL('./'), patches);
}

/** The licences of the packages that a bundle contains, as they require. */
function licencesOf(inputs) {
  const packages = Object.keys(inputs).flatMap((file) => /^.*node_modules\/(@[^/]+\/)?[^/]+/.exec(file)?.[0] ?? []);
  return [...new Set(packages)]
    .sort()
    .map((folder) => {
      const file = readdirSync(folder).find((name) => /^licen[cs]e/i.test(name));
      const { name, license } = JSON.parse(readFileSync(`${folder}/package.json`, 'utf8'));
      return `${name} (${license})\n\n${file === undefined ? '' : readFileSync(`${folder}/${file}`, 'utf8').trim()}\n`;
    })
    .join('\n----\n\n');
}
