import { closeSync, readlinkSync, readSync, writeSync } from 'node:fs';
import { setImmediate } from 'node:timers';
import type { Build } from './build.js';
import { type HelperPipes, startHelper } from './start-helper.js';

/** After so many turns, the thread is free for one, so that the kernel can move it to a processor with less to do. */
const TURNS_ON_ONE_PROCESSOR = 512;

/**
 * Keeps this thread on one processor, which its supervisors and their programs then use too. Only one of them runs at a
 * time, and to wake an idle processor costs more than a short turn. Node cannot pin a thread, so a helper does it.
 *
 * New threads and processes would inherit the pin. So it ends whenever the simulator yields to the event loop.
 */
class Pinning {
  private users = 0;
  private turns = 0;
  private helper: HelperPipes | undefined;
  private isPinned = false;
  private processor = 0;

  join(): void {
    this.users++;
  }

  leave(): void {
    if (--this.users > 0) return;
    this.release();
    for (const pipe of Object.values<number>({ ...this.helper })) closeSync(pipe);
    this.helper = undefined;
    this.turns = this.processor = 0;
  }

  /** The number of the processor for the next turn, from 1. 0 leaves the choice to the supervisor. */
  processorOfTurn(build: Build): number {
    if (++this.turns % TURNS_ON_ONE_PROCESSOR === 0) {
      // A shorter run would not earn back the helper's start.
      this.helper ??= startHelper(build.supervisor, ['--pin', readlinkSync('/proc/thread-self')]);
      this.release();
    } else if (this.helper && !this.isPinned) {
      this.processor = this.setPinned(this.helper, true);
      setImmediate(() => this.release());
    }
    return this.processor;
  }

  private release(): void {
    if (this.helper && this.isPinned) this.setPinned(this.helper, false);
  }

  private setPinned({ stdin, stdout }: HelperPipes, isPinned: boolean): number {
    const word = Int32Array.of(Number(isPinned));
    this.isPinned = isPinned;
    try {
      writeSync(stdin, word);
      return readSync(stdout, word) === word.byteLength ? (word[0] as number) : 0;
    } catch (error) {
      // Without the helper, the run is only slower.
      if ((error as NodeJS.ErrnoException).code === 'EPIPE') return 0;
      throw error;
    }
  }
}

export const pinning = new Pinning();
