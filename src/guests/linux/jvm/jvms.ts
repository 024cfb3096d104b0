import { messageOf } from '../../../core/kernel/errors.js';
import { isFile } from '../../../core/reading/files.js';
import type { LinuxEnvironment } from '../../guest.js';
import type { SupervisorBinaries } from '../build.js';
import type { LaunchSpec } from '../launch.js';
import type { FromSupervisor, SyscallAnswer } from '../wire/messages.js';
import { bytesOfText, textOf } from '../wire/texts.js';
import type { SupervisorPipes } from '../wire/wire.js';
import { GUEST_CACHE_PATH, guestPathInCache } from './cache.js';
import { archiveOptions } from './class-archive.js';
import { codeFilesOf, UNSEEN_METHODS_NOTE } from './code-files.js';
import { type ExecEvent, type JavaCommand, javaCommandOf } from './command.js';
import { leanJvmOptions } from './lean-options.js';
import { NodeFileView } from './node-view.js';
import { type JvmInstrumentation, probesOf } from './probes.js';

/** An older JVM may not know the options that save time. */
const OLDEST_VERSION = 17;

/** Prepares each JVM that one node's process or its children start. */
export class JvmPreparer {
  private readonly view: NodeFileView;
  private probes: JvmInstrumentation | undefined;

  constructor(
    private readonly build: SupervisorBinaries,
    private readonly launch: LaunchSpec,
    private readonly kernel: LinuxEnvironment,
    private readonly wire: SupervisorPipes,
  ) {
    this.view = new NodeFileView(launch, kernel.files);
  }

  prepare(report: FromSupervisor<'jvm'>): SyscallAnswer {
    const command = javaCommandOf(executionOf(report), this.view);
    // All processes of a node see the same files, so the copies stay while a JVM may use them, and no longer.
    if (report.isAlone) this.cover(command && this.probesFor(command));
    if (!command) return {};
    const ofProbes = this.probes ? [...this.probes.options, ...this.probes.runOptions] : [];
    // The launcher may execute itself again, and a program may pass some of its options on.
    const options = [...ofProbes, ...this.savingOptions(command)].filter(
      (option) => !(option.includes(`${GUEST_CACHE_PATH}/`) && command.options.includes(option)),
    );
    return { bytes: bytesOfText(options.map((option) => `${option}\0`).join('')) };
  }

  /** They do not depend on whether this run looks at functions, or else looking would change its events. */
  private probesFor(command: JavaCommand): JvmInstrumentation | undefined {
    const { packages, sight } = this.kernel;
    if (packages?.length === 0) return undefined;
    const { files, limits } = codeFilesOf(command, this.view);
    for (const limit of limits) sight?.run.limits.add(limit);
    for (const { path } of files) this.view.keepInPack(path);
    const mainClass = command.mainClass?.replace(/.*\//, '');
    try {
      return files.length > 0 ? probesOf(files, { mainClass, packages }, this.build.probes) : undefined;
    } catch (error) {
      sight?.run.limits.add(`${UNSEEN_METHODS_NOTE} a JVM whose classes it failed to copy (${messageOf(error)}).`);
      this.kernel.warnOfReplay(`started without probes in its classes (${messageOf(error)})`);
      return undefined;
    }
  }

  private savingOptions(command: JavaCommand): string[] {
    const { build, launch, view } = this;
    const isHotSpot = !command.isOpenJ9 && isFile(view.onMachine(`${command.home}/lib/server/libjvm.so`));
    if (!isHotSpot || command.version < OLDEST_VERSION) return [];
    const lean = leanJvmOptions(command.options);
    try {
      return [...lean, ...archiveOptions(command, this.probes, { build, launch, view })];
    } catch (error) {
      this.kernel.warnOfReplay(`started without an archive of its classes (${messageOf(error)})`);
      return lean;
    }
  }

  private cover(probes: JvmInstrumentation | undefined): void {
    if (probes?.key === this.probes?.key) return;
    for (const path of Object.keys(this.probes?.copies ?? {}).reverse()) this.wire.send('cover', { path });
    for (const [path, copy] of Object.entries(probes?.copies ?? {}))
      this.wire.send('cover', { path, source: guestPathInCache(copy) });
    this.probes = probes;
  }
}

function executionOf({ program, folder, args, variables }: FromSupervisor<'jvm'>): ExecEvent {
  const textsOf = (bytes: Uint8Array): string[] => textOf(Buffer.from(bytes)).split('\0').slice(0, -1);
  const env = Object.fromEntries(textsOf(variables).map((pair) => pair.split(/=(.*)/s)));
  return { program, folder, args: textsOf(args).slice(1), env };
}
