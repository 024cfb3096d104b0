import { posix } from 'node:path';
import { STEPS_FILE } from '../../../core/history/written-steps.js';
import { AssayError } from '../../../core/kernel/errors.js';
import type { Micros } from '../../../core/kernel/units.js';
import type { Clock } from '../../../core/ports/clock.js';
import type { Engine } from '../engine/engine.js';
import type { ContainerExec } from '../engine/execution.js';

/** A volume that the server shares with its sidecar. No fault reaches it. */
export const STEPS_FOLDER = posix.dirname(STEPS_FILE);

/** The maximum number of bytes that the harness keeps of one node's file. */
const MOST_BYTES = 256 * 2 ** 20;
const END = Buffer.from('\0assay: the end\0');
const END_TIMEOUT_MS = 30_000;

/**
 * The file to which a server writes its steps. The sidecar tails it, so that each chunk is stamped with the run's time.
 */
export class StepsFile {
  readonly pieces: { readonly bytes: Buffer; readonly timeUs: Micros }[] = [];
  /** Why the end of the file is missing, if it is. */
  problem: string | undefined;
  private bytes = 0;
  private tail: ContainerExec | undefined;
  private ended: Promise<boolean> = Promise.resolve(true);

  constructor(
    private readonly engine: Engine,
    private readonly sidecar: string,
  ) {}

  /** Creates the file and starts tailing it. Call it before the server starts. */
  async follow(clock: Pick<Clock, 'nowUs'>): Promise<void> {
    await this.shell(`chmod 777 ${STEPS_FOLDER} && : > ${STEPS_FILE} && chmod 666 ${STEPS_FILE}`);
    let last = Buffer.alloc(0);
    let onEnd: (isComplete: boolean) => void = () => undefined;
    this.ended = new Promise((resolve) => {
      onEnd = resolve;
    });
    this.tail = await this.engine.start(this.sidecar, {
      user: '0:0',
      command: ['tail', '-c', '+1', '-s', '0.01', '-f', STEPS_FILE],
      onOutput: (to, bytes) => {
        if (to === 'stderr') {
          // Report a truncated file as a problem: the lines that `tail` had not read yet are lost.
          if (bytes.includes('truncated')) this.problem ??= 'it emptied the file; open it for appending';
          return;
        }
        this.bytes += bytes.length;
        if (this.bytes <= MOST_BYTES) this.pieces.push({ bytes, timeUs: Math.round(clock.nowUs()) });
        else this.problem ??= `it wrote more than ${MOST_BYTES / 2 ** 20} MiB; make the run shorter, or lower --rate`;
        last = Buffer.concat([last, bytes.subarray(-END.length)]).subarray(-END.length);
        if (last.equals(END)) onEnd(true);
      },
    });
    const onLost = () => onEnd(false);
    this.tail.ended.then(onLost, onLost);
  }

  /** Waits for the rest of the file. Call it when the server has stopped. */
  async finish(): Promise<void> {
    const timer = setTimeout(() => this.close(), END_TIMEOUT_MS);
    try {
      // Append an end marker, and wait until `tail` delivers it. The marker has no newline, so it is never taken for a
      // line.
      await this.shell(`printf '${END.toString().replaceAll('\0', '\\000')}' >> ${STEPS_FILE}`);
      if (!(await this.ended)) this.problem ??= 'the end of its file did not reach Assay; it must not replace the file';
    } finally {
      clearTimeout(timer);
      this.close();
    }
  }

  close(): void {
    this.tail?.close();
  }

  private async shell(script: string): Promise<void> {
    const { exitCode, output } = await this.engine.execute(this.sidecar, '0:0', ['sh', '-c', script]);
    if (exitCode !== 0) throw new AssayError('harness', `${this.sidecar} cannot write ${STEPS_FILE}: ${output.trim()}`);
  }
}
