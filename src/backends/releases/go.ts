import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { AssayError } from '../../core/kernel/errors.js';
import { thisArchitecture } from '../architecture.js';
import { type BuildJob, type BuildTool, runTool } from './tool.js';

/** Keeps the user's workspace and GOPATH out of a build. */
export const ISOLATED_MODULE_ENV = { GOWORK: 'off', GO111MODULE: 'on' } as const;

/** `GOARCH` is named, because Go's default is the architecture of its own toolchain, or what `go env -w` has set. */
export const LINUX_TARGET_ENV = { GOOS: 'linux', GOARCH: thisArchitecture()?.go ?? '', CGO_ENABLED: '0' } as const;

/** These flags keep paths and version-control data out of a program, so that it depends only on its sources. */
export const REPRODUCIBLE_FLAGS = ['-trimpath', '-buildvcs=false'] as const;

/** The first version that compiles for WASI, and that gets a newer toolchain if a module needs one. */
export const MIN_GO_MINOR = 21;

export const READONLY_MOD_FLAG = '-mod=readonly';

export const go: BuildTool = {
  command: 'go',
  manifest: 'go.mod',
  howToInstall: `Install Go 1.${MIN_GO_MINOR} or newer from https://go.dev/dl, or with \`micromamba install -c conda-forge go-nocgo\`.`,
  says: {
    step: /^(?:go: )?(downloading .*|\w[\w./-]*)$/,
    offline: /GOPROXY=off|dial tcp|Could not resolve host/,
    noSuchVersion: /unknown revision|invalid version|no matching versions|: reading \w+:/,
    tooOld: /requires go >=|invalid go version|toolchain not available/,
  },
  howToList: (name) => `To list the releases: go list -m -versions ${name}`,
  async build(job) {
    const flags = [pinReleaseInGoMod(job), ...REPRODUCIBLE_FLAGS, '-v', '-o', 'server.out'];
    await runTool(go, job, ['build', ...flags, '.'], { ...ISOLATED_MODULE_ENV, ...LINUX_TARGET_ENV });
    refuseRaisedRelease(job);
    return join(job.folder, 'server.out');
  },
};

/**
 * Makes `go.mod` require the job's release. For another release than the pinned one, it drops the indirect requirements,
 * so that the release gets the dependencies that it was published with.
 *
 * @returns the flag with which `go` must read that file
 */
export function pinReleaseInGoMod(job: BuildJob): string {
  if (isRequired(job)) return READONLY_MOD_FLAG;
  const file = join(job.folder, 'go.mod');
  const isDropped = (line: string): boolean => line.includes('// indirect') || requirementIn(line)[0] === job.package;
  const kept = readFileSync(file, 'utf8')
    .split('\n')
    .filter((line) => !isDropped(line));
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
