import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { basename, isAbsolute, join, parse } from 'node:path';
import { execa } from 'execa';
import { AssayError } from '../../core/kernel/errors.js';
import { thisArchitecture } from '../architecture.js';
import { fileTextOrEmpty } from '../build/file-hashes.js';
import { type BuildJob, type BuildTool, namesIn, runTool } from './tool.js';

/** Keeps the user's workspace and GOPATH out of a build. */
export const ISOLATED_MODULE_ENV = { GOWORK: 'off', GO111MODULE: 'on' } as const;

/** `GOARCH` is named, because Go's default is the architecture of its own toolchain, or what `go env -w` has set. */
export const LINUX_TARGET_ENV = { GOOS: 'linux', GOARCH: thisArchitecture()?.go ?? '', CGO_ENABLED: '0' } as const;

/** These flags keep paths and version-control data out of a program, so that it depends only on its sources. */
export const REPRODUCIBLE_FLAGS = ['-trimpath', '-buildvcs=false'] as const;

/** The first version that compiles for WASI, and that gets a newer toolchain if a module needs one. */
export const MIN_GO_MINOR = 21;

export const READONLY_MOD_FLAG = '-mod=readonly';

/** The settings that may change a program. They come from the environment, or from `go env -w`. */
export const GO_BUILD_SETTINGS = ['GOFLAGS', 'GOEXPERIMENT', 'GOAMD64', 'GOARM64', 'GOWASM', 'GOFIPS140'] as const;

export const go: BuildTool = {
  command: 'go',
  manifest: 'go.mod',
  howToInstall: `Install Go 1.${MIN_GO_MINOR} or newer from https://go.dev/dl, or with \`micromamba install -c conda-forge go-nocgo\`.`,
  variables: new RegExp(`^(GOTOOLCHAIN|${GO_BUILD_SETTINGS.join('|')})$`),
  pathsNamedIn: (file) => (basename(file) === 'go.mod' ? replacementsIn(file) : []),
  readSettings: () =>
    fileTextOrEmpty(goEnvFile())
      .split('\n')
      .filter((line) => go.variables.test(line.replace(/=.*/s, ''))),
  says: {
    step: /^(?:go: )?(downloading .*|\w[\w./-]*)$/,
    noSuchVersion: /unknown revision|invalid version|no matching versions|: reading \w+:/,
    tooOld: /requires go >=|invalid go version|toolchain not available/,
  },
  howToList: (name) => `To list the releases: go list -m -versions ${name}`,
  async build(job) {
    const mode = await pinReleaseInGoMod(job);
    const isVendored = mode === READONLY_MOD_FLAG && existsSync(join(job.folder, 'vendor', 'modules.txt'));
    const flags = [isVendored ? '-mod=vendor' : mode, ...REPRODUCIBLE_FLAGS, '-v', '-o', 'server.out'];
    await runTool(go, job, ['build', ...flags, '.'], { ...ISOLATED_MODULE_ENV, ...LINUX_TARGET_ENV });
    refuseRaisedRelease(job);
    return join(job.folder, 'server.out');
  },
};

/** The file that `go env -w` writes. */
function goEnvFile(): string {
  const { GOENV, APPDATA = '', XDG_CONFIG_HOME } = process.env;
  const folders: Partial<Record<NodeJS.Platform, string>> = {
    darwin: join(homedir(), 'Library', 'Application Support'),
    win32: APPDATA,
  };
  return GOENV || join(folders[process.platform] ?? (XDG_CONFIG_HOME || join(homedir(), '.config')), 'go', 'env');
}

/** The settings of the `go` command outside any module, which could ask for another toolchain. Undefined if it fails. */
async function localGoEnv(names: readonly string[]): Promise<string[] | undefined> {
  const settings = { cwd: parse(process.cwd()).root, env: ISOLATED_MODULE_ENV, reject: false };
  const { failed, stdout } = await execa('go', ['env', ...names], settings);
  return failed ? undefined : stdout.split(/\r?\n/);
}

/** The folders that replace modules in a `go.mod`. */
function replacementsIn(file: string): string[] {
  return namesIn(file, /^(?!\s*\/\/).*=>\s*"?([./][^\s"]*)/gm);
}

/**
 * If the installed Go is older than the copy's `go.mod` asks for, and may not fetch a later toolchain, writes the installed
 * version into that file. The build then fails only if the release needs a later Go. In all other cases the version stays,
 * because it chooses the runtime's defaults.
 *
 * @returns whether it has lowered a version
 */
async function fitToToolchain(folder: string): Promise<boolean> {
  const [name = '', choice = ''] = (await localGoEnv(['GOVERSION', 'GOTOOLCHAIN'])) ?? [];
  const [, full, short, minor] = /^go((1\.(\d+))(?:\.\d+|rc\d+)?)/.exec(name) ?? [];
  if (!full || !short || choice.endsWith('auto')) return false;
  const version = Number(minor) < MIN_GO_MINOR ? short : full;
  let isLowered = false;
  const others = replacementsIn(join(folder, 'go.mod')).filter((path) => !isAbsolute(path));
  for (const file of ['.', ...others].map((path) => join(folder, path, 'go.mod')).filter((path) => existsSync(path))) {
    const text = readFileSync(file, 'utf8');
    const wanted = /^go (\S+)/m.exec(text)?.[1] ?? '';
    if (wanted.localeCompare(version, 'en', { numeric: true }) <= 0) continue;
    writeFileSync(file, text.replace(/^go \S+/m, `go ${version}`).replace(/^toolchain .*/m, ''));
    isLowered = true;
  }
  return isLowered;
}

/**
 * Makes `go.mod` require the job's release. For another release than the pinned one, it drops the indirect requirements,
 * so that the release gets the dependencies that it was published with.
 *
 * @param needsOnlyRelease whether the program imports nothing but the release, its dependencies and replaced modules. For
 * an older toolchain, its other requirements are then dropped too, because they belong to the pinned release.
 * @returns the flag with which `go` must read that file
 */
export async function pinReleaseInGoMod(job: BuildJob, needsOnlyRelease = false): Promise<string> {
  const isLowered = await fitToToolchain(job.folder);
  if (isRequired(job)) return READONLY_MOD_FLAG;
  const file = join(job.folder, 'go.mod');
  const text = readFileSync(file, 'utf8');
  const isDropped = (line: string): boolean => {
    const [name] = requirementIn(line);
    if (line.includes('// indirect') || name === job.package) return true;
    return isLowered && needsOnlyRelease && name !== undefined && !text.includes(`${name} =>`);
  };
  const kept = text.split('\n').filter((line) => !isDropped(line));
  writeFileSync(file, [...kept, `require ${job.package} v${job.release}`, ''].join('\n'));
  return '-mod=mod';
}

/** Go silently takes a later release if another module needs one. Call this after Go has completed `go.mod`. */
export function refuseRaisedRelease(job: BuildJob): void {
  if (isRequired(job)) return;
  const what = `another dependency of the program needs a later release of ${job.package} than ${job.release}`;
  throw new AssayError('unsupported', what, 'Choose a later --release, or an earlier version of that dependency.');
}

function isRequired({ folder, package: module, release }: BuildJob): boolean {
  const requirements = readFileSync(join(folder, 'go.mod'), 'utf8').split('\n').map(requirementIn);
  return requirements.some(([name, version]) => name === module && version === release);
}

/** A module and its version. Empty for another kind of line. */
function requirementIn(line: string): string[] {
  return /^(?:require)?\s+(\S+) v(\S+)\s*(?:\/\/|$)/.exec(line)?.slice(1) ?? [];
}
