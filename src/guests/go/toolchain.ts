import { symlinkSync } from 'node:fs';
import { join, sep } from 'node:path';
import { execa } from 'execa';
import { GO_BUILD_SETTINGS, go, MIN_GO_MINOR } from '../../backends/releases/go.js';
import { AssayError } from '../../core/kernel/errors.js';

const FOR_WASI = { GOOS: 'wasip1', GOARCH: 'wasm', CGO_ENABLED: '0' };

interface Place {
  readonly cwd: string;
  readonly env: Readonly<Record<string, string>>;
  readonly signal?: AbortSignal | undefined;
}

/** The Go toolchain that the `go` command on `PATH` selects in a folder, configured to compile for WASI. */
export class Toolchain {
  /**
   * @param version "go1.26.3"
   * @param root its `GOROOT`
   * @param settings the values of {@link GO_BUILD_SETTINGS}
   */
  private constructor(
    readonly version: string,
    readonly minor: number,
    readonly root: string,
    readonly settings: readonly string[],
    private readonly isLinked: boolean,
  ) {}

  /**
   * @param folder has the program, whose `go.mod` may ask for another version
   * @param scratch a folder that exists as long as the toolchain is used
   * @param name the program as the user knows it
   * @throws AssayError `unsupported` if it is missing or too old
   */
  static async find(folder: string, scratch: string, name: string): Promise<Toolchain> {
    const refuse = (reason: string) =>
      new AssayError('unsupported', `${name} is a Go program, but ${reason}`, go.howToInstall);
    const asked = ['env', 'GOVERSION', 'GOROOT', 'GOMODCACHE', ...GO_BUILD_SETTINGS];
    const { failed, code, stdout, stderr } = await execa('go', asked, { cwd: folder, reject: false });
    if (failed) throw refuse(code === 'ENOENT' ? 'there is no command `go`' : `\`go env\` fails: ${stderr}`);
    const [version = '', root = '', modules = '', ...settings] = stdout.split(/\r?\n/);
    const minor = Number(/go1\.(\d+)/.exec(version)?.[1] ?? 0);
    if (minor < MIN_GO_MINOR) throw refuse(`${version || 'a Go before 1.16'} cannot compile for WASI`);
    if (!root.startsWith(modules + sep)) return new Toolchain(version, minor, root, settings, false);
    // Go stores downloaded toolchains in its module cache, where it allows no overlay. So use a link from outside the
    // cache.
    const link = join(scratch, 'goroot');
    symlinkSync(root, link, 'junction');
    return new Toolchain(version, minor, link, settings, true);
  }

  /** Runs `go` with these arguments, for WASI unless `env` names another target.
   * It does not throw if the command fails, but sets `failed`. */
  async run(
    args: readonly string[],
    { cwd, env, signal }: Place,
  ): Promise<{ readonly failed: boolean; readonly stdout: string; readonly stderr: string }> {
    const { root, isLinked } = this;
    return await execa(isLinked ? join(root, 'bin', 'go') : 'go', args, {
      cwd,
      env: { ...FOR_WASI, ...env, ...(isLinked && { GOROOT: root, GOTOOLCHAIN: 'local' }) },
      reject: false,
      ...(signal && { cancelSignal: signal }),
    });
  }
}
