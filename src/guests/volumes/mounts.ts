import { posix } from 'node:path';
import type { Inode } from '../../backends/sim/files/names.js';
import type { OpenSimFile, ProcessFiles } from '../../backends/sim/files/process-files.js';
import type { SimNode } from '../../backends/sim/node.js';
import type { ProcessTime } from '../../backends/sim/process-time.js';
import { isInFolder, type Mount } from '../../backends/start-and-volumes/volume-owners.js';
import type { Micros } from '../../core/kernel/units.js';
import type { SimulatorLimitation } from '../limits.js';
import type { ReportWithPrefix } from '../linux/wire/messages.js';
import type { SupervisorPipes } from '../linux/wire/wire.js';
import type { SharedVolume } from './shared-volume.js';
import { VolumeMirror } from './volume-mirror.js';

/** The files of the first volume on another disk have the numbers from here, those of the second from twice this. */
const NUMBERS = 2 ** 32;

/** A volume at its path on one machine. The path has no links. */
export interface MountedVolume {
  readonly volume: SharedVolume;
  readonly mount: Mount;
  readonly path: string;
}

/** A volume that lies on another disk than the machine's. */
interface Remote extends MountedVolume {
  readonly view: VolumeMirror;
  readonly files: ProcessFiles;
  hasChanged: boolean;
}

/** The volumes of one Linux process. */
export class Mounts {
  /** The first thing that the process has done which cannot be simulated. */
  limit: SimulatorLimitation | undefined;
  private readonly remotes: readonly Remote[];
  private readonly opened = new Map<number, OpenSimFile>();

  /** @param all each comes after those that hold it */
  constructor(
    private readonly all: readonly MountedVolume[],
    private readonly machine: SimNode,
    private readonly time: ProcessTime,
    wallUs: () => Micros,
  ) {
    this.remotes = all
      .filter(({ volume, mount }) => !volume.isKeptBy(mount))
      .map((each, at) => ({
        ...each,
        view: new VolumeMirror(each.volume, each.path, (at + 1) * NUMBERS),
        files: each.volume.openFor(time, wallUs),
        hasChanged: false,
      }));
  }

  /** Whether a volume hides what the machine's own disk has at this path. */
  hides(path: string): boolean {
    return this.remotes.some((each) => each.path === path);
  }

  /** Call it after the supervisor has got the machine's own files, and before the start. */
  mount(wire: SupervisorPipes): void {
    this.beginTurn(wire);
    for (const { path, mount } of this.all) wire.send('volume', { path, isReadOnly: mount.isReadOnly });
  }

  /** No other machine runs during a turn, so the views stay true until its end. */
  beginTurn(wire: SupervisorPipes): void {
    for (const { view, volume } of this.remotes) {
      view.update(wire);
      if (view.channel !== undefined) this.limit ??= volume.refusalOfChannel(view.channel);
    }
  }

  endTurn(): void {
    for (const remote of this.remotes) {
      if (!remote.hasChanged) continue;
      remote.hasChanged = false;
      remote.view.update();
      remote.volume.wakeWatchers();
    }
  }

  /**
   * Whether a report may be carried out. If not, the turn ends with {@link limit}.
   *
   * @param own gives a file of the machine's own disk by its number
   */
  admits(report: ReportWithPrefix<'file'>, own: (number: number) => OpenSimFile): boolean {
    if (report.kind === 'fileSync' && report.file === 0) {
      for (const { volume, mount } of this.remotes) volume.syncFor(mount);
      return true;
    }
    const [number, name] = subjectOf(report);
    const remote = this.remoteOf(number);
    if (report.kind === 'fileLocked' || report.kind === 'fileMapped') {
      const path = remote ? remote.view.pathOf(number) : own(number).locate();
      const { volume } = remote ?? this.all.findLast((each) => isInFolder(path ?? '', each.path)) ?? {};
      if (!volume || path === undefined) return true;
      const inode = (remote ? remote.view.inodeOf(number) : own(number).inode) as Inode;
      if (report.kind === 'fileMapped') volume.noteMapping(this.machine.id, path);
      else this.limit ??= volume.refusalOfLock(this.machine, inode, path);
      return true;
    }
    if (!remote || report.kind === 'fileFlushed' || report.kind === 'fileUsed') return true;
    const { volume, mount, view } = remote;
    if (report.kind === 'fileWatched') {
      volume.watchers.add(this.time);
      return true;
    }
    if (!volume.mayChange(mount, report.kind === 'fileSync')) {
      this.limit ??= volume.refusalOfChange(mount, posix.join(view.pathOf(number), name));
    }
    remote.hasChanged ||= !this.limit;
    return !this.limit;
  }

  /** These three are undefined for the machine's own disk and memory. */
  filesOf(number: number): ProcessFiles | undefined {
    return this.remoteOf(number)?.files;
  }

  file(number: number): OpenSimFile | undefined {
    const remote = this.remoteOf(number);
    const inode = remote?.view.inodeOf(number);
    if (remote && inode && !this.opened.has(number)) this.opened.set(number, remote.files.openInode(inode));
    return this.opened.get(number);
  }

  numberOf(files: ProcessFiles, { inode }: OpenSimFile): number | undefined {
    return this.remotes.find((each) => each.files === files)?.view.numberOf(inode);
  }

  private remoteOf(number: number): Remote | undefined {
    return number < NUMBERS ? undefined : this.remotes[Math.floor(number / NUMBERS) - 1];
  }
}

/** The file that a report is about, or a folder and a name in it. No call reaches across two mounts. */
function subjectOf(report: ReportWithPrefix<'file'>): [number: number, name: string] {
  if (report.kind === 'fileRename') return [report.fromFolder, report.fromName];
  return 'folder' in report ? [report.folder, report.name] : [report.file, ''];
}
