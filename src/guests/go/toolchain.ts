import { execa } from 'execa';
import { AssayError } from '../../kernel/errors.js';

/** The first version that compiles for WASI. */
const LEAST_MINOR = 21;

const HOW_TO_GET = `Install Go 1.${LEAST_MINOR} or newer from https://go.dev/dl, or with \`micromamba install -c conda-forge go-nocgo\`.`;

/** The command `go` in `PATH`, set to compile for WASI. */
export class Toolchain {
  /** @param version "go1.26.3" */
  private constructor(readonly version: string) {}

  /**
   * @param purpose what needs it, for the error: "hashicorp is written in Go"
   * @throws AssayError `unsupported` if it is missing or too old
   */
  static async find(purpose: string): Promise<Toolchain> {
    const { exitCode, stdout } = await execa('go', ['version'], { reject: false });
    if (exitCode !== 0) throw new AssayError('unsupported', `${purpose}, but there is no command \`go\``, HOW_TO_GET);
    const [version = stdout, minor = LEAST_MINOR] = /go1\.(\d+)\S*/.exec(stdout) ?? [];
    if (Number(minor) >= LEAST_MINOR) return new Toolchain(version);
    throw new AssayError('unsupported', `${purpose}, but ${version} cannot compile for WASI`, HOW_TO_GET);
  }

  /** Does not throw if the command fails. */
  async run(
    args: readonly string[],
    { cwd, env }: { readonly cwd: string; readonly env: Readonly<Record<string, string>> },
  ): Promise<{ readonly failed: boolean; readonly stdout: string; readonly stderr: string }> {
    return await execa('go', args, { cwd, env: { ...env, GOOS: 'wasip1', GOARCH: 'wasm' }, reject: false });
  }
}
