// The names on which users' programs and scripts can depend, read from any checkout of Assay.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Command } from 'commander';
import { z } from 'zod';
import type { ListedCommand } from '../../../src/cli/command-list.js';
import { describeOptions } from '../../../src/cli/describe-options.js';
import type { Session } from '../../../src/cli/session.js';
import type { OptionsSchema } from '../../../src/core/contracts/options.js';

/** For each owner, such as `assay/systems etcd` or `command hunt`, the names that it has. */
export type Names = Record<string, string[]>;

type Kind = 'values' | 'types';

const fileOf = (kind: Kind): URL => new URL(`earlier-${kind}.json`, import.meta.url);

/** Other libraries, which Assay only passes on. */
export const FOREIGN_EXPORTS: readonly string[] = ['z', 'fc'];

export function storedNames(kind: Kind): Names {
  const stored: Record<string, string> = JSON.parse(readFileSync(fileOf(kind), 'utf8'));
  return Object.fromEntries(Object.entries(stored).map(([owner, names]) => [owner, names.split(' ')]));
}

export function addToStored(kind: Kind, added: Names): void {
  const all = storedNames(kind);
  for (const [owner, names] of Object.entries(added))
    if (names.length > 0) all[owner] = [...new Set([...(all[owner] ?? []), ...names])].sort();
  const owners = Object.keys(all).sort();
  const lines = Object.fromEntries(owners.map((owner) => [owner, all[owner]?.join(' ')]));
  writeFileSync(fileOf(kind), `${JSON.stringify(lines, null, 2)}\n`);
}

export function missingIn(now: Names, earlier: Names): string[] {
  return Object.entries(earlier).flatMap(([owner, names]) =>
    names.filter((name) => !now[owner]?.includes(name)).map((name) => `${owner}: ${name}`),
  );
}

/** The package's modules, by the name that imports them. */
export function modulesOf(root: string): { name: string; built: string; source: string }[] {
  const { exports }: { exports: Record<string, { default?: string }> } = manifestOf(root);
  return Object.entries(exports).flatMap(([name, { default: file }]) => {
    const source = file?.replace(/^\.\/dist(.+)\.js$/, '.$1.ts');
    return file && source ? { name: `assay${name.slice(1)}`, built: join(root, file), source: join(root, source) } : [];
  });
}

/** Programs, modules, exports with their fields, built-in plugins with their options, and commands with their flags. */
export async function valueNames(root: string, form: 'built' | 'source'): Promise<Names> {
  const modules = modulesOf(root);
  const names: Names = { programs: Object.keys(manifestOf(root).bin), modules: modules.map(({ name }) => name) };
  // These two export nothing, and change the process that imports them.
  for (const module of modules.filter(({ name }) => !['assay/typescript', 'assay/vitest'].includes(name))) {
    const exported = await import(module[form]);
    names[module.name] = Object.keys(exported);
    for (const name of Object.keys(exported).filter((each) => !FOREIGN_EXPORTS.includes(each)))
      names[`${module.name} ${name}`] = fieldsOf(exported[name]);
    if (module.name !== 'assay') continue;
    const catalogue = await exported.loadCatalogue(import.meta.dirname);
    for (const kind of ['systems', 'workloads', 'nemeses', 'backends']) {
      names[kind] = [...catalogue[kind].keys()];
      for (const [name, plugin] of kind === 'backends' ? [] : catalogue[kind])
        names[`${kind} ${name}`] = fieldsOf(plugin);
    }
  }
  const { COMMANDS }: { COMMANDS: ListedCommand[] } = await import(join(root, 'src/cli/command-list.ts'));
  const program = new Command('command');
  // A command uses its session only when it runs.
  for (const { load } of COMMANDS) (await load())(program, {} as Session);
  return { ...names, ...flagsOf(program, 'command') };
}

function manifestOf(root: string) {
  return JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
}

/** The fields of an object, two levels deep, or the options of a schema, with their choices. */
function fieldsOf(value: unknown, depth = 2): string[] {
  if (value instanceof z.ZodObject)
    return describeOptions(value as OptionsSchema).flatMap(({ name, choices }) => withChoices(name, choices));
  if (typeof value === 'function') return Object.keys(value);
  if (depth === 0 || !value || Object.getPrototypeOf(value) !== Object.prototype) return [];
  return Object.entries(value)
    .filter(([, field]) => field !== undefined)
    .flatMap(([name, field]) => [name, ...fieldsOf(field, depth - 1).map((inner) => `${name}.${inner}`)]);
}

function flagsOf(command: Command, path: string): Names {
  const flags = command.options.flatMap(({ short, long, argChoices }) => [
    ...(short ? [short] : []),
    ...(long ? withChoices(long, argChoices) : []),
  ]);
  const own = { [path]: [...command.commands.flatMap((each) => [each.name(), ...each.aliases()]), ...flags] };
  return Object.assign(own, ...command.commands.map((each) => flagsOf(each, `${path} ${each.name()}`)));
}

function withChoices(name: string, choices: readonly string[] = []): string[] {
  return [name, ...choices.map((choice) => `${name}=${choice}`)];
}
