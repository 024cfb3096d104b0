import { createHash } from 'node:crypto';
import { WriteBuffer } from '../../core/kernel/write-buffer.js';

/** SHA-256 of many short lines. It buffers them, because hashing them one by one takes several times as long. */
export class StreamHash {
  private readonly hash = createHash('sha256');
  private readonly unhashed = new WriteBuffer((bytes) => this.hash.update(bytes));

  add(line: Uint8Array): void {
    this.unhashed.add(line);
  }

  /** The hash of all lines and of `more`. May be called once only. */
  digest(more: string): string {
    this.unhashed.flush();
    return this.hash.update(more).digest('hex');
  }
}
