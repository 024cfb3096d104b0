import { spawn } from 'node:child_process';
import { closeSync, openSync } from 'node:fs';
import { thisArchitecture } from '../../backends/architecture.js';
import { NeedsContainerError } from '../../backends/needs-container.js';
import { AssayError } from '../../core/kernel/errors.js';
import { readNow, takePipes } from '../lock-step/pipes.js';
import { type NodeLimits, nodeLimits } from '../node-limits.js';
import { buildSupervisor, type SupervisorBinaries } from './build.js';
import { refuseEmulator } from './emulator.js';
import { NEG_ERRNO } from './errno.js';
import type { LaunchSpec } from './launch.js';
import type { FromSupervisor, SyscallAnswer, ToSupervisor } from './wire/messages.js';
import { SupervisorPipes } from './wire/wire.js';

const OTHER_WAYS =
  'Or compile the program for WASI, or try another backend: docker for a server, process for a Maelstrom node.';

const ALLOW_NAMESPACES =
  'Allow user namespaces. On Ubuntu 24.04 and GitHub’s runners: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0. ' +
  'In Docker: start the container with --security-opt seccomp=unconfined --security-opt apparmor=unconfined ' +
  '--security-opt systempaths=unconfined.';

/** In virtual time, which passes only while a program waits. */
const LONGEST_ALONE_US = 600_000_000;

/** The process that supervises one process of a node, with all its threads and children. */
export class Supervisor {
  readonly wire: SupervisorPipes;
  /** Its last words, once it has died. */
  failure: string | undefined;
  private readonly stderr: number;

  constructor({ supervisor, vdso }: SupervisorBinaries, { memoryMiB, diskMiB, threads }: NodeLimits = nodeLimits()) {
    const args = [vdso, memoryMiB, diskMiB, threads].map(String);
    const { ours, childs } = takePipes();
    // Reopen our ends through /proc to get blocking descriptors; the originals are non-blocking.
    this.wire = new SupervisorPipes(
      openSync(`/proc/self/fd/${ours[0]}`, 'w'),
      openSync(`/proc/self/fd/${ours[1]}`, 'r'),
    );
    this.stderr = ours[2];
    // The supervisor exits when its stdin closes, however Assay ends. A spawn error is ignored here: the first message
    // will find the pipes closed.
    spawn(supervisor, args, { stdio: [...childs], env: {}, detached: true }).on('error', () => {});
    for (const descriptor of [...childs, ours[0], ours[1]]) closeSync(descriptor);
  }

  /** The next report. If the supervisor has died, one that says so. */
  receive(): FromSupervisor {
    const report = this.wire.receive();
    if (report) return report;
    this.failure ??= readNow(this.stderr)?.toString().trim() || 'it has died';
    return {
      kind: 'unsupported' as const,
      timeUs: 0,
      isQuestion: false,
      what: `lost its supervisor: ${this.failure}`,
      wayOut: 'This is not a bug in the program. If `assay doctor` finds nothing missing, please report it.',
    };
  }

  /** Before the start: gives the program the files of this machine or of its image. */
  share(launch: LaunchSpec, workingFolder: string): void {
    const { wire } = this;
    for (const path of launch.shared) wire.send('share', { path, pathOnMachine: path });
    for (const [path, source] of Object.entries(launch.mounted ?? {}))
      wire.send('share', { path, pathOnMachine: source });
    for (const [path, target] of Object.entries(launch.links ?? {})) wire.send('shareLink', { path, target });
    wire.send('root', { image: launch.image ?? '', workingFolder });
  }

  /**
   * Runs a program outside any simulation, and ends the supervisor.
   *
   * @param handle a question that it does not answer fails with ENOENT
   */
  runAlone(
    start: Partial<ToSupervisor<'start'>>,
    handle?: (report: FromSupervisor) => SyscallAnswer | undefined,
  ): FromSupervisor<'exited' | 'killed' | 'unsupported'> {
    const { wire } = this;
    try {
      wire.send('start', { firstPid: 2, processors: 1, hostName: 'alone', ...start });
      wire.send('turn');
      for (;;) {
        const report = this.receive();
        if (report.kind === 'exited' || report.kind === 'killed' || report.kind === 'unsupported') return report;
        const answer = handle?.(report);
        if (report.isQuestion) wire.send('answer', answer ?? { result: NEG_ERRNO.ENOENT });
        if (report.kind !== 'waits') continue;
        if (report.untilUs < 0 || report.untilUs > LONGEST_ALONE_US)
          return { ...report, kind: 'unsupported', what: 'does not end', wayOut: '' };
        wire.send('turn', { nowUs: report.untilUs });
      }
    } finally {
      this.end();
    }
  }

  end(): void {
    this.wire.close();
    closeSync(this.stderr);
  }
}

/** The builds that this thread has tried. Each plan of a run asks again. */
const working = new Set<string>();

/**
 * Builds the supervisor, and lets it run `true`.
 *
 * @throws AssayError `unsupported` that names what this machine lacks, as {@link NeedsContainerError} if a container may help
 */
export async function workingSupervisor(): Promise<SupervisorBinaries> {
  refuseEmulator();
  const { platform, arch } = process;
  const only = 'the simulator runs executables only on Linux for x64 and arm64, not on';
  if (!thisArchitecture()) {
    throw new AssayError(
      'unsupported',
      `${only} ${platform} on ${arch}`,
      `Run Assay on an x64 or arm64 Linux machine. ${OTHER_WAYS}`,
    );
  }
  if (platform !== 'linux') {
    const wayOut = `Start Docker, and Assay will run itself in a container. Or use WSL 2 or a virtual machine. ${OTHER_WAYS}`;
    throw new NeedsContainerError(`${only} ${platform}`, wayOut);
  }
  const build = await buildSupervisor();
  const failure = working.has(build.supervisor) ? undefined : tryOut(build);
  if (failure === undefined) {
    working.add(build.supervisor);
    return build;
  }
  const message = `the supervisor of Linux programs does not work here (${failure})`;
  if (!failure.startsWith('user namespaces')) throw new AssayError('unsupported', message, OTHER_WAYS);
  throw new NeedsContainerError(message, `${ALLOW_NAMESPACES} ${OTHER_WAYS}`);
}

/** Tests the supervisor, and returns the reason if it fails. */
function tryOut(build: SupervisorBinaries): string | undefined {
  const supervisor = new Supervisor(build);
  const { wire } = supervisor;
  wire.send('root', { workingFolder: '/' });
  for (const text of ['sh', '-c', ':']) wire.send('argument', { text });
  const end = supervisor.runAlone({ program: '/bin/sh' });
  if (end.kind === 'exited') return end.code === 0 ? undefined : `/bin/sh exits with ${end.code}`;
  return end.kind === 'killed' ? '/bin/sh dies' : (supervisor.failure ?? end.what);
}
