import { messageOf } from '../../../core/kernel/errors.js';
import type { Micros } from '../../../core/kernel/units.js';
import type { NodeContainer } from '../containers/node-container.js';
import type { Engine } from '../engine/engine.js';
import type { ContainerExec } from '../engine/execution.js';

const FILE = '/tmp/capture';
const MOST_BYTES = 2 ** 30;
const HEADER_BYTES = 12;
/** Processors that send at the same moment record their packets in any order. A longer step back is the clock's. */
const MOST_DISORDER_US = 500_000;

export interface CapturedPacket {
  /** By the wall clock of the engine's machine. */
  readonly wallUs: Micros;
  /** An IPv4 packet with a TCP segment. */
  readonly packet: Buffer;
}

/** The packets that one node sends to the others. docker/capture-packets collects them in a file of the sidecar. */
export class NodeCapture {
  private program: ContainerExec | undefined;
  /** Resolves when the program has ended: with the reason, if the file lacks packets after its last one. */
  private problem: Promise<string | undefined> = Promise.resolve('it did not start');

  constructor(
    private readonly engine: Engine,
    readonly node: NodeContainer,
  ) {}

  /** Resolves once no packet is missed, or the capture has failed. */
  start(peerAddresses: readonly string[]): Promise<unknown> {
    const { sidecar, address } = this.node;
    const command = ['perl', '/assay/capture-packets', FILE, String(MOST_BYTES), address, ...peerAddresses];
    return new Promise((resolve) => {
      let complaint = '';
      const onOutput = (to: string, bytes: Buffer) => {
        if (to === 'stdout') resolve(undefined);
        else complaint += bytes;
      };
      const run = async () => {
        this.program = await this.engine.start(sidecar, { user: '0:0', command, hasInput: true, onOutput });
        const code = await this.program.ended;
        return code === 0 ? undefined : complaint.trim() || `its process ended with exit code ${code ?? 'unknown'}`;
      };
      this.problem = run().catch(messageOf);
      void this.problem.then(resolve);
    });
  }

  /**
   * Ends the capture, and reads it.
   *
   * @throws Error after the last packet before a missed one
   */
  async *packets(): AsyncGenerator<CapturedPacket, void> {
    this.program?.write('\n');
    const problem = await this.engine.ask(`end the capture in ${this.node.sidecar}`, () => this.problem);
    let unread = Buffer.alloc(0);
    let latestUs = 0;
    for await (const piece of (await this.node.readFile(FILE, this.node.sidecar)) ?? missing(problem)) {
      unread = Buffer.concat([unread, piece]);
      while (unread.length >= HEADER_BYTES && unread.length >= HEADER_BYTES + unread.readUInt32BE(0)) {
        const end = HEADER_BYTES + unread.readUInt32BE(0);
        const wallUs = unread.readUInt32BE(4) * 1e6 + unread.readUInt32BE(8);
        if (wallUs < latestUs - MOST_DISORDER_US) throw new Error("the clock of Docker's machine was set back");
        latestUs = Math.max(latestUs, wallUs);
        yield { wallUs, packet: unread.subarray(HEADER_BYTES, end) };
        unread = unread.subarray(end);
      }
    }
    if (problem !== undefined || unread.length > 0) throw new Error(problem ?? 'its file ends within a packet');
  }

  close(): void {
    this.program?.close();
  }
}

function missing(problem = 'its file is missing'): never {
  throw new Error(problem);
}
