import { mkdtempSync, realpathSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { AssayError, messageOf } from '../../core/kernel/errors.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { makeFolder } from '../../core/reading/files.js';
import { OrphanGuard } from './tree/orphan-guard.js';

/** The files of one node. */
export interface NodeFiles {
  /** The folder that contains the other paths. */
  readonly folder: string;
  /** The node's working directory. */
  readonly data: string;
  /** Its `$TMPDIR`, which all nodes of the run share. */
  readonly tmp: string;
  /** The folder for its assertions. */
  readonly sdk: string;
  readonly stdin: string;
  readonly stderr: string;
}

/** The temporary folder of one cluster. It is removed when the cluster stops, or when the harness dies. */
export class ClusterTempFolder {
  readonly guard: OrphanGuard;

  private constructor(private readonly folder: string) {
    this.guard = new OrphanGuard(folder);
  }

  /** @throws AssayError `harness` if the folder for temporary files is unusable */
  static async create(nodes: readonly NodeId[]): Promise<ClusterTempFolder> {
    let workspace: ClusterTempFolder | undefined;
    try {
      workspace = new ClusterTempFolder(realpathSync(mkdtempSync(join(tmpdir(), 'assay-nodes-'))));
      const files = nodes.map(workspace.filesOf, workspace);
      for (const path of files.flatMap(({ data, tmp }) => [data, tmp])) makeFolder(path);
      await execa(
        'mkfifo',
        files.flatMap(({ stdin, stderr }) => [stdin, stderr]),
        { cleanup: false },
      );
      return workspace;
    } catch (error) {
      await workspace?.remove();
      const message = `cannot create the nodes' folders and pipes in ${tmpdir()}: ${messageOf(error)}`;
      throw new AssayError('harness', message, 'Set TMPDIR to a local folder that you can write to.', { cause: error });
    }
  }

  filesOf(node: NodeId): NodeFiles {
    const folder = join(this.folder, node);
    return {
      folder,
      data: join(folder, 'data'),
      tmp: join(this.folder, 'tmp'),
      sdk: join(folder, 'sdk'),
      stdin: join(folder, 'stdin'),
      stderr: join(folder, 'stderr'),
    };
  }

  async remove(): Promise<void> {
    try {
      await rm(this.folder, { recursive: true, force: true });
    } finally {
      await this.guard.dismiss();
    }
  }
}
