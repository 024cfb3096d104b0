import { lstatSync } from 'node:fs';
import { join } from 'node:path';
import { SDK_FILES, SDK_FOLDER, SDK_LIBRARY } from '../../backends/assertions/sdk-files.js';
import { SdkSink } from '../../backends/assertions/sdk-sink.js';
import type { File } from '../../backends/sim/files/file.js';
import type { FileSystem } from '../../backends/sim/files/file-system.js';
import type { Outlet } from '../../backends/sim/files/process-files.js';
import type { SimNode } from '../../backends/sim/node.js';
import { stepsSink } from '../../backends/written-steps.js';
import { STEPS_FILE } from '../../core/history/written-steps.js';
import type { Micros } from '../../core/kernel/units.js';
import type { DiskTrouble } from '../../core/ports/programs.js';
import { SystemError } from '../../core/ports/system-error.js';
import type { GuestProgram } from '../guest.js';
import type { GuestWorld } from './guest-world.js';

interface OpenOutlet extends Outlet {
  readonly path: string;
  /** @param stray what a process has written to another file, which has taken the outlet's name */
  onStray(stray: Uint8Array): void;
  end?(): void;
}

/** The files through which one start of a machine reports its steps and its assertions. */
export class Outlets {
  readonly all: OpenOutlet[] = [];
  private readonly system: FileSystem;
  /** How much of each stray file has been collected. */
  private readonly collected = new Map<File, number>();
  private isClosed = false;

  constructor(
    { steps, world, options: { onSdk } }: Pick<GuestWorld, 'steps' | 'world' | 'options'>,
    node: Pick<SimNode, 'id' | 'disk'> & { situation(): DiskTrouble },
    wallUs: Micros,
    { root }: GuestProgram,
  ) {
    const { id, disk } = node;
    this.system = disk.system;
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
    for (const name of Object.values(SDK_FILES)) {
      const path = `${SDK_FOLDER}/${name}`;
      const sink = new SdkSink((timeUs, _, message) => onSdk(timeUs, id, message, node.situation()), id);
      const earlier = this.fileAt(path);
      this.all.push({
        path,
        file: earlier?.current.size === 0 ? earlier : emptyFile(path),
        offDisk: { size: 0, isUnbuffered: name === SDK_FILES.local },
        onWrite: (bytes, offset) => sink.write(bytes, world.nowUs, offset),
        onStray: (stray) => sink.write(stray, world.nowUs),
        end: () => sink.end(world.nowUs),
      });
    }
    if (root !== undefined && lstatSync(join(root, SDK_LIBRARY), { throwIfNoEntry: false }))
      onSdk(world.nowUs, id, { kind: 'has-library', isOfHost: root === '/' });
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
