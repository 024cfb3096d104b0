import { type Inspector, REGISTER_SETS } from '../inspect/inspector.js';

/** Where the kernel has one of gdb's registers. It may have fewer bytes than gdb's `size`, or none. */
interface Register {
  readonly set: number;
  readonly offset: number;
  readonly size: number;
  readonly bytes: number;
}

const general = (word: number, size = 8): Register => ({
  set: REGISTER_SETS.general,
  offset: 8 * word,
  size,
  bytes: size,
});
const float = (offset: number, size: number, bytes = size): Register => ({
  set: REGISTER_SETS.float,
  offset,
  size,
  bytes,
});
const row = (length: number, each: (at: number) => Register): Register[] => Array.from({ length }, (_, at) => each(at));

/** In the order that gdb assumes for Linux if a server describes none. */
const LAYOUTS: Readonly<Record<'x64' | 'arm64', readonly Register[]>> = {
  x64: [
    // From rax to rip, then the flags and the segments.
    ...[10, 5, 11, 12, 13, 14, 4, 19, 9, 8, 7, 6, 3, 2, 1, 0, 16].map((word) => general(word)),
    ...[18, 17, 20, 23, 24, 25, 26].map((word) => general(word, 4)),
    ...row(8, (at) => float(32 + 16 * at, 10)),
    // The state of the x87. The kernel has its tags only in a short form.
    ...[float(0, 4, 2), float(2, 4, 2), float(4, 4, 0), float(12, 4), float(8, 4), float(20, 4), float(16, 4)],
    float(6, 4, 2),
    ...row(16, (at) => float(160 + 16 * at, 16)),
    float(24, 4),
    // orig_rax, fs_base and gs_base.
    ...[15, 21, 22].map((word) => general(word)),
  ],
  arm64: [
    ...row(33, (word) => general(word)),
    general(33, 4),
    ...row(32, (at) => float(16 * at, 16)),
    float(512, 4),
    float(516, 4),
  ],
};

const LAYOUT = LAYOUTS[process.arch === 'arm64' ? 'arm64' : 'x64'];

/** The answer to the packet `g`. */
export function allRegisters(inspector: Inspector, thread: number): string {
  const [integers, floats] = [REGISTER_SETS.general, REGISTER_SETS.float].map((set) =>
    inspector.registers(thread, set),
  );
  return LAYOUT.map(({ set, offset, size, bytes }) => {
    const digits = (set === REGISTER_SETS.general ? integers : floats)?.toString('hex', offset, offset + bytes);
    return digits ? digits.padEnd(2 * size, '0') : 'xx'.repeat(size);
  }).join('');
}

/** Empty if there is none with this number. */
export function readRegister(inspector: Inspector, thread: number, number: number): Buffer {
  const { set = 0, offset = 0, bytes = 0 } = LAYOUT[number] ?? {};
  return inspector.registers(thread, set).subarray(offset, offset + bytes);
}

/** False if the thread is in a system call. */
export function writeRegister(inspector: Inspector, thread: number, number: number, value: Buffer): boolean {
  const { set = 0, offset = 0, bytes: length = 0 } = LAYOUT[number] ?? {};
  const bytes = inspector.registers(thread, set);
  value.copy(bytes, offset, 0, length);
  return inspector.see('writeRegisters', { thread, set, bytes }).length > 0;
}

/** The address of the thread's own data. */
export function threadPointer(inspector: Inspector, thread: number): Buffer {
  if (process.arch === 'arm64') return inspector.registers(thread, REGISTER_SETS.arm64ThreadPointer);
  return readRegister(inspector, thread, LAYOUT.length - 2);
}
