import { bytesOf, type Write } from '../../../core/ports/disk.js';

/** The content of a file. */
export class Bytes {
  private length = 0;
  /** Zero from {@link length} on. */
  private buffer = new Uint8Array(0);
  /** They follow the buffer, and are encoded only when someone needs bytes. */
  private appended: Write[] = [];

  get size(): number {
    this.encode();
    return this.length;
  }

  /** The content, in which appended writes are still the objects that they were. */
  get writes(): readonly Write[] {
    return this.length === 0 ? this.appended : [this.buffer.subarray(0, this.length), ...this.appended];
  }

  /** A copy, which is shorter at the end of the file. */
  read(offset: number, length: number): Uint8Array {
    const { size } = this;
    return this.buffer.slice(Math.min(offset, size), Math.min(offset + length, size));
  }

  append(write: Write): void {
    this.appended.push(write);
  }

  write(offset: number, bytes: Uint8Array): void {
    if (bytes.length === 0) return;
    if (offset + bytes.length > this.size) this.resize(offset + bytes.length);
    this.buffer.set(bytes, offset);
  }

  resize(size: number): void {
    this.encode();
    if (size > this.buffer.length) {
      const larger = new Uint8Array(Math.max(size, 2 * this.buffer.length));
      larger.set(this.buffer);
      this.buffer = larger;
    } else this.buffer.fill(0, size, this.length);
    this.length = size;
  }

  copy(): Bytes {
    const copy = new Bytes();
    copy.write(0, this.buffer.subarray(0, this.length));
    copy.appended = [...this.appended];
    return copy;
  }

  private encode(): void {
    if (this.appended.length > 0) this.write(this.length, Buffer.concat(this.appended.splice(0).map(bytesOf)));
  }
}
