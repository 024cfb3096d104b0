// Learns the secrets that the nodes may get, so that they are hidden also where a node prints one without its name.
import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { defaultMachinesOf } from '../../backends/build/machines.js';
import { nodeTraitsOf } from '../../core/contracts/node-traits.js';
import { imageOf, type System } from '../../core/contracts/system.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { getOrAdd } from '../../core/kernel/maps.js';
import { tryOrUndefined } from '../../core/kernel/thrown.js';
import { CONFIGURATION, parseConfiguration } from '../../core/reading/configuration.js';
import { statOf } from '../../core/reading/files.js';
import { rememberSecrets } from '../../core/secrets/hide-secrets.js';
import { mapSettings, secretsIn } from '../../core/secrets/plain-data.js';
import { INSTALLED, secretsOfFile } from '../../core/secrets/secret-files.js';
import { mayNameSecret, namesSecretFile } from '../../core/secrets/settings.js';
import { withoutPacking } from '../../guests/archive/host.js';
import { programOf } from '../../guests/hosting/programs.js';
import { pathFromProject, projectFolder } from '../../guests/linux/project.js';

/** Settings are small, and have few files. */
const MOST = { bytes: 2 ** 18, filesOfFolder: 200, files: 1000, paths: 5000 } as const;

/** They list packages, whose names may be anything, or folders of sources, which would use up the files that are read. */
const OF_TOOLS =
  /(^|\/)(package(-lock)?|[jt]sconfig[\w.]*|pnpm-lock|biome|knip|\.?ruff|\.golangci|\.?(rustfmt|clippy)|\.(eslint|prettier)rc)\.\w+$/;

/** A campaign has many runs with the same texts as options. */
const examined = new WeakMap<System, Set<string>>();

/** Remembers the secrets of the shell, the options, the nodes' commands, and the files that these name. */
export function rememberSecretsOf(system: System, options: Record<string, unknown>, nodes?: readonly NodeId[]): void {
  const earlier = getOrAdd(examined, system, () => new Set());
  const key = [nodes?.length, ...stringsIn(options)].join('\0');
  if (earlier.has(key)) return;
  const isFirst = earlier.size === 0;
  earlier.add(key);
  const { hosted, image } = nodeTraitsOf(system);
  const ways = [
    () => options,
    () => programOf(system, options),
    () => defaultMachinesOf(system, options, nodes),
    () => image && imageOf(image, [options]),
  ];
  // In JSON, a URL is its text.
  const given: unknown[] = ways.map((way) => tryOrUndefined(() => JSON.parse(JSON.stringify(way(), withoutBigints))));
  rememberSecrets(secretsIn([isFirst && { ...process.env }, ...given]));
  withoutPacking(() => {
    const files = new SettingsFiles();
    // A node that Assay itself hosts opens no files.
    if (isFirst) for (const file of hosted ? filesAt('.').filter(isOfVariables) : usualFiles()) files.read(file);
    if (!hosted) files.follow(given, '.');
  });
}

/** The configuration that a program may find by itself, and the adapters, whose clients may have a password. */
function usualFiles(): string[] {
  const near = ['.', 'conf', 'config', 'configs', 'etc'].flatMap(filesAt);
  return [...near.filter((file) => CONFIGURATION.test(file)), ...filesAt('systems')];
}

function isOfVariables(file: string): boolean {
  return /\.env\b[^/]*$/.test(file);
}

function withoutBigints(_: string, value: unknown): unknown {
  return typeof value === 'bigint' ? undefined : value;
}

/** Reads the files that settings name, and those that these name in turn. */
class SettingsFiles {
  private readonly project = projectFolder();
  private readonly tried = new Set<string>();
  private filesLeft: number = MOST.files;

  follow(data: unknown, folder: string): void {
    mapSettings(data, ({ name, value }) => {
      // A file that the adapter gives to a node, with its text.
      if (name.startsWith('/')) rememberSecrets(secretsOfFile(name, value));
      const [, setting = name, whole = value] = /^([\w.-]+)=(.*)$/.exec(value) ?? [];
      const isAllSecret = namesSecretFile(setting);
      // A script may write `$HERE/conf`, and Java `@options`.
      const paths = (value.match(/[\w.@+/-]+/g) ?? []).filter((word) => /[./]/.test(word));
      for (const path of new Set([whole, ...paths, ...paths.map((each) => each.replace(/^(@|\w*\/)/, ''))]))
        if (/^(?![./]*$).{1,300}$/.test(path))
          for (const base of ['.', folder]) this.open(resolve(base, path), isAllSecret && path === whole);
      return value;
    });
  }

  private open(path: string, isAllSecret: boolean): void {
    const key = `${isAllSecret} ${path}`;
    if (this.tried.has(key) || this.tried.size > MOST.paths) return;
    this.tried.add(key);
    for (const file of filesAt(path)) this.read(file, isAllSecret && file === path);
  }

  read(file: string, isAllSecret = false): void {
    const text = this.filesLeft-- > 0 && tryOrUndefined(() => readFileSync(file, 'utf8'));
    if (!text || text.includes('\0') || OF_TOOLS.test(file)) return;
    rememberSecrets(secretsOfFile(pathFromProject(file, this.project), text, isAllSecret));
    if (!CONFIGURATION.test(file) && !text.startsWith('#!')) return;
    this.follow([mayNameSecret(text) && parseConfiguration(file, text), text], dirname(file));
  }
}

/** The small file at this path, or those in the folder. */
function filesAt(given: string): string[] {
  const path = resolve(given);
  if (INSTALLED.test(`${path}/`) || /^\/((proc|sys|dev)(\/|$)|(tmp|etc|)$)/.test(path)) return [];
  const names = statOf(path)?.isDirectory() ? tryOrUndefined(() => readdirSync(path)) : [''];
  return (names ?? [])
    .slice(0, MOST.filesOfFolder)
    .map((name) => join(path, name))
    .filter((file) => {
      const status = statOf(file);
      return status?.isFile() && status.size <= MOST.bytes;
    });
}

function stringsIn(data: unknown): string[] {
  const strings: string[] = [];
  mapSettings(data, ({ value }) => String(strings.push(value)));
  return strings;
}
