// An engine in a virtual machine has only the folders that it shares with this one. In place of another folder it may
// silently mount an empty one, or one of the virtual machine, where results would be lost.
import { randomUUID } from 'node:crypto';
import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { AssayError, messageOf } from '../../../core/kernel/errors.js';
import type { SharedFolder } from './view.js';

/** The exit code of {@link CHECK_FOLDERS_SCRIPT}. Assay itself never exits with it. */
export const NOT_SHARED_EXIT_CODE = 125;

/** A shell script that takes the {@link MarkerFiles.words} off its arguments, and exits unless the folders are shared. */
export const CHECK_FOLDERS_SCRIPT = `
  while [ "$1" != -- ]; do rm "$1" 2>/dev/null || exit ${NOT_SHARED_EXIT_CODE}; shift; done
  [ -e "$2" ] || exit ${NOT_SHARED_EXIT_CODE}
  shift 2`;

/** What Docker Desktop, Docker in another virtual machine, and Podman say if they do notice. */
const REFUSED_MOUNT =
  /(?:Mounts denied:\s+The paths?|bind source path does not exist:|statfs) (\/.*?)(?::| is not|\s*$)/im;

/** An empty file in each writable folder. By removing it, the container proves that it can change this very folder. */
export class MarkerFiles {
  private readonly name = `.assay-${randomUUID()}`;
  private readonly marked: readonly SharedFolder[];

  /** @param code the folder of Assay's package, which the container only reads */
  constructor(
    writable: readonly SharedFolder[],
    private readonly code: SharedFolder,
  ) {
    this.marked = writable.filter((folder) => this.mark(folder));
  }

  get words(): string[] {
    return [...this.marked.map(({ inside }) => `${inside}/${this.name}`), '--', `${this.code.inside}/package.json`];
  }

  /** The error for a container that exited with {@link NOT_SHARED_EXIT_CODE}. */
  refusal(): AssayError {
    return notShared((this.marked.find(({ outside }) => existsSync(join(outside, this.name))) ?? this.code).outside);
  }

  remove(): void {
    for (const { outside } of this.marked) rmSync(join(outside, this.name), { force: true });
  }

  /** False if the user cannot write there either. */
  private mark({ outside }: SharedFolder): boolean {
    try {
      writeFileSync(join(outside, this.name), '');
      return true;
    } catch {
      return false;
    }
  }
}

/** Gives an engine's refusal of a mount its way out. Returns any other error unchanged. */
export function explainMountError(error: unknown): unknown {
  const folder = REFUSED_MOUNT.exec(messageOf(error))?.[1];
  return folder === undefined ? error : notShared(folder);
}

function notShared(folder: string): AssayError {
  return new AssayError(
    'unsupported',
    `the engine does not share ${folder} with its containers, or does not let them write there`,
    'Keep your project and Assay in your home folder. Or share that folder: in Docker Desktop under Resources, File sharing; ' +
      'with `colima start --mount FOLDER:w`; or with `podman machine init --volume FOLDER:FOLDER`.',
  );
}
