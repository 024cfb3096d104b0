import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { execa } from 'execa';
import { afterAll } from 'vitest';
import { findInPath } from '../../src/backends/process/command.js';
import type { Program } from '../../src/core/contracts/program.js';
import { examineSupervisor } from '../../src/guests/linux/doctor.js';
import { compileTo } from './compile.js';
import { compileC, NATIVE_GUESTS } from './linux-guests.js';
import { lack } from './requirements.js';

export { compileC, outcomeOf, takeLog, withGuests } from './linux-guests.js';

/** Whether this machine cannot run Linux programs in the simulator. Prints the reason. */
export async function lacksSupervisor(): Promise<boolean> {
  const { ok, detail } = await examineSupervisor();
  return lack('supervisor', ok ? undefined : detail);
}

/** A folder that lasts as long as the file's tests. */
export function buildFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'assay-native-'));
  afterAll(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

/** The languages of the programs in `workers` and `witness`, by the command that each needs. */
export const TOOLS = ['cc', 'go', 'rustc', 'python3', 'node', 'javac'] as const;
export type Tool = (typeof TOOLS)[number];

export function lacksTool(tool: Tool | 'c++' | 'gdb' | 'dlv' | 'etcd' | 'aarch64-linux-gnu-gcc'): boolean {
  return lack(tool, findInPath(tool) ? undefined : `there is no command \`${tool}\``);
}

/** Builds a test program, which exists in every language, with this tool into the folder. */
export async function buildWith(tool: Tool, name: 'workers' | 'witness', folder: string): Promise<Program> {
  const cwd = resolve(NATIVE_GUESTS, name);
  const file = join(folder, `${name}-${tool}`);
  switch (tool) {
    case 'cc':
      return { file: await compileC(`${name}/${name}.c`, folder), args: [] };
    case 'go':
      return { file: await compileTo(file, { compiler: tool, args: [], folder: `native/${name}/go` }), args: [] };
    case 'rustc': {
      const args = ['--edition=2021', '-Dwarnings', `${name}.rs`];
      return { file: await compileTo(file, { compiler: tool, args, folder: `native/${name}` }), args: [] };
    }
    case 'python3':
      return { file: join(cwd, `${name}.py`), args: [] };
    case 'node':
      return { file: join(cwd, `${name}.mjs`), args: [], native: true };
    case 'javac': {
      const main = `W${name.slice(1)}`;
      await execa(tool, ['-d', folder, `${main}.java`], { cwd });
      await execa('jar', ['cfe', `${file}.jar`, main, `${main}.class`], { cwd: folder });
      return { file: 'java', args: ['-jar', `${file}.jar`] };
    }
  }
}
