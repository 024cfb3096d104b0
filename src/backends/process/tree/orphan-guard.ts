import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { packageFolder, runsFromSource } from '../../package-files.js';

/**
 * Remembers the last line of its stdin. When stdin closes, it runs its arguments as a command, with that line's words
 * appended.
 */
const SCRIPT = 'trap "" HUP INT TERM; while read -r line; do groups=$line; done; exec "$@" $groups';

/**
 * A shell that outlives the harness and then starts the reaper, which kills the nodes that are left. The shell notices
 * that the harness has ended, in whatever way, because the pipe from it closes.
 */
export class OrphanGuard {
  private readonly groups = new Set<number>();
  private readonly shell;

  /** @param folder holds the folders of all nodes */
  constructor(folder: string) {
    const reaper = runsFromSource() ? ['--import', 'tsx', here('reaper.ts')] : [here('reaper.js')];
    this.shell = execa('/bin/sh', ['-c', SCRIPT, 'assay-guard', process.execPath, ...reaper, folder], {
      cwd: packageFolder(),
      // Clear the inherited Node options: they may name files relative to the harness's working folder, or wait for a
      // debugger.
      env: { NODE_OPTIONS: '' },
      stdio: ['pipe', 'ignore', 'ignore'],
      detached: true,
      reject: false,
    });
  }

  watch(group: number): void {
    this.groups.add(group);
    this.tell();
  }

  /** Call once the process group is empty: another program may reuse its id. */
  forget(group: number): void {
    this.groups.delete(group);
    this.tell();
  }

  /** Ends the guard when the harness has cleaned up by itself. */
  async dismiss(): Promise<void> {
    this.shell.kill('SIGKILL');
    await this.shell;
  }

  private tell(): void {
    this.shell.stdin.write(`${[...this.groups].join(' ')}\n`);
  }
}

function here(file: string): string {
  return fileURLToPath(new URL(file, import.meta.url));
}
