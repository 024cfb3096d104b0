// Writes the package's types into `dist/`: the declarations of its `exports`, and those that they import. `tsc` writes one
// for every source, and users can reach few of them.
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { execaNode } from 'execa';
import { PUBLIC_MODULES } from './modules.mjs';

const IMPORT = /(?:from |import ?\(?)['"](\.\S+?)\.js['"]/g;
const sources = Object.values(PUBLIC_MODULES);
const all = mkdtempSync('dist/declarations-');
try {
  const project = {
    extends: resolve('tsconfig.json'),
    compilerOptions: { allowJs: false, noCheck: true, emitDeclarationOnly: true, outDir: '.' },
    include: [],
    files: sources.map((file) => resolve(file)),
  };
  writeFileSync(join(all, 'tsconfig.json'), JSON.stringify(project));
  // The compiler is a Go program. By default, collecting its garbage takes a third of its time.
  await execaNode({
    stdio: 'inherit',
    env: { GOGC: '400' },
  })`node_modules/typescript-7/bin/tsc --singleThreaded -p ${all}`;

  const needed = new Set(sources.map((file) => join(file).replace(/\.ts$/, '.d.ts')));
  for (const file of needed) {
    cpSync(join(all, file), join('dist', file));
    // The examples in comments have imports too.
    const code = readFileSync(join(all, file), 'utf8').replace(/^ *\/?\*.*/gm, '');
    for (const [, module] of code.matchAll(IMPORT)) needed.add(join(dirname(file), `${module}.d.ts`));
  }
} finally {
  rmSync(all, { recursive: true });
}
