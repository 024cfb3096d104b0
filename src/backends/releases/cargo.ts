import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { basename, dirname, isAbsolute, join, posix, relative, sep } from 'node:path';
import { AssayError } from '../../core/kernel/errors.js';
import { lastingCacheFolder } from '../../core/modules/cache-folder.js';
import { fileTextOrEmpty } from '../build/file-hashes.js';
import { foldersAbove, isInside } from './sources.js';
import { type BuildJob, type BuildTool, namesIn, runTool } from './tool.js';

const CONFIG_FILES = ['config.toml', 'config'];

/** Cargo and rustup look for these in the folder of a build, and in all folders above. */
const INHERITED_FILES = ['rust-toolchain', 'rust-toolchain.toml', ...CONFIG_FILES.map((name) => join('.cargo', name))];

export const cargo: BuildTool = {
  command: 'cargo',
  manifest: 'Cargo.toml',
  howToInstall: 'Install Rust from https://rustup.rs.',
  outputFolder: 'target',
  // The last ones are for build scripts that compile C.
  variables:
    /^(RUSTFLAGS|RUSTC(_\w+)?|RUSTUP_TOOLCHAIN|CARGO_(ENCODED_RUSTFLAGS|INCREMENTAL|(BUILD|PROFILE|TARGET|UNSTABLE)_(?!JOBS$|(TARGET_)?DIR$)\w+)|(HOST_|TARGET_)?(CC|CXX|AR|(C|CXX|CPP|LD)FLAGS)(_\w+)?)$/,
  variablesNamedIn,
  pathsNamedIn,
  readSettings: () => CONFIG_FILES.map((name) => fileTextOrEmpty(join(cargoHome(), name))),
  says: {
    step: /^ +((?:Compiling|Downloaded|Downgrading|Updating|Adding|Removing) \S+ v\S+)/,
    noSuchVersion: /failed to select a version|no matching package|failed to download/,
    tooOld: /requires rustc|feature `edition\d+` is required|lock file version/,
  },
  howToList: (name) => `To see the newest release: cargo info ${name}`,
  requirePlatform({ folder, package: crate, release }) {
    if (process.platform === 'linux') return;
    const what = `Assay builds its program over ${crate} only on Linux, because cargo needs a linker for Linux`;
    const wayOut = `Build ${folder} for Linux with ${crate} ${release}, and pass the binary with --bin.`;
    throw new AssayError('unsupported', what, wayOut);
  },
  async build(job) {
    const isLocked = !changeRelease(job) && existsSync(join(job.folder, 'Cargo.lock'));
    const flags = ['--release', '--bin', 'server', '--message-format=json-render-diagnostics'];
    const env = { CARGO_TARGET_DIR: lastingCacheFolder('releases', 'cargo') };
    const messages = await runTool(cargo, job, ['build', ...flags, ...(isLocked ? ['--locked'] : [])], env);
    // The user's configuration may name a target, which moves the binary.
    return JSON.parse(/"executable":("[^"]+")/.exec(messages)?.[1] ?? '');
  },
};

function cargoHome(): string {
  return process.env.CARGO_HOME || join(homedir(), '.cargo');
}

function variablesNamedIn(file: string): string[] {
  if (basename(file) === 'build.rs') return namesIn(file, /\b(?:(?:option_)?env!|var(?:_os)?)\(\s*"(\w+)"/g);
  return file.endsWith('.rs') ? namesIn(file, /\b(?:option_)?env!\(\s*"(\w+)"/g) : [];
}

function pathsNamedIn(file: string): string[] {
  const folder = dirname(file);
  // A build script may open any file, such as `../proto/raft.proto`.
  if (basename(file) === 'build.rs') return namesIn(file, /"\/?(\.\.\/[^"]+)"/g);
  if (file.endsWith('.rs')) return namesIn(file, /(?:\binclude(?:_str|_bytes)?!\(|#\[path *=)\s*"([^"]+)"/g);
  const paths = (): string[] => namesIn(file, /^[^#\n]*\b(?:path|directory|build) *= *["']([^"']+)/gm);
  // The paths in a configuration start at the folder that contains `.cargo`.
  if (basename(folder) === '.cargo' && CONFIG_FILES.includes(basename(file)))
    return paths().map((path) => (isAbsolute(path) ? path : join('..', path)));
  if (basename(file) !== cargo.manifest) return [];
  const inherited = foldersAbove(folder)
    .flatMap((each) => INHERITED_FILES.map((name) => join(each, name)))
    .filter((path) => ![cargoHome(), join(homedir(), '.cargo')].includes(dirname(path)));
  return [...paths(), ...[...inherited, workspaceOf(folder) ?? []].flat().map((path) => relative(folder, path))];
}

/** The folder above whose workspace has this crate as a member. */
function workspaceOf(folder: string): string | undefined {
  const manifestIn = (each: string): string => fileTextOrEmpty(join(each, cargo.manifest));
  const root = [folder, ...foldersAbove(folder)].find((each) => /^\[workspace[\].]/m.test(manifestIn(each)));
  if (root === undefined || root === folder) return undefined;
  const path = relative(root, folder).replaceAll(sep, '/');
  const members = /^members *= *\[([^\]]*)/m.exec(manifestIn(root))?.[1]?.match(/(?<=["'])[^"'\s,]+(?=["'])/g) ?? [];
  const patternOf = (member: string): string =>
    posix
      .join(member, '.')
      .replace(/[^\w*]/g, '\\$&')
      .replaceAll('*', '[^/]*');
  const isListed = members.some((member) => new RegExp(`^${patternOf(member)}$`).test(path));
  return isListed || /\bworkspace *= /.test(manifestIn(folder)) ? root : undefined;
}

/** Makes the manifest require exactly the job's release. False if it did already. */
function changeRelease({ folder, package: crate, release }: BuildJob): boolean {
  const inherits = new RegExp(`^${crate}(\\.| *= *\\{.*\\b)workspace *=`, 'm');
  const workspace = inherits.test(readFileSync(join(folder, 'Cargo.toml'), 'utf8')) ? workspaceOf(folder) : undefined;
  // Only a copy may be changed.
  const file = join(workspace && isInside(workspace, lastingCacheFolder()) ? workspace : folder, 'Cargo.toml');
  const text = readFileSync(file, 'utf8');
  const version = new RegExp(`(?<=^${crate} *= *(?:\\{.*\\bversion *= *)?")[^"]*`, 'm');
  if (!version.test(text))
    throw new AssayError('plugin', `Cargo.toml names no version of ${crate}`, `Write: ${crate} = "=${release}"`);
  const changed = text.replace(version, `=${release}`);
  writeFileSync(file, changed);
  return changed !== text;
}
