import { lstatSync, readdirSync, readFileSync, readlinkSync } from 'node:fs';
import type { ProcessFiles } from '../../../backends/sim/files/process-files.js';
import { tryOrUndefined } from '../../../core/kernel/thrown.js';
import { isFile } from '../../../core/reading/files.js';
import { hostAccess } from '../../archive/host.js';
import { reportFileUse } from '../../archive/launches.js';
import { followLinks } from '../follow-links.js';
import { hostPathOf, type LaunchSpec } from '../launch.js';

const TYPE = { mask: 0o170000, link: 0o120000 } as const;

/** The files as a node sees them: its own disk in front of the machine or the image. Looking changes no event. */
export class NodeFileView {
  constructor(
    private readonly launch: LaunchSpec,
    private readonly disk: Pick<ProcessFiles, 'peek'>,
  ) {}

  realPath(path: string): string {
    return followLinks(path, (each) => this.targetOf(each));
  }

  onMachine(path: string): string {
    return hostPathOf(this.launch, this.realPath(path));
  }

  isOnDisk(path: string): boolean {
    return this.disk.peek(this.realPath(path)) !== undefined;
  }

  /** Empty if there is no such file. */
  textOf(path: string): string {
    this.keepInPack(path);
    return (
      this.textOnDisk(this.realPath(path)) ?? tryOrUndefined(() => readFileSync(this.onMachine(path), 'utf8')) ?? ''
    );
  }

  /** In the order in which the node lists them: see supervisor/files/listing.c. */
  namesIn(folder: string): string[] {
    const own = this.disk.peek(this.realPath(folder));
    const others = tryOrUndefined(() => readdirSync(this.onMachine(folder))) ?? [];
    const names = [...new Set([...(own?.kind === 'folder' ? own.current.keys() : []), ...others])].sort();
    return own ? names.reverse() : names;
  }

  /** A packed run must prepare its JVMs alike, and so needs even files that no JVM opens. */
  keepInPack(named: string): void {
    if (!hostAccess.observer || !isFile(this.onMachine(named))) return;
    const used = { named, real: this.realPath(named), isOwn: this.isOnDisk(named), isRead: true, isListed: false };
    reportFileUse(hostAccess.observer, this.launch, used);
  }

  private textOnDisk(path: string): string | undefined {
    const own = this.disk.peek(path);
    return own?.kind === 'file' ? Buffer.from(own.current.written).toString() : undefined;
  }

  private targetOf(path: string): string | undefined {
    const own = this.disk.peek(path);
    if (own) return ((own.mode ?? 0) & TYPE.mask) === TYPE.link ? this.textOnDisk(path) : undefined;
    const file = hostPathOf(this.launch, path);
    const isLink = tryOrUndefined(() => lstatSync(file, { throwIfNoEntry: false }))?.isSymbolicLink();
    return this.launch.links?.[path] ?? (isLink ? readlinkSync(file) : undefined);
  }
}
