import { existsSync } from 'node:fs';
import { execa } from 'execa';
import { Engine, findEngine } from '../../src/backends/docker/engine/engine.js';

/**
 * Requirements that `ASSAY_REQUIRE` names, for example `docker,chromium`, or `all,-tlc` for all but one. If one of them is missing, tests fail, so
 * that CI skips nothing unnoticed. If another one is missing, tests are skipped and the reason is printed:
 * `describe.skipIf(await lacksDocker())`.
 */
const required = new Set((process.env.ASSAY_REQUIRE ?? '').split(',').filter((name) => name !== ''));

const CHROMIUM_PLACES = [
  process.env.CHROMIUM_PATH,
  '/usr/bin/chromium',
  '/usr/bin/chromium-browser',
  '/usr/bin/google-chrome',
  '/Applications/Google Chrome.app/Contents/MacOS/Google Chrome',
];

const SECOND_ENGINE_TOOLS = 'dockerd ip nsenter openssl sshd';

/** Whether no Docker engine answers. Prints the reason. */
export async function lacksDocker(): Promise<boolean> {
  const found = await findEngine();
  const reason = found instanceof Engine ? undefined : found.reason;
  return lack('docker', reason);
}

/** Whether this machine cannot start a second engine (test/support/remote-engine). Prints the reason. */
export async function lacksSecondEngine(): Promise<boolean> {
  if (await lacksDocker()) return true;
  const script = `PATH=$PATH:/usr/sbin:/sbin; for tool in ${SECOND_ENGINE_TOOLS}; do command -v $tool >/dev/null || echo $tool; done`;
  const { exitCode, stdout, stderr } = await execa(...asRoot(['sh', '-c', script]), { reject: false });
  if (exitCode === 0 && stdout === '') return false;
  return lack('docker', `a second engine cannot be started: ${stderr || `install ${stdout.split('\n').join(', ')}`}`);
}

/** The arguments for `execa` to run a command as root. */
export function asRoot([command = '', ...args]: readonly string[]): [string, string[]] {
  return process.getuid?.() === 0 ? [command, args] : ['sudo', ['-n', command, ...args]];
}

/** Whether this machine cannot build and run C programs for Linux. Prints the reason. */
export async function lacksCompiler(): Promise<boolean> {
  const found = process.platform === 'linux' && (await execa('cc', ['--version'], { reject: false })).exitCode === 0;
  return lack('cc', found ? undefined : 'there is no C compiler (cc) on Linux');
}

/** Whether this machine cannot build programs in Go. Prints the reason. */
export async function lacksGo(): Promise<boolean> {
  const found = (await execa('go', ['version'], { reject: false })).exitCode === 0;
  return lack('go', found ? undefined : 'there is no command `go`');
}

/** Whether this machine cannot build programs in Rust. Prints the reason. */
export async function lacksCargo(): Promise<boolean> {
  const found = (await execa('cargo', ['--version'], { reject: false })).exitCode === 0;
  return lack('cargo', found ? undefined : 'there is no command `cargo`');
}

/** Tests that load packages with Go, cargo or Maven need a network and minutes, so they run only on request. */
export function lacksPackages(): boolean {
  return lack(
    'packages',
    isRequired('packages') ? undefined : 'to build published releases, set ASSAY_REQUIRE=packages',
  );
}

function isRequired(name: string): boolean {
  return required.has(name) || (required.has('all') && !required.has(`-${name}`));
}

/** The path of Chromium; undefined if there is none. Prints the reason. */
export function findChromium(): string | undefined {
  const path = CHROMIUM_PLACES.find((place) => place !== undefined && existsSync(place));
  lack('chromium', path === undefined ? 'no Chromium was found; set CHROMIUM_PATH' : undefined);
  return path;
}

/** Whether there is a reason to skip. Prints it, or throws if `ASSAY_REQUIRE` has this name. */
export function lack(name: string, reason: string | undefined): boolean {
  if (reason === undefined) return false;
  if (isRequired(name)) throw new Error(`ASSAY_REQUIRE asks for ${name}, but ${reason}`);
  console.warn(`skipped: ${reason}`);
  return true;
}
