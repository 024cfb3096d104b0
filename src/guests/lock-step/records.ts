import type { Files, OpenFile } from '../../core/ports/files.js';

/** What a child has stored, as lines of JSON in a file of the simulated disk. */
export class DurableRecords {
  /** The records that survived, each as the text of its `store` line. */
  readonly recovered: string[] = [];
  private readonly file: OpenFile;
  private size = 0;

  /** @throws SystemError if the disk fails */
  constructor(files: Files, folder: string) {
    this.file = files.open(`${folder}/records`, { create: true });
    const lines = Buffer.from(this.file.read(0, this.file.stat().size)).toString().split('\n').slice(0, -1);
    // Drop everything from the first line with a zero byte on: a power failure leaves zeros where it has lost a write.
    const damaged = lines.findIndex((line) => line.includes('\0'));
    this.recovered = damaged < 0 ? lines : lines.slice(0, damaged);
    this.size = this.recovered.reduce((sum, line) => sum + Buffer.byteLength(line) + 1, 0);
    // Cut off the damaged tail and sync, because the child may act on the recovered records and they must then be
    // durable.
    this.file.truncate(this.size);
    this.file.sync();
    files.open(folder).sync();
  }

  /** @throws SystemError if the disk fails */
  append(line: string): void {
    for (let bytes = Buffer.from(`${line}\n`); bytes.length > 0; ) {
      const written = this.file.write(this.size, bytes);
      this.size += written;
      bytes = bytes.subarray(written);
    }
  }

  sync(): void {
    this.file.sync();
  }
}
