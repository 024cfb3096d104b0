import { tryOrUndefined } from '../../../core/kernel/thrown.js';
import { readPart } from '../../../core/reading/files.js';

const INTERPRETER_SEGMENT = 3;
/** The ELF section by which a Go binary is recognised: Go's linker writes it into every binary. */
const GO_SECTION = '.go.buildinfo';

/**
 * Why a binary would ignore a preloaded library that changes the clock: "a Go binary, …". Undefined if there is no sign
 * of that, or if the file is a script. See elf(5) for the offsets.
 */
export function whyPreloadFails(file: string): string | undefined {
  const read = (offset: bigint, length: number) => Buffer.concat([readPart(file, Number(offset), length)], length);
  return tryOrUndefined(() => examine((offset, length) => read(offset, Math.min(length, 1 << 20))));
}

function examine(read: (offset: bigint, length: number) => Buffer): string | undefined {
  const header = read(0n, 64);
  if (header.toString('latin1', 0, 4) !== '\x7fELF') return undefined;
  if (header[4] !== 2) return 'a 32-bit binary, which cannot load the library that changes clocks';
  const namesAt = header.readBigUInt64LE(40) + BigInt(header.readUInt16LE(58) * header.readUInt16LE(62));
  const names = read(namesAt, 64);
  if (read(names.readBigUInt64LE(24), names.readUInt32LE(32)).includes(GO_SECTION)) {
    return 'a Go binary, which asks the kernel for the time and so ignores the library that changes clocks';
  }
  const [size, count] = [header.readUInt16LE(54), header.readUInt16LE(56)];
  const segments = read(header.readBigUInt64LE(32), size * count);
  const types = Array.from({ length: count }, (_, index) => segments.readUInt32LE(index * size));
  return types.includes(INTERPRETER_SEGMENT)
    ? undefined
    : 'a static binary, which does not load the library that changes clocks';
}
