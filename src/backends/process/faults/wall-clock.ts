import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import type { ProbeResult } from '../../../core/ports/probe.js';
import type { RestartableNode } from '../restartable-node.js';
import { procLink, procText } from '../tree/process-table.js';
import { processesOf, type TreeIdentity } from '../tree/process-tree.js';
import { whyPreloadFails } from './binary-kind.js';

/** How long a probe waits for the node to read its wall clock. Many nodes never do. */
const READ_WITHIN_MS = 200;
const ASK_AGAIN_MS = 20;

/** The wall clock of one node, over all its restarts. Jumps add up. */
export class WallClock {
  /** What the node's processes need in their environment. */
  readonly env: Readonly<Record<string, string>>;
  private readonly offsetFile: string;
  private readonly seenFile: string;
  private offsetMs = 0;

  constructor(
    private readonly library: string,
    folder: string,
  ) {
    this.offsetFile = join(folder, 'clock-offset');
    this.seenFile = join(folder, 'clock-seen');
    this.env = {
      LD_PRELOAD: [process.env.LD_PRELOAD, library].filter(Boolean).join(':'),
      // Turn off AddressSanitizer's link-order check: by default, it refuses to start if another library was loaded
      // before it.
      ASAN_OPTIONS: ['verify_asan_link_order=0', process.env.ASAN_OPTIONS].filter(Boolean).join(':'),
      ASSAY_CLOCK_OFFSET: this.offsetFile,
      ASSAY_CLOCK_SEEN: this.seenFile,
    };
  }

  async jump(byMs: number, machine: Pick<RestartableNode, 'tree' | 'isRunning'>): Promise<ProbeResult> {
    this.offsetMs += byMs;
    const seconds = `${this.offsetMs < 0 ? '' : '+'}${(this.offsetMs / 1000).toFixed(3)}`;
    writeFileSync(this.seenFile, '');
    // Write a temporary file and rename it, so that the node never reads half a file.
    writeFileSync(`${this.offsetFile}.new`, `${seconds}\n`);
    renameSync(`${this.offsetFile}.new`, this.offsetFile);
    const isSeen = () => readFileSync(this.seenFile, 'utf8').startsWith(`${seconds}\n`);
    for (let waitedMs = 0; waitedMs < READ_WITHIN_MS && machine.isRunning && !isSeen(); waitedMs += ASK_AGAIN_MS) {
      await wait(ASK_AGAIN_MS);
    }
    const { tree } = machine;
    if (!tree)
      return { confirmed: true, detail: `it does not run; its wall clock will be off by ${seconds} s afterwards` };
    const deaf = this.whyDeaf(tree);
    // If the node ignores the library, its clock never moved. That confirms an undo, but not a jump.
    if (deaf !== undefined) return { confirmed: this.offsetMs === 0, detail: deaf };
    const detail = isSeen()
      ? `it has read its wall clock, which is off by ${seconds} s`
      : `it has loaded the library that sets its wall clock off by ${seconds} s, but has not read that clock yet`;
    return { confirmed: true, detail };
  }

  /** Why a process of the node ignores the library, if one does: a script may have started such a binary. */
  private whyDeaf(tree: TreeIdentity): string | undefined {
    for (const { pid } of processesOf(tree)) {
      const binary = basename(procLink(pid, 'exe'));
      const why = whyPreloadFails(`/proc/${pid}/exe`);
      if (why !== undefined) return `${binary} is ${why}`;
      const maps = procText(pid, 'maps');
      // Demand the library only once libc is mapped. Preloaded libraries are mapped before libc, so without libc the
      // process is still starting.
      if (/\/libc[.-]/.test(maps) && !maps.includes(basename(this.library))) {
        return `${binary} has not loaded the library that changes clocks`;
      }
    }
    return undefined;
  }
}
