import { posix } from 'node:path';
import { type Duplex, PassThrough } from 'node:stream';
import { STEPS_FILE } from '../../../core/history/written-steps.js';
import { AssayError } from '../../../core/kernel/errors.js';
import type { Micros } from '../../../core/kernel/units.js';
import type { Clock } from '../../../core/ports/clock.js';
import type { Engine } from '../engine/engine.js';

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
  private stream: Duplex | undefined;
  private ended: Promise<boolean> = Promise.resolve(true);

  constructor(
    private readonly engine: Engine,
    private readonly sidecar: string,
  ) {}

  /** Creates the file and starts tailing it. Call it before the server starts. */
  async follow(clock: Pick<Clock, 'nowUs'>): Promise<void> {
    await this.shell(`chmod 777 ${STEPS_FOLDER} && : > ${STEPS_FILE} && chmod 666 ${STEPS_FILE}`);
    const output = new PassThrough();
    const complaints = new PassThrough();
    const stream = await this.engine.ask(`follow the steps in ${this.sidecar}`, async (docker) => {
      const Cmd = ['tail', '-c', '+1', '-s', '0.01', '-f', STEPS_FILE];
      const exec = await docker.getContainer(this.sidecar).exec({ Cmd, AttachStdout: true, AttachStderr: true });
      const started = await exec.start({ hijack: true, stdin: false });
      docker.modem.demuxStream(started, output, complaints);
      return started;
    });
    this.stream = stream;
    // Report a truncated file as a problem: the lines that `tail` had not read yet are lost.
    complaints.on('data', (text) => {
      if (String(text).includes('truncated')) this.problem ??= 'it emptied the file; open it for appending';
    });
    this.ended = new Promise((resolve) => {
      let last = Buffer.alloc(0);
      output.on('data', (bytes: Buffer) => {
        this.bytes += bytes.length;
        if (this.bytes <= MOST_BYTES) this.pieces.push({ bytes, timeUs: Math.round(clock.nowUs()) });
        else this.problem ??= `it wrote more than ${MOST_BYTES / 2 ** 20} MiB; make the run shorter, or lower --rate`;
        last = Buffer.concat([last, bytes.subarray(-END.length)]).subarray(-END.length);
        if (last.equals(END)) resolve(true);
      });
      for (const event of ['close', 'error']) stream.on(event, () => resolve(false));
    });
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
    this.stream?.destroy();
  }

  private async shell(script: string): Promise<void> {
    const { exitCode, output } = await this.engine.execute(this.sidecar, '0:0', ['sh', '-c', script]);
    if (exitCode !== 0) throw new AssayError('harness', `${this.sidecar} cannot write ${STEPS_FILE}: ${output.trim()}`);
  }
}
