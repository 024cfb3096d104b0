import type { Inspector } from '../inspect/inspector.js';
import { conditionMayHold } from './conditions.js';
import { parseHexBytes, parseHexNumber } from './hex.js';
import { readRegister } from './registers.js';

export interface Breakpoint {
  readonly address: number;
  /** Of the file that is mapped there. */
  readonly path: string;
  /** It stops a thread if one of them holds, or if there is none. */
  readonly conditions?: readonly string[];
}

/** What one of the processor's debug registers watches: 1, 2, 4 or 8 aligned bytes. */
export interface Watchpoint {
  readonly address: number;
  readonly length: number;
  readonly withReads: boolean;
}

export interface Traps {
  readonly breakpoints: readonly Breakpoint[];
  readonly watchpoints: readonly Watchpoint[];
}

export const NO_TRAPS: Traps = { breakpoints: [], watchpoints: [] };

/** As in supervisor/base/processor.h. */
export const MAX_WATCHPOINTS = 2;

export function isSameWatchpoint(one: Watchpoint, other: Watchpoint): boolean {
  return one.address === other.address && one.length === other.length && one.withReads === other.withReads;
}

/** Each place counts once, with what the first list says about it. */
export function mergeTraps(...all: readonly Partial<Traps>[]): Traps {
  const unique = <Trap>(list: Trap[], isSame: (one: Trap, other: Trap) => boolean): Trap[] =>
    list.filter((each, at) => list.findIndex((other) => isSame(each, other)) === at);
  return {
    breakpoints: unique(
      all.flatMap(({ breakpoints = [] }) => breakpoints),
      (one, other) => one.address === other.address,
    ),
    watchpoints: unique(
      all.flatMap(({ watchpoints = [] }) => watchpoints),
      isSameWatchpoint,
    ),
  };
}

export function breakpointAt(inspector: Inspector, thread: number, address: number): Breakpoint {
  return {
    address,
    path: inspector.mappings(thread).find(({ from, to }) => from <= address && address < to)?.path ?? '',
  };
}

/** Whether a thread at this address has to stop. */
export function breaksAt({ breakpoints }: Traps, inspector: Inspector, thread: number, address: number): boolean {
  const found = breakpoints.find((each) => each.address === address);
  if (!found?.conditions?.length) return found !== undefined;
  return found.conditions.some((code) =>
    conditionMayHold(parseHexBytes(code), {
      register: (number) => readRegister(inspector, thread, number),
      memory: (from, length) => inspector.memory(thread, from, length),
    }),
  );
}

/** The breakpoints and watchpoints that gdb has inserted. */
export class InsertedTraps {
  private readonly inserted = new Map<string, Partial<Traps>>();

  get all(): Traps {
    return mergeTraps(...[...this.inserted].sort().map(([, each]) => each));
  }

  /**
   * Carries out a packet `Z` or `z`. The kinds are 0 and 1 for breakpoints, 2 for writes, and 4 for any access. gdb takes
   * the last for reads, too.
   */
  change(packet: string, locate: (address: number) => Breakpoint): 'done' | 'unknown' | 'full' {
    const [key = '', options = ''] = packet.slice(1).split(';');
    const [kind, address = 0, length = 0] = key.split(',').map(parseHexNumber);
    if (kind === 3) return 'unknown';
    this.inserted.delete(key);
    if (packet.startsWith('z')) return 'done';
    if (kind === 0 || kind === 1) {
      const conditions = [...options.matchAll(/X\w+,([\da-f]+)/g)].map(([, code]) => code as string);
      this.inserted.set(key, { breakpoints: [{ ...locate(address), conditions }] });
      return 'done';
    }
    const watchpoints = aligned(address, length, kind === 4);
    if (mergeTraps(this.all, { watchpoints }).watchpoints.length > MAX_WATCHPOINTS) return 'full';
    this.inserted.set(key, { watchpoints });
    return 'done';
  }
}

/** It stops cutting once there are too many pieces. The address 0 cannot be watched, nor written. */
function aligned(from: number, total: number, withReads: boolean): Watchpoint[] {
  const pieces: Watchpoint[] = [];
  for (let address = from; from > 0 && address < from + total && pieces.length <= MAX_WATCHPOINTS; ) {
    const length = [8, 4, 2].find((each) => address % each === 0 && address + each <= from + total) ?? 1;
    pieces.push({ address, length, withReads });
    address += length;
  }
  return pieces;
}
