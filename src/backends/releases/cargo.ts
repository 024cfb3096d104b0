import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { AssayError } from '../../core/kernel/errors.js';
import { lastingCacheFolder } from '../../core/modules/cache-folder.js';
import { type BuildJob, type BuildTool, runTool } from './tool.js';

export const cargo: BuildTool = {
  command: 'cargo',
  manifest: 'Cargo.toml',
  howToInstall: 'Install Rust from https://rustup.rs.',
  says: {
    step: /^ +((?:Compiling|Downloaded|Downgrading|Updating|Adding|Removing) \S+ v\S+)/,
    offline: /resolve (host|proxy)|(Failed to|Could ?n.t) connect|offline/i,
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

/** Makes the manifest require exactly the job's release. False if it did already. */
function changeRelease({ folder, package: crate, release }: BuildJob): boolean {
  const file = join(folder, 'Cargo.toml');
  const text = readFileSync(file, 'utf8');
  const version = new RegExp(`(?<=^${crate} *= *(?:\\{.*\\bversion *= *)?")[^"]*`, 'm');
  if (!version.test(text))
    throw new AssayError('plugin', `Cargo.toml names no version of ${crate}`, `Write: ${crate} = "=${release}"`);
  const changed = text.replace(version, `=${release}`);
  writeFileSync(file, changed);
  return changed !== text;
}
