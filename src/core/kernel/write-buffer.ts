const BATCH_BYTES = 65_536;

/** Buffers small writes for a consumer whose calls are expensive, such as a file or a hash. */
export class WriteBuffer {
  private readonly bytes = new Uint8Array(BATCH_BYTES);
  private length = 0;

  /** @param consume must not keep the bytes after it returns: the buffer is reused */
  constructor(private readonly consume: (bytes: Uint8Array) => void) {}

  /** Copies the piece into the buffer, or passes it on at once if it is larger than the buffer. */
  add(piece: Uint8Array): void {
    if (this.length + piece.length > BATCH_BYTES) this.flush();
    if (piece.length > BATCH_BYTES) {
      this.consume(piece);
      return;
    }
    this.bytes.set(piece, this.length);
    this.length += piece.length;
  }

  /** Passes on what was gathered. If the consumer throws, it does not get these bytes again. */
  flush(): void {
    const gathered = this.bytes.subarray(0, this.length);
    this.length = 0;
    if (gathered.length > 0) this.consume(gathered);
  }
}
