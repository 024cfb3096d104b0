import { copyFileSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { describe, expect, it, onTestFinished } from 'vitest';
import { nightly } from '../../support/nightly.js';

const ROOT = fileURLToPath(new URL('../../..', import.meta.url));
/** The folders that `npm run layers` reads. */
const FOLDERS = ['src', 'spec', 'workloads', 'nemeses', 'docker'];

/** Runs the project's own `npm run layers` over a small project with these files. */
async function layersOf(files: Readonly<Record<string, string>>) {
  const folder = mkdtempSync(join(tmpdir(), 'assay-layers-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  for (const name of ['package.json', 'tsconfig.json', '.dependency-cruiser.cjs']) {
    copyFileSync(join(ROOT, name), join(folder, name));
  }
  symlinkSync(join(ROOT, 'node_modules'), join(folder, 'node_modules'));
  for (const name of FOLDERS) mkdirSync(join(folder, name));
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  const { exitCode, all } = await execa('npm', ['run', 'layers'], { cwd: folder, reject: false, all: true });
  return { exitCode, text: all };
}

const EGG = "import { hen } from './hen.js';\nexport const egg = () => hen;\n";

describe('npm run layers', () => {
  nightly(it)('fails on modules that import each other, and names them', async () => {
    const { exitCode, text } = await layersOf({
      'src/core/egg.ts': EGG,
      'src/core/hen.ts': "import { egg } from './egg.js';\nexport const hen = () => egg;\n",
    });
    expect(text).toMatch(/error no-circles: src\/core\/(egg|hen)\.ts/);
    expect(exitCode).not.toBe(0);
  });

  it('fails on an import that points up', async () => {
    const { exitCode, text } = await layersOf({
      'src/core/egg.ts': EGG.replace('./hen.js', '../cli/hen.js'),
      'src/cli/hen.ts': 'export const hen = 1;\n',
    });
    expect(text).toMatch(/error core-imports-down: src\/core\/egg\.ts/);
    expect(exitCode).not.toBe(0);
  });

  nightly(it)('passes modules of which only one imports the other', async () => {
    const { exitCode, text } = await layersOf({
      'src/core/egg.ts': EGG,
      'src/core/hen.ts': 'export const hen = 1;\n',
    });
    expect(text).toContain('no dependency violations found (2 modules');
    expect(exitCode).toBe(0);
  });
});
