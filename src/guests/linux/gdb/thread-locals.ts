import type { Inspector } from '../inspect/inspector.js';
import { hex, hexOfText, parseHexBytes, parseHexNumber, readWord } from './hex.js';
import { threadPointer } from './registers.js';

/** Where glibc tells debuggers the offset of a module's number in its `link_map`: in the third of three words. */
const SYMBOL = '_thread_db_link_map_l_tls_modid';

/** Where the data of a thread has the table of its blocks, one for each module. */
const TABLE_AT = process.arch === 'arm64' ? 0 : 8;

/** Finds variables of threads, such as `errno`, as glibc lays them out. gdb leaves that to a server. */
export class ThreadLocals {
  private symbol: number | undefined;

  /** Answers `qSymbol`, with which gdb offers to look up a symbol, or tells its address. */
  learn(address: string, name: string): string {
    if (name === '') return `qSymbol:${hexOfText(SYMBOL)}`;
    if (address !== '' && parseHexBytes(name).toString() === SYMBOL) this.symbol = parseHexNumber(address);
    return 'OK';
  }

  /** Answers `qGetTLSAddr`. A static program has no `link_map`, and is the first module. */
  find(inspector: Inspector, [thread = 0, offset = 0, linkMap = 0]: readonly number[]): string {
    const read = (address: number, length = 8) => Number(readWord(inspector.memory(thread, address, length)));
    const module = linkMap === 0 ? 1 : this.symbol && read(linkMap + read(this.symbol + 8, 4));
    const table = read(Number(readWord(threadPointer(inspector, thread))) + TABLE_AT);
    const block = module && table && read(table + 16 * module);
    return block && Number.isSafeInteger(block) ? hex(block + offset) : 'E01';
  }
}
