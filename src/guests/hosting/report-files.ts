import type { SdkListener } from '../../backends/assertions/messages.js';
import {
  mayHaveSdkLines,
  notifyHealedCommand,
  SDK_FILES,
  SDK_FOLDER,
  tolerantSdkListener,
} from '../../backends/assertions/sdk-files.js';
import { SdkSink } from '../../backends/assertions/sdk-sink.js';
import type { File } from '../../backends/sim/files/file.js';
import type { FileSystem } from '../../backends/sim/files/file-system.js';
import type { Inode } from '../../backends/sim/files/names.js';
import type { DiskStep, ForwardedFile, ForwardedFileFinder } from '../../backends/sim/files/process-files.js';
import type { SimNode } from '../../backends/sim/node.js';
import { stepsSink } from '../../backends/written-steps.js';
import { STEPS_FILE } from '../../core/history/written-steps.js';
import type { Micros } from '../../core/kernel/units.js';
import type { DiskTrouble } from '../../core/ports/programs.js';
import { SystemError } from '../../core/ports/system-error.js';
import type { SpawnedProgram } from '../guest.js';
import type { GuestWorld } from './guest-world.js';

interface OpenOutlet extends ForwardedFile {
  readonly path: string;
  /** @param stray what a process has written to another file, which has taken the outlet's name */
  onStray(stray: Uint8Array): void;
  end?(): void;
}

/** The files through which one start of a machine reports its steps and its assertions. */
export class ReportFiles implements ForwardedFileFinder {
  private readonly all: OpenOutlet[] = [];
  private readonly system: FileSystem;
  /** How much of each stray file has been collected. */
  private readonly collected = new Map<File, number>();
  private isClosed = false;
  private readonly world: GuestWorld['world'];
  /** Absent if the run does not listen. It makes a sink for a file that a program has named. */
  private readonly newSink?: () => SdkSink;

  constructor(
    { steps, world, options: { onSdk, isSettingUp } }: Pick<GuestWorld, 'steps' | 'world' | 'options'>,
    node: Pick<SimNode, 'id' | 'disk'> & { situation(): DiskTrouble; spawn(spawned: SpawnedProgram): unknown },
    wallUs: Micros,
  ) {
    const { id, disk } = node;
    this.system = disk.system;
    this.world = world;
    const emptyFile = (path: string) => this.system.putFile(path, new Uint8Array(), wallUs);
    if (steps) {
      const sink = stepsSink(steps, id);
      this.all.push({
        path: STEPS_FILE,
        file: emptyFile(STEPS_FILE),
        onWrite: (bytes) => sink(bytes, world.nowUs),
        onStray: () => steps.fail(id, world.nowUs, 'it replaced the file; open it for appending'),
      });
    }
    if (!onSdk) return;
    const listener: SdkListener = (timeUs, _, message) => {
      onSdk(timeUs, id, message, node.situation());
      if (message.kind === 'stop-faults' && isSettingUp())
        node.spawn({ args: notifyHealedCommand(message.pid), onOutput() {}, onEnd() {} });
    };
    this.newSink = () => new SdkSink(tolerantSdkListener(listener), id);
    for (const name of Object.values(SDK_FILES)) {
      const path = `${SDK_FOLDER}/${name}`;
      const earlier = this.fileAt(path);
      this.add(path, earlier?.current.size === 0 ? earlier : emptyFile(path), new SdkSink(listener, id));
    }
  }

  /** An empty file of JSON in the folder for assertions becomes an outlet when it is opened. */
  outletOf(inode: Inode, path: string): ForwardedFile | undefined {
    const known = this.all.find(({ file }) => file === inode);
    if (known || !this.newSink || !isForLines(path) || inode.kind !== 'file') return known;
    return inode.current.size === 0 ? this.add(path, inode, this.newSink()) : undefined;
  }

  /** Reads a file of that folder which is no outlet, because it was written under another name. */
  onDiskStep(step: DiskStep, path: string): void {
    const file = isForLines(path) && this.fileAt(path);
    if (!file || !this.newSink) return;
    if (step === 'truncate') this.collected.delete(file);
    if (!this.all.some((outlet) => outlet.path === path)) this.add(path, file, this.newSink());
    this.collectStrays();
  }

  /** Call it when the history ends. The outlets stay open, because the processes go on through the last phase. */
  collectStrays(): void {
    for (const outlet of this.isClosed ? [] : this.all) {
      const file = this.fileAt(outlet.path);
      if (!file) continue;
      const [from, { size }] = [this.collected.get(file) ?? 0, file.current];
      this.collected.set(file, size);
      if (size > from) outlet.onStray(file.current.read(from, size - from));
    }
  }

  /** Call it when the machine's processes have ended. */
  close(): void {
    this.collectStrays();
    this.isClosed = true;
    for (const outlet of this.all) outlet.end?.();
  }

  private add(path: string, file: File, sink: SdkSink): ForwardedFile {
    const { world } = this;
    const outlet: OpenOutlet = {
      path,
      file,
      offDisk: { size: file.current.size, isUnbuffered: path.endsWith(`/${SDK_FILES.local}`) },
      onWrite: (bytes, offset) => sink.write(bytes, world.nowUs, offset),
      onStray: (stray) => sink.write(stray, world.nowUs),
      end: () => sink.end(world.nowUs),
    };
    this.all.push(outlet);
    return outlet;
  }

  private fileAt(path: string): File | undefined {
    try {
      const inode = this.system.find(path);
      return inode.kind === 'file' ? inode : undefined;
    } catch (error) {
      if (error instanceof SystemError) return undefined;
      throw error;
    }
  }
}

function isForLines(path: string): boolean {
  return path.startsWith(`${SDK_FOLDER}/`) && mayHaveSdkLines(path);
}
