import type { ConnectionEnd, PeerConnection, PeerTraffic } from '../../../core/contracts/peer-messages.js';

/** Reports the bytes of one end of a connection between two nodes. */
export class PeerTap {
  private deliveredBytes = 0;
  /** The process that used the end first. A request to connect may outlast the process that it was meant for. */
  private process: object | undefined;

  constructor(
    private readonly report: (traffic: PeerTraffic) => void,
    private readonly connection: PeerConnection,
    private readonly end: ConnectionEnd,
    private readonly currentProcess: () => object,
  ) {}

  /** The end has sent these bytes for the first time. */
  written(data: Uint8Array): void {
    const bytes = Buffer.from(data.buffer, data.byteOffset, data.length);
    this.process ??= this.currentProcess();
    const isFormer = this.process !== this.currentProcess();
    this.report({ kind: 'written', connection: this.connection, writer: this.end, bytes, isFormer });
  }

  /** The end's process can read this many more bytes. */
  delivered(bytes: number): void {
    this.process ??= this.currentProcess();
    this.deliveredBytes += bytes;
    const writer = this.end === 'opener' ? 'listener' : 'opener';
    this.report({ kind: 'delivered', connection: this.connection, writer, bytes: this.deliveredBytes });
  }
}
