// The control flow within one function of x64.
import { decodeX64, type Instruction, instructionsOfX64, type X64Instruction } from './instructions.js';

/** One instruction. */
export interface FlowInstruction {
  /** Where it may continue. For a branch, the first is where it goes if the value that it tests is 0. */
  readonly next: readonly number[];
  readonly comparesRegister: boolean;
  readonly call: Instruction | undefined;
}

/** By address. */
export type ControlFlow = ReadonlyMap<number, FlowInstruction>;

const OPCODE = { loadAddress: 0x8d, loadSigned: 0x63, shortJump: 0xeb, jump: 0xe9, indirect: 0xff } as const;
/** `ret`, `int3` and `ud2`. */
const ENDS: readonly number[] = [0xc3, 0xcc, 0x10b];
/** The conditions, by their numbers, that hold after 0 is compared with 0 or with a small positive number. */
const CONDITIONS = { equal: [0x3, 0x4, 0x6, 0x9, 0xd, 0xe], less: [0x2, 0x5, 0x6, 0x8, 0xc, 0xe] };

/**
 * Empty if the code cannot be read. It follows the jump tables of position-independent code.
 *
 * @param constantsFrom the read-only data from an address on
 */
export function controlFlowOfX64(code: Buffer, start: number, constantsFrom: (address: number) => Buffer): ControlFlow {
  const all = decodeX64(code);
  const calls = new Map(instructionsOfX64(code, start).map((each) => [each.address, each]));
  const starts = new Set(all.map(({ from }) => start + from));
  const targetOf = ({ to }: X64Instruction, bytes: number): number => start + to + code.readIntLE(to - bytes, bytes);
  const constants = new Set(all.filter(isLoadOfConstant).map((each) => targetOf(each, 4)));
  /** Nothing tells a table's length. It ends before the next constant, or the first row that leads to no instruction. */
  const rowsOf = (table: number): number[] => {
    const [bytes, rows] = [constantsFrom(table), [] as number[]];
    for (let at = 0; at + 4 <= bytes.length && (at === 0 || !constants.has(table + at)); at += 4) {
      if (!starts.has(table + bytes.readInt32LE(at))) break;
      rows.push(table + bytes.readInt32LE(at));
    }
    return rows;
  };

  const flow = new Map<number, FlowInstruction>();
  /** The constants whose addresses each register has held so far. */
  const loaded = Array.from({ length: 16 }, (): number[] => []);
  let [tables, compared] = [[] as readonly number[], 0];
  for (const each of all) {
    const { from, to, opcode, operand, index, extension } = each;
    const [register, number] = [(operand >> 3) & 7, comparedNumber(each, code)];
    let next = [start + to];
    compared = number ?? compared;
    if (isLoadOfConstant(each)) loaded[register + 2 * (extension & 4)]?.push(targetOf(each, 4));
    else if (opcode === OPCODE.loadSigned) tables = loaded[(index & 7) + 8 * (extension & 1)] ?? [];
    else if (ENDS.includes(opcode)) next = [];
    else if (opcode === OPCODE.jump || opcode === OPCODE.shortJump)
      next = [targetOf(each, opcode === OPCODE.jump ? 4 : 1)];
    else if (opcode === OPCODE.indirect && register === 4)
      next = (operand >= 0xc0 && tables.map(rowsOf).findLast(({ length }) => length > 1)) || [];
    else if (opcode >> 4 === 0x7 || opcode >> 4 === 0x18) {
      next.push(targetOf(each, opcode > 0xff ? 4 : 1));
      if (CONDITIONS[compared === 0 ? 'equal' : 'less'].includes(opcode & 0xf)) next.reverse();
    }
    flow.set(start + from, {
      next: next.filter((address) => starts.has(address)),
      comparesRegister: number !== undefined && (operand >= 0xc0 || opcode === 0x3c),
      call: opcode === OPCODE.jump ? undefined : calls.get(start + from),
    });
  }
  return flow;
}

function isLoadOfConstant({ opcode, operand }: X64Instruction): boolean {
  return opcode === OPCODE.loadAddress && (operand & 0xc7) === 5;
}

/** The small number that a `cmp` compares with, or 0 for a `test`. */
function comparedNumber({ to, opcode, operand }: X64Instruction, code: Buffer): number | undefined {
  if (opcode === 0x84 || opcode === 0x85) return 0;
  const isComparison = opcode === 0x3c || ((opcode === 0x80 || opcode === 0x83) && (operand & 0x38) === 0x38);
  return isComparison ? code[to - 1] : undefined;
}
