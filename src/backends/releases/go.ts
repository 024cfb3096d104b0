import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { thisArchitecture } from '../architecture.js';
import { type Job, runTool, type Tool } from './tool.js';

/** Keeps the user's workspace and GOPATH out of a build. */
export const OWN_MODULE = { GOWORK: 'off', GO111MODULE: 'on' } as const;

/** `GOARCH` is named, because Go's default is the architecture of its own toolchain, or what `go env -w` has set. */
export const FOR_LINUX = { GOOS: 'linux', GOARCH: thisArchitecture()?.go ?? '', CGO_ENABLED: '0' } as const;

/** These flags keep paths and version-control data out of a program, so that it depends only on its sources. */
export const REPRODUCIBLE = ['-trimpath', '-buildvcs=false'] as const;

/** The first version that compiles for WASI, and that gets a newer toolchain if a module needs one. */
export const LEAST_MINOR = 21;

export const LOCKED = '-mod=readonly';

export const go: Tool = {
  command: 'go',
  manifest: 'go.mod',
  howToInstall: `Install Go 1.${LEAST_MINOR} or newer from https://go.dev/dl, or with \`micromamba install -c conda-forge go-nocgo\`.`,
  says: {
    step: /^(?:go: )?(downloading .*|\w[\w./-]*)$/,
    offline: /GOPROXY=off|dial tcp|Could not resolve host/,
    noSuchVersion: /unknown revision|invalid version|no matching versions|: reading \w+:/,
    tooOld: /requires go >=|invalid go version|toolchain not available/,
  },
  howToList: (name) => `To list the releases: go list -m -versions ${name}`,
  async build(job) {
    const flags = [requireRelease(job), ...REPRODUCIBLE, '-v', '-o', 'server.out'];
    await runTool(go, job, ['build', ...flags, '.'], { ...OWN_MODULE, ...FOR_LINUX });
    return join(job.folder, 'server.out');
  },
};

/**
 * Makes `go.mod` require the job's release. For another release than the pinned one, it drops the other requirements,
 * so that the release gets the dependencies that it was published with.
 *
 * @returns the flag with which `go` must read that file
 */
export function requireRelease({ folder, package: module, release }: Job): string {
  const file = join(folder, 'go.mod');
  const text = readFileSync(file, 'utf8');
  const wanted = `${module} v${release}`;
  if (text.replace(/\s+/g, ' ').includes(` ${wanted} `)) return LOCKED;
  const kept = text.match(/^(module \S+|replace \S+ => \..*)/gm) ?? [];
  writeFileSync(file, [...kept, `go 1.${LEAST_MINOR}`, `require ${wanted}`, ''].join('\n'));
  return '-mod=mod';
}
