/** The content of a file. */
export class Bytes {
  size = 0;
  /** Zero from {@link size} on. */
  private buffer = new Uint8Array(0);

  /** A copy, which is shorter at the end of the file. */
  read(offset: number, length: number): Uint8Array {
    return this.buffer.slice(Math.min(offset, this.size), Math.min(offset + length, this.size));
  }

  write(offset: number, bytes: Uint8Array): void {
    if (bytes.length === 0) return;
    if (offset + bytes.length > this.size) this.resize(offset + bytes.length);
    this.buffer.set(bytes, offset);
  }

  resize(size: number): void {
    if (size > this.buffer.length) {
      const larger = new Uint8Array(Math.max(size, 2 * this.buffer.length));
      larger.set(this.buffer);
      this.buffer = larger;
    } else this.buffer.fill(0, size, this.size);
    this.size = size;
  }

  copy(): Bytes {
    const copy = new Bytes();
    copy.write(0, this.buffer.subarray(0, this.size));
    return copy;
  }
}
