import { realpathSync } from 'node:fs';
import { join, posix } from 'node:path';
import { packageFolder } from '../../../backends/package-files.js';
import { getOrAdd } from '../../../core/kernel/maps.js';
import { tryOrUndefined } from '../../../core/kernel/thrown.js';
import { cacheFolder } from '../../../core/modules/cache-folder.js';
import { ImportedFiles, MODULE_EXTENSION } from '../../../core/modules/imported-files.js';
import { isFile } from '../../../core/reading/files.js';
import { ARCHIVE_PARTS, type HostAccessObserver, type HostFileUse } from '../../../guests/archive/host.js';
import type { ShellEnvironment } from '../../../guests/linux/node-launch.js';
import { folderContains } from '../../../guests/linux/project.js';
import { FileTree } from './file-tree.js';

/** Uses by path. */
type Uses = Map<string, Set<HostFileUse>>;

/** Collects what a run takes from this machine, and decides what goes into its archive. */
export class UsedFiles implements HostAccessObserver {
  private readonly answers = new Map<string, unknown>();
  /** By root. */
  private readonly ofGuests = new Map<string, Uses>();
  private readonly ofHarness: Uses = new Map();
  /** The files that programs have opened on their own disks, which may be copies from an image. */
  private readonly ofDisks = new Set<string>();
  private readonly programs = new Set<string>();
  private readonly digests = new Map<string, string>();

  /** @param skipped a folder whose files are no inputs */
  constructor(
    private readonly project: string,
    private readonly skipped: string,
  ) {}

  readonly onUse = (root: string, path: string, use: HostFileUse): void =>
    note(
      getOrAdd(this.ofGuests, root, () => new Map()),
      path,
      use,
    );
  readonly onHarnessUse = (path: string, use: HostFileUse): void => note(this.ofHarness, path, use);
  readonly onDiskRead = (root: string, path: string): void => void this.ofDisks.add(root + path);
  readonly onProgram = (path: string): void => void this.programs.add(path);
  readonly onImage = (root: string, digest: string): void => void this.digests.set(root, digest);
  readonly onAnswer = (key: string, answer: unknown): void => void this.answers.set(key, answer);

  /** @returns the trees by their folders in the archive */
  collect(): { trees: Map<string, FileTree>; answers: Record<string, unknown> } {
    // Copied first, because what follows reads files too.
    const ofHarness = pairsOf(this.ofHarness);
    const machine = new FileTree('');
    const images = new Map(
      [...this.digests].map(([root, digest]) => [posix.join(ARCHIVE_PARTS.images, digest), new FileTree(root)]),
    );
    for (const tree of [machine, ...images.values()]) {
      tree.add('/', 'seen');
      for (const [path, use] of pairsOf(this.ofGuests.get(tree.root))) tree.add(path, use);
    }
    const imported = new ImportedFiles(machine);
    for (const path of this.programs) imported.addModule(path);
    machine.add(process.cwd(), 'seen');
    const isInput = this.inputRule();
    for (const [path, use] of ofHarness) {
      const image = [...images.values()].find(({ root }) => folderContains(root, path));
      if (image) this.addCopied(image, path.slice(image.root.length), use);
      else if (!isInput(path)) continue;
      // Node's loader reads modules unseen.
      else if (MODULE_EXTENSION.test(path) && isFile(path)) imported.addModule(path);
      else machine.add(path, use === 'listed' ? 'seen' : use, true);
    }
    const answers = [...this.answers].map(([key, answer]) => [key, withoutUnusedFolders(answer, machine)]);
    return { trees: new Map([[ARCHIVE_PARTS.machine, machine], ...images]), answers: Object.fromEntries(answers) };
  }

  /** Assay reads an image's writable files to fill the nodes' disks. */
  private addCopied(image: FileTree, path: string, use: HostFileUse): void {
    const wasRead = image.entries.get(path)?.isRead;
    const entry = image.entries.get(image.add(path, use) ?? '');
    if (entry?.isRead && !wasRead && entry === image.entries.get(path))
      entry.isOnlyCopied = !this.ofDisks.has(image.root + path);
  }

  /** Of the files that Assay or an adapter reads, only the project's are packed. Packages follow from the imports. */
  private inputRule(): (path: string) => boolean {
    const ofAssay = ['dist', 'src', 'spec', 'workloads', 'nemeses'].map((name) => join(packageFolder(), name));
    const others = [...ofAssay, this.skipped, cacheFolder(), '/proc', '/sys', '/dev'];
    return (path) =>
      folderContains(this.project, path) &&
      !path.includes('/node_modules/') &&
      !others.some((each) => folderContains(each, path));
  }
}

function note(uses: Uses, path: string, use: HostFileUse): void {
  getOrAdd(uses, path, () => new Set()).add(use);
}

function pairsOf(uses: Uses | undefined): [string, HostFileUse][] {
  return [...(uses ?? [])].flatMap(([path, each]) => [...each].map((use): [string, HostFileUse] => [path, use]));
}

/** Keeps the user's `PATH` out of the archive, but for the folders that a program has used. */
function withoutUnusedFolders(answer: unknown, { entries }: FileTree): unknown {
  if (!('links' in Object(answer))) return answer;
  const surroundings = answer as ShellEnvironment;
  const isUsed = (folder: string): boolean => entries.has(tryOrUndefined(() => realpathSync(folder)) ?? '');
  const links = Object.entries(surroundings.links).filter(([, folder]) => isUsed(folder));
  // A blank of the same length costs the same calls and memory.
  const path = surroundings.path.replace(/[^:]+/g, (folder) =>
    isUsed(folder) || /^((\/usr(\/local)?)?\/s?bin$|\/assay\/)/.test(folder) ? folder : folder.replace(/[^/]/g, '_'),
  );
  return { ...surroundings, path, links: Object.fromEntries(links) };
}
