import { existsSync, mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import type { TestProject } from 'vitest/node';
import { buildSupervisor } from '../../src/guests/linux/build.js';
import { writeBuildFile } from '../../src/run/record/assay-build.js';

declare module 'vitest' {
  interface ProvidedContext {
    /** A folder for what tests share. It is empty at first, and removed after the last test. */
    sharedFolder: string;
  }
}

const BUILT = 'dist/src/cli/main.js';
const SOURCES = ['src', 'spec', 'workloads', 'nemeses', '.tooling', 'package.json', 'tsconfig.json'];

/** Builds `dist/` before the tests that use the program, unless it is newer than all sources. */
export default async function setup(project: TestProject): Promise<() => void> {
  const isCurrent = existsSync(BUILT) && SOURCES.every((source) => newestMs(source) < statSync(BUILT).mtimeMs);
  // A commit changes the version, but no source.
  if (isCurrent) writeBuildFile('.');
  else await execa('npm', ['run', 'build'], { stdio: ['ignore', 'ignore', 'inherit'] });
  // Otherwise each worker would compile it at the same time. Tests that need it say why it cannot be built.
  if (process.platform === 'linux') await buildSupervisor().catch(() => {});
  const shared = mkdtempSync(join(tmpdir(), 'assay-shared-'));
  project.provide('sharedFolder', shared);
  return () => rmSync(shared, { recursive: true, force: true });
}

function newestMs(path: string): number {
  const stats = statSync(path);
  if (!stats.isDirectory()) return stats.mtimeMs;
  return Math.max(0, ...readdirSync(path).map((name) => newestMs(join(path, name))));
}
