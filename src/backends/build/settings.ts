import { basename } from 'node:path';
import { nodeTraitsOf } from '../../core/contracts/node-traits.js';
import type { System } from '../../core/contracts/system.js';
import { isFile } from '../../core/reading/files.js';
import { hashOfFile, hashOfValue } from './file-hashes.js';
import { defaultMachinesOf } from './machines.js';

const CONFIGURATION = /\.(conf|cfg|env|ini|json|properties|toml|xml|ya?ml)$/;

/** An adapter may take settings from variables or files. Folders do not count, because they differ between machines. */
export function hashOfSettings(system: System, options: Record<string, unknown>): string {
  const args = nodeTraitsOf(system).program?.program(options).args;
  const text = JSON.stringify([
    args,
    defaultMachinesOf(system, options).map(({ command }) => command),
    system.settingsHash?.(options),
  ]);
  return hashOfValue([
    text.replaceAll(process.cwd(), '.').replace(/(?<![\w./])\/[\w.@+/-]+/g, (path) => basename(path)),
    hashesOfSettingsFiles(pathsIn(text)),
  ]);
}

/** Joins the hashes of the files of settings that options name, by a whole value or within one. */
export function hashesOfNamedSettings(options: Record<string, unknown>): string {
  const values = Object.values(options).map(String);
  return hashesOfSettingsFiles([...values, ...pathsIn(JSON.stringify(options))]);
}

function pathsIn(text: string): string[] {
  return text.match(/[\w.@+/-]+/g) ?? [];
}

function hashesOfSettingsFiles(paths: readonly string[]): string {
  return paths.map((path) => (CONFIGURATION.test(path) && isFile(path) ? hashOfFile(path) : '')).join('');
}
