import { readFileSync, readlinkSync } from 'node:fs';
import { cpus } from 'node:os';
import { basename } from 'node:path';
import { ARCHITECTURES, architectureNamed } from '../../backends/architecture.js';
import { AssayError } from '../../core/kernel/errors.js';
import { tryOrUndefined } from '../../core/kernel/thrown.js';

/** What a process can find out about itself. An emulator fakes `uname` and `/proc/self/exe`, but not all of this. */
export interface EmulatorSigns {
  readonly platform: NodeJS.Platform;
  readonly arch: string;
  readonly processor: string;
  /** The file that the kernel executes. Empty outside Linux. */
  readonly executable: string;
  /** The kernel's own architecture. Empty before Linux 6.1. */
  readonly kernel: string;
}

/**
 * The supervisor needs ptrace and seccomp, which an emulator of single processes lacks. An emulated machine has them.
 *
 * @throws AssayError `unsupported` under Rosetta or qemu-user
 */
export function refuseEmulator(signs = signsOfThisProcess()): void {
  const emulator = emulatorIn(signs);
  if (emulator === undefined) return;
  const real = architectureNamed(signs.kernel) ?? ARCHITECTURES.find(({ name }) => name !== signs.arch);
  const wayOut =
    signs.platform === 'darwin'
      ? 'Start a shell with `arch -arm64 zsh`. In that shell, install Node for arm64, and then install Assay again.'
      : `Use Node for ${real?.name}. In a container: \`docker run --platform linux/${real?.go}\`, and unset DOCKER_DEFAULT_PLATFORM.`;
  const what = `this Node is built for ${signs.arch} and runs under ${emulator}, where the simulator cannot run Linux programs`;
  throw new AssayError('unsupported', what, wayOut);
}

function emulatorIn({ arch, processor, executable, kernel }: EmulatorSigns): string | undefined {
  const name = basename(executable);
  if (name.startsWith('qemu-')) return 'qemu-user';
  if (name === 'rosetta' || (arch === 'x64' && processor.includes('Apple'))) return 'Rosetta';
  const [own, real] = [architectureNamed(arch), architectureNamed(kernel)];
  return own && real && own !== real ? 'an emulator' : undefined;
}

function signsOfThisProcess(): EmulatorSigns {
  const orEmpty = (read: () => string) => tryOrUndefined(() => read().trim()) ?? '';
  return {
    platform: process.platform,
    arch: process.arch,
    processor: cpus()[0]?.model ?? '',
    executable: orEmpty(() => readlinkSync('/proc/thread-self/exe')),
    kernel: orEmpty(() => readFileSync('/proc/sys/kernel/arch', 'utf8')),
  };
}
