// Finds the calls and the compare-and-swaps in machine code of x64 or arm64.

/** `call`: also a jump. `indirect`: the same, to the address that is stored at `target`. `swap`: an atomic compare-and-swap. */
export interface Instruction {
  readonly kind: 'call' | 'indirect' | 'swap';
  readonly address: number;
  readonly target: number;
}

/**
 * What follows each opcode of x64, by its byte (Intel's manual, volume 2, appendix A). `m`: an operand (ModR/M). `b`, `w`,
 * `e`, `j`, `o`: 1, 2, 3, 4 or 8 bytes. `z`, `v`: a number of the operand's size, up to 4 or 8 bytes. `B`, `Z`: an operand,
 * and then `b` or `z`. `g`, `G`: the same for `test`, and otherwise `m`. `p`: it is a prefix. `x`: it is no instruction.
 */
const FORMS = [
  'mmmmbzxxmmmmbzxx mmmmbzxxmmmmbzxx mmmmbzpxmmmmbzpx mmmmbzpxmmmmbzpx pppppppppppppppp ................ ' +
    'xxxmppppzZbB.... bbbbbbbbbbbbbbbb BZxBmmmmmmmmmmmm ..........x..... oooo....bz...... bbbbbbbbvvvvvvvv ' +
    'BBw.xxBZe.w..bx. mmmmxxx.mmmmmmmm bbbbbbbbjjxb.... p.pp..gG......mm',
  // After 0F.
  'mmmmx.....x.xm.B mmmmmmmmmmmmmmmm mmmmxxxxmmmmmmmm ......x.xxxxxxxx mmmmmmmmmmmmmmmm mmmmmmmmmmmmmmmm ' +
    'mmmmmmmmmmmmmmmm BBBBmmm.mmxxmmmm jjjjjjjjjjjjjjjj mmmmmmmmmmmmmmmm ...mBmxx...mBmmm mmmmmmmmmmBmmmmm ' +
    'mmBmBBBm........ mmmmmmmmmmmmmmmm mmmmmmmmmmmmmmmm mmmmmmmmmmmmmmmm',
  // After 0F 38, and after 0F 3A.
  'm'.repeat(256),
  'B'.repeat(256),
].map((map) => map.replaceAll(' ', ''));

const BYTES: Readonly<Record<string, number>> = { b: 1, B: 1, g: 1, w: 2, e: 3, j: 4, o: 8 };

/** An instruction of x64. `from` and `to` are offsets in the code. */
export interface X64Instruction {
  readonly from: number;
  readonly to: number;
  /** With the number of its map in the second byte: 0x184 is `0F 84`. */
  readonly opcode: number;
  /** The bytes ModR/M, SIB and REX. Each is 0 if the instruction has none. */
  readonly operand: number;
  readonly index: number;
  readonly extension: number;
  readonly isLocked: boolean;
}

/** @param start the address of `code`, where an instruction begins */
export function instructionsOfX64(code: Buffer, start: number): Instruction[] {
  const found: Instruction[] = [];
  for (const { from, to, opcode, operand, isLocked } of decodeX64(code)) {
    const address = start + from;
    const isIndirect = opcode === 0xff && (operand === 0x15 || operand === 0x25);
    if (isIndirect || opcode === 0xe8 || opcode === 0xe9)
      found.push({ kind: isIndirect ? 'indirect' : 'call', address, target: start + to + code.readInt32LE(to - 4) });
    else if (isLocked && (opcode === 0x1b0 || opcode === 0x1b1)) found.push({ kind: 'swap', address, target: 0 });
  }
  return found;
}

/**
 * A trap inside an instruction would break the program. So this reads one instruction after the other, and gives none if
 * it meets an unknown one.
 */
export function decodeX64(code: Buffer): X64Instruction[] {
  const found: X64Instruction[] = [];
  let at = 0;
  const next = (): number => code[at++] ?? 0;
  while (at < code.length) {
    const from = at;
    let [opcode, map, size, index, extension, isLocked] = [next(), 0, 4, 0, 0, false];
    for (; FORMS[0]?.[opcode] === 'p'; opcode = next()) {
      isLocked ||= opcode === 0xf0;
      if (opcode === 0x66) size = 2;
      if ((opcode & 0xf0) === 0x40) extension = opcode;
      if ((opcode & 0xf8) === 0x48) size = 8;
    }
    if (opcode === 0x0f) {
      map = code[at] === 0x38 ? 2 : code[at] === 0x3a ? 3 : 1;
      at += Number(map > 1);
    } else if (opcode === 0xc5 || opcode === 0xc4 || opcode === 0x62) {
      // The prefixes of vectors name the map.
      map = opcode === 0xc5 ? 1 : (code[at] ?? 0) & 7;
      at += opcode === 0xc5 ? 1 : opcode === 0xc4 ? 2 : 3;
    }
    if (map > 0) opcode = next();
    const form = FORMS[map]?.[opcode] ?? 'x';
    if (form === 'x') return at < code.length ? [] : found;
    const operand = 'mBZgG'.includes(form) ? next() : undefined;
    if (operand !== undefined && operand < 0xc0) {
      const hasIndex = (operand & 7) === 4;
      if (hasIndex) index = next();
      const base = (hasIndex ? index : operand) & 7;
      at += operand >= 0x80 ? 4 : operand >= 0x40 ? 1 : base === 5 ? 4 : 0;
    }
    const hasNumber = !'gG'.includes(form) || ((operand ?? 0) & 0x30) === 0;
    if (hasNumber) at += form === 'v' ? size : 'zZG'.includes(form) ? Math.min(4, size) : (BYTES[form] ?? 0);
    if (at > code.length) break;
    found.push({ from, to: at, opcode: 256 * map + opcode, operand: operand ?? 0, index, extension, isLocked });
  }
  return found;
}

/** The bits that tell an instruction of arm64, and their values. */
const ARM64 = {
  branch: [0x7c000000, 0x14000000],
  branchToRegister: [0xffdffc1f, 0xd61f0000],
  page: [0x9f000000, 0x90000000],
  load: [0xffc00000, 0xf9400000],
  acquiringSwap: [0x3fe07c00, 0x08e07c00],
  compare: [0x6100001f, 0x6100001f],
  branchOnZero: [0x7e000000, 0x34000000],
} as const;

/** It leaves out loops of `ldaxr` and `stlxr`, because a trap between the two makes them fail. */
export function instructionsOfArm64(code: Buffer, start: number): Instruction[] {
  const found: Instruction[] = [];
  const is = (name: keyof typeof ARM64, at: number): boolean =>
    at + 4 <= code.length && (code.readUInt32LE(at) & ARM64[name][0]) >>> 0 === ARM64[name][1];
  for (let at = 0; at + 4 <= code.length; at += 4) {
    const [address, word] = [start + at, code.readInt32LE(at)];
    if (is('branch', at)) found.push({ kind: 'call', address, target: address + 4 * ((word << 6) >> 6) });
    else if (is('page', at) && is('load', at + 4) && [8, 12].some((more) => is('branchToRegister', at + more))) {
      const page = Math.floor(address / 4096) + 4 * ((word << 8) >> 13) + ((word >> 29) & 3);
      found.push({ kind: 'indirect', address, target: 4096 * page + 8 * ((code.readInt32LE(at + 4) >> 10) & 0xfff) });
    } else if (is('acquiringSwap', at)) {
      // Go keeps constants among its code. Only a real swap is followed by a test of its result.
      const isTested = [4, 8].some((more) => is('compare', at + more) || is('branchOnZero', at + more));
      if (isTested) found.push({ kind: 'swap', address, target: 0 });
    }
  }
  return found;
}
