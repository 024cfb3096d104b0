import type { Inspector } from '../inspect/inspector.js';
import { hex, parseHexBytes, parseHexNumber } from './hex.js';

const NO_SUCH_FILE = 'F-1,2';
const READ_ONLY = 'F-1,1e';
const MOST_BYTES = 0x10000;

/** Lets gdb read the files that a node sees. In an image's folder, an absolute link would lead it to this machine's file. */
export class NodeFiles {
  /** By the numbers that gdb has for them. */
  private readonly paths = new Map<number, string>();
  private opened = 0;

  /** Answers `vFile`. Without `fstat`, gdb reads until a file ends. */
  answer(inspector: Inspector, thread: number, request: string): string {
    const [operation, rest = ''] = request.split(':');
    const words = rest.split(',');
    const [file = 0, second = 0, offset = 0] = words.map(parseHexNumber);
    const read = (path: string, length: number, from: number) => inspector.about(thread, `root${path}`, length, from);
    switch (operation) {
      case 'setfs':
        return 'F0';
      case 'open': {
        const path = parseHexBytes(words[0]).toString();
        if (second !== 0) return READ_ONLY;
        if (!path.startsWith('/') || read(path, 1, 0).length === 0) return NO_SUCH_FILE;
        this.paths.set(++this.opened, path);
        return `F${hex(this.opened)}`;
      }
      case 'pread': {
        const path = this.paths.get(file);
        if (path === undefined) return NO_SUCH_FILE;
        const bytes = read(path, Math.min(second, MOST_BYTES), offset);
        return `F${hex(bytes.length)};${bytes.toString('latin1')}`;
      }
      case 'close':
        this.paths.delete(file);
        return 'F0';
      default:
        return '';
    }
  }
}
