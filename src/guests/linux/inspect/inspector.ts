import type { Extent } from '../../../backends/sim/files/bytes.js';
import { invariant } from '../../../core/kernel/errors.js';
import { tryOrUndefined } from '../../../core/kernel/thrown.js';
import type { Micros } from '../../../core/kernel/units.js';
import { readPart } from '../../../core/reading/files.js';
import { hostPathOf } from '../launch.js';
import { uint64At } from '../places/elf.js';
import type { NativeProcess } from '../process.js';
import type { FromSupervisor, TO_SUPERVISOR, ToSupervisor } from '../wire/messages.js';
import { textOf } from '../wire/texts.js';

/** Sets of registers, by the numbers of their notes in a core. On x64, `general` has `fs_base`. */
export const REGISTER_SETS = { general: 1, float: 2, x64Extended: 0x202, arm64ThreadPointer: 0x401 } as const;

/** The numbers of some words in the set `general`. */
export const GENERAL_REGISTERS =
  process.arch === 'arm64' ? { pc: 32, sp: 31, link: 30 } : { pc: 16, sp: 19, link: undefined };
const FS_BASE = 21;

const MOST = { name: 4096, maps: 2 ** 25 } as const;
const HEAD_BYTES = 1024;
const ENDS_OF_TURNS: readonly FromSupervisor['kind'][] = ['waits', 'exited', 'killed', 'unsupported'];

export interface Thread {
  /** As the program sees it. The first thread of a process has the id of the process. */
  readonly id: number;
  readonly process: number;
  readonly name: string;
  /** Whether the node ends with its process. */
  readonly isOfFirst: boolean;
  /** Whether its process is a command beside the server, or descends from one. */
  readonly isBeside: boolean;
  /** Only the thread at which a turn has stopped `runs`. One that is `held` stays at a function because of a fault. */
  readonly state: 'runs' | 'runnable' | 'waits' | 'syncs' | 'held' | 'ended';
  /** The system call that it is in. An older call may have the name of its newer form. */
  readonly call: string | undefined;
  /** The descriptor on which that call may wait. */
  readonly descriptor: number | undefined;
  /** The time until its wait ends by itself. */
  readonly leftUs: Micros | undefined;
}

/** A line of /proc/PID/maps. */
export interface MemoryMapping {
  readonly from: number;
  readonly to: number;
  /** Such as `r-xp`. */
  readonly rights: string;
  readonly offset: number;
  /** As the program sees it: a path, a word such as `[stack]`, or nothing. */
  readonly path: string;
  /** Where this machine has the same file. It has none that lies on the node's own disk. */
  readonly onMachine: string | undefined;
}

/**
 * Reads the processes of a node as their programs would see them, and changes nothing. It works between turns, and while
 * the supervisor waits for an answer. A `thread` stands for its process too. What does not exist reads as empty.
 */
export class Inspector {
  constructor(readonly native: NativeProcess) {}

  /** The folder that is the program's `/`, apart from the mounted files. */
  get sysroot(): string {
    return this.native.launch.image ?? '/';
  }

  /** The thread in whose step the turn has stopped, if the supervisor has named it. */
  get runningThread(): number | undefined {
    const { report } = this.native;
    return report?.isQuestion && 'thread' in report ? report.thread : undefined;
  }

  /** Those of all processes, in the order of their births. */
  threads(): Thread[] {
    const seen: FromSupervisor<'seenThread'>[] = [];
    this.see('readThreads', {}, (report) => seen.push(report));
    return seen.map(({ id, process, isOfFirst, isBeside, state, call, descriptor, leftUs }) => ({
      id,
      process,
      name: this.textAbout(id, 'comm').trimEnd(),
      isOfFirst,
      isBeside,
      state: id === this.runningThread ? 'runs' : (state as Thread['state']),
      call: call || undefined,
      descriptor: descriptor < 0 ? undefined : descriptor,
      leftUs: leftUs < 0 ? undefined : leftUs,
    }));
  }

  /** In the kernel's layout. A thread in a call is just behind the instruction that made it. */
  registers(thread: number, set: number = REGISTER_SETS.general): Buffer {
    return this.see('readRegisters', { thread, set });
  }

  /** The address of the next instruction, the stack pointer, and on arm64 the link register. */
  position(thread: number): { pc: number; sp: number; link: number | undefined } {
    const general = this.registers(thread);
    const word = (number: number): number => (general.length > 0 ? uint64At(general, 8 * number) : 0);
    return {
      pc: word(GENERAL_REGISTERS.pc),
      sp: word(GENERAL_REGISTERS.sp),
      link: GENERAL_REGISTERS.link && word(GENERAL_REGISTERS.link),
    };
  }

  /** Where the thread's own variables are. `pthread_self()` is there on x64, and a little below it on arm64. */
  threadPointer(thread: number): number {
    const own = this.registers(thread, REGISTER_SETS.arm64ThreadPointer);
    return own.length > 0 ? uint64At(own, 0) : uint64At(this.registers(thread), 8 * FS_BASE);
  }

  /** It ends at the first byte that is not mapped. Where the code of a file has a trap, it shows the file's bytes. */
  memory(thread: number, address: number, length: number): Buffer {
    return Number.isSafeInteger(address) ? this.see('readMemory', { thread, address, length }) : Buffer.alloc(0);
  }

  mappings(thread: number): MemoryMapping[] {
    const lines = this.textAbout(thread, 'maps', MOST.maps).matchAll(/^(\w+)-(\w+) (\S+) (\w+) \S+ \d+ *(.*)$/gm);
    const all = [...lines].map(([, from, to, rights = '', offset, path = '']) => ({
      from: Number(`0x${from}`),
      to: Number(`0x${to}`),
      rights,
      offset: Number(`0x${offset}`),
      path,
    }));
    const isOnMachine = new Map<string, boolean>();
    // The page of [vsyscall] lies in the kernel's half.
    return all
      .filter(({ to }) => Number.isSafeInteger(to))
      .map((mapping) => {
        const { path } = mapping;
        if (!isOnMachine.has(path)) isOnMachine.set(path, this.isOnMachine(thread, path));
        return { ...mapping, onMachine: isOnMachine.get(path) ? hostPathOf(this.native.launch, path) : undefined };
      });
  }

  /** The path of the program, as it sees it. */
  executable(thread: number): string {
    return this.textAbout(thread, 'exe');
  }

  auxiliaryVector(thread: number): Buffer {
    return this.about(thread, 'auxv');
  }

  /** A part of a file in the kernel's /proc/THREAD, or the target of a link. `root/PATH` is a file that the program sees. */
  about(thread: number, name: string, length: number = MOST.name, offset = 0): Buffer {
    return this.see('readAbout', { thread, name, offset, length });
  }

  /** What a file of the node really holds, without its holes. */
  *extentsOf(path: string): Generator<Extent> {
    for (let offset = 0; ; ) {
      const seen = this.see('readExtent', { path, offset });
      if (seen.length === 0) return;
      const extent = { offset: Number(seen.readBigInt64LE()), bytes: seen.subarray(8) };
      yield extent;
      offset = extent.offset + extent.bytes.length;
    }
  }

  private textAbout(thread: number, name: string, length?: number): string {
    return textOf(this.about(thread, name, length));
  }

  /** A file on the node's own disk may have the path of another one on this machine. */
  private isOnMachine(thread: number, path: string): boolean {
    if (!path.startsWith('/') || path.startsWith('/dev/')) return false;
    const head = tryOrUndefined(() => readPart(hostPathOf(this.native.launch, path), 0, HEAD_BYTES));
    return head !== undefined && head.length > 0 && head.equals(this.about(thread, `root${path}`, HEAD_BYTES));
  }

  /** Gives an order that ends with `seen`. Only gdb's orders write. */
  see<Kind extends keyof typeof TO_SUPERVISOR & `${'read' | 'write'}${string}`>(
    kind: Kind,
    order: ToSupervisor<Kind>,
    onThread?: (report: FromSupervisor<'seenThread'>) => void,
  ): Buffer {
    const { supervisor, report: last } = this.native;
    const isWaiting = !last || last.isQuestion || ENDS_OF_TURNS.includes(last.kind);
    invariant(isWaiting, () => `the process has gone on since its report ${last?.kind}, and cannot be inspected`);
    supervisor.wire.send(kind, order);
    for (;;) {
      const report = supervisor.receive();
      if (report.kind === 'seen') return Buffer.from(report.bytes);
      // The supervisor has ended, and with it all processes.
      if (report.kind === 'unsupported') return Buffer.alloc(0);
      invariant(report.kind === 'seenThread', () => `the report ${report.kind} came while a process was inspected`);
      onThread?.(report);
    }
  }
}
