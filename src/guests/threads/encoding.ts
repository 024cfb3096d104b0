// Type tags for the values sent between a worker and the simulator's thread: plain data and bytes. `v8.serialize` takes
// several times as long for such small values, and JSON cannot hold bytes.

const TAG = { undefined: 0, null: 1, false: 2, true: 3, number: 4, string: 5, bytes: 6, array: 7, object: 8 } as const;

/** Shorter strings are copied by a loop, which is faster than a call into Node. */
const SHORT = 24;

// Captured now, because a guest shares these globals with the worker's own code and may replace them.
const { isArray } = Array;
const { keys } = Object;
const { fromCharCode } = String;

/** A position in a buffer, from which values are written or read one after the other. */
export class Cursor {
  at = 0;
  private readonly view: DataView;

  constructor(private readonly data: Buffer) {
    this.view = new DataView(data.buffer, data.byteOffset, data.length);
  }

  /** @throws RangeError if the buffer is full */
  write(value: unknown): void {
    if (typeof value === 'string') this.writeString(value);
    else if (typeof value === 'number') {
      this.head(TAG.number, 0);
      this.view.setFloat64(this.skip(8), value);
    } else if (typeof value === 'boolean') this.head(value ? TAG.true : TAG.false, 0);
    else if (typeof value !== 'object') this.head(TAG.undefined, 0);
    else if (value === null) this.head(TAG.null, 0);
    else if (value instanceof Uint8Array) {
      this.head(TAG.bytes, value.length);
      this.data.set(value, this.skip(value.length));
    } else if (isArray(value)) {
      this.head(TAG.array, value.length);
      for (let index = 0; index < value.length; index++) this.write(value[index]);
    } else {
      const names = keys(value);
      this.head(TAG.object, names.length);
      for (const name of names) {
        this.writeString(name);
        this.write((value as Record<string, unknown>)[name]);
      }
    }
  }

  read(): unknown {
    const head = this.view.getUint32(this.skip(4));
    const length = head >>> 4;
    switch (head & 15) {
      case TAG.null:
        return null;
      case TAG.false:
        return false;
      case TAG.true:
        return true;
      case TAG.number:
        return this.view.getFloat64(this.skip(8));
      case TAG.string:
        return this.readString(length);
      case TAG.bytes: {
        const bytes = Buffer.allocUnsafe(length);
        this.data.copy(bytes, 0, this.skip(length), this.at);
        return bytes;
      }
      case TAG.array: {
        const array: unknown[] = [];
        for (let index = 0; index < length; index++) array[index] = this.read();
        return array;
      }
      case TAG.object: {
        const object: Record<string, unknown> = {};
        for (let index = 0; index < length; index++) object[this.read() as string] = this.read();
        return object;
      }
      default:
        return undefined;
    }
  }

  private head(tag: number, length: number): void {
    this.view.setUint32(this.skip(4), 16 * length + tag);
  }

  /** @returns the position before */
  private skip(bytes: number): number {
    this.at += bytes;
    return this.at - bytes;
  }

  private writeString(text: string): void {
    this.head(TAG.string, text.length);
    const from = this.skip(2 * text.length);
    for (let index = 0; index < text.length; index++)
      this.view.setUint16(from + 2 * index, text.charCodeAt(index), true);
  }

  private readString(length: number): string {
    const from = this.skip(2 * length);
    if (length > SHORT) return this.data.toString('utf16le', from, this.at);
    let text = '';
    for (let index = 0; index < length; index++) text += fromCharCode(this.view.getUint16(from + 2 * index, true));
    return text;
  }
}
