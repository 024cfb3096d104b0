import { CallError } from './abi.js';

/** A range of a guest's memory. */
export interface Span {
  readonly at: number;
  readonly length: number;
}

/** `IOV_MAX` of Linux. */
const MOST_SPANS = 1024;
const word = new DataView(new ArrayBuffer(8));
const wordBytes = new Uint8Array(word.buffer);
const halfWordBytes = wordBytes.subarray(0, 4);

/** A guest's memory during a call. An address outside it throws `EFAULT`. */
export abstract class Memory {
  protected abstract get size(): number;
  protected abstract load(at: number, length: number): Uint8Array;
  protected abstract store(at: number, bytes: Uint8Array): void;

  check(at: number, length: number): void {
    if (at + length > this.size) throw new CallError('EFAULT');
  }

  /** The returned bytes may change once the guest resumes. */
  read(at: number, length: number): Uint8Array {
    this.check(at, length);
    return this.load(at, length);
  }

  view(at: number, length: number): DataView {
    const bytes = this.read(at, length);
    return new DataView(bytes.buffer, bytes.byteOffset, length);
  }

  write(at: number, bytes: Uint8Array): void {
    this.check(at, bytes.length);
    this.store(at, bytes);
  }

  write32(at: number, value: number): void {
    word.setUint32(0, value, true);
    this.write(at, halfWordBytes);
  }

  write64(at: number, value: bigint): void {
    word.setBigUint64(0, value, true);
    this.write(at, wordBytes);
  }

  /** Reads an array of `iovec`. */
  spans(at: number, count: number): Span[] {
    if (count > MOST_SPANS) throw new CallError('EINVAL');
    const view = this.view(at, 8 * count);
    const spans: Span[] = [];
    for (let index = 0; index < count; index++) {
      const span = { at: view.getUint32(8 * index, true), length: view.getUint32(8 * index + 4, true) };
      if (span.length === 0) continue;
      this.check(span.at, span.length);
      spans.push(span);
    }
    if (lengthOf(spans) > this.size) throw new CallError('EINVAL');
    return spans;
  }

  gather(spans: readonly Span[]): Uint8Array {
    const parts = spans.map(({ at, length }) => this.load(at, length));
    return parts.length === 1 ? (parts[0] as Uint8Array) : Buffer.concat(parts);
  }

  scatter(spans: readonly Span[], bytes: Uint8Array): void {
    let done = 0;
    for (const { at, length } of spans) {
      if (done >= bytes.length) return;
      this.store(at, bytes.subarray(done, done + length));
      done += length;
    }
  }
}

export function lengthOf(spans: readonly Span[]): number {
  return spans.reduce((sum, { length }) => sum + length, 0);
}
