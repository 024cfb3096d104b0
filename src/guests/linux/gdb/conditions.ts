/*
 * Evaluates the conditions of breakpoints, which gdb compiles to "agent expressions" (an appendix of its manual). If gdb
 * evaluated them, each false one on the way back would cost a replay.
 */
import { readWord } from './hex.js';

/** What an expression may read. What is not there is empty. */
export interface ExpressionInputs {
  register(number: number): Buffer;
  memory(address: number, length: number): Buffer;
}

const signed = (value: bigint): bigint => BigInt.asIntN(64, value);

const BINARY: Readonly<Record<number, (a: bigint, b: bigint) => bigint | boolean>> = {
  2: (a, b) => a + b,
  3: (a, b) => a - b,
  4: (a, b) => a * b,
  5: (a, b) => signed(a) / signed(b),
  6: (a, b) => a / b,
  7: (a, b) => signed(a) % signed(b),
  8: (a, b) => a % b,
  9: (a, b) => a << (b & 63n),
  10: (a, b) => signed(a) >> (b & 63n),
  11: (a, b) => a >> (b & 63n),
  15: (a, b) => a & b,
  16: (a, b) => a | b,
  17: (a, b) => a ^ b,
  19: (a, b) => a === b,
  20: (a, b) => signed(a) < signed(b),
  21: (a, b) => a < b,
};

const OP = {
  not: 14,
  invert: 18,
  extend: 22,
  load8: 23,
  load64: 26,
  jumpIf: 32,
  jump: 33,
  constant8: 34,
  constant64: 37,
  register: 38,
  end: 39,
  duplicate: 40,
  pop: 41,
  zeroExtend: 42,
  swap: 43,
  pick: 50,
  rotate: 51,
} as const;

const MOST_STEPS = 100_000;

/** True also if the expression fails, or has an unknown operation: gdb then decides, and says what is wrong. */
export function conditionMayHold(code: Buffer, from: ExpressionInputs): boolean {
  try {
    return evaluate(code, from) !== 0n;
  } catch (error) {
    if (error instanceof RangeError) return true;
    throw error;
  }
}

function evaluate(code: Buffer, from: ExpressionInputs): bigint {
  const stack: bigint[] = [];
  let at = 0;
  const need = <Value>(value: Value | undefined): Value => {
    if (value === undefined) throw new RangeError('the expression has no value');
    return value;
  };
  const pop = (): bigint => need(stack.pop());
  const push = (...values: (bigint | boolean)[]) =>
    stack.push(...values.map((each) => BigInt.asUintN(64, BigInt(each))));
  const operand = (length: number): bigint => {
    at += length;
    return readWord(Buffer.from(code.subarray(at - length, at)).reverse());
  };
  const pushRead = (bytes: Buffer, least: number) => push(readWord(need(bytes.length < least ? undefined : bytes)));
  for (let steps = 0; steps < MOST_STEPS; steps++) {
    const op = code.readUInt8(at++);
    const binary = BINARY[op];
    if (binary || op === OP.swap) {
      const [b, a] = [pop(), pop()];
      if (binary) push(binary(a, b));
      else push(b, a);
    } else if (op >= OP.load8 && op <= OP.load64) {
      const length = 2 ** (op - OP.load8);
      pushRead(from.memory(Number(pop()), length), length);
    } else if (op >= OP.constant8 && op <= OP.constant64) push(operand(2 ** (op - OP.constant8)));
    else if (op === OP.jump || op === OP.jumpIf) {
      const target = Number(operand(2));
      if (op === OP.jump || pop() !== 0n) at = target;
    } else if (op === OP.rotate) {
      const [c, b, a] = [pop(), pop(), pop()];
      push(c, a, b);
    } else if (op === OP.register) pushRead(from.register(Number(operand(2))), 1);
    else if (op === OP.not) push(pop() === 0n);
    else if (op === OP.invert) push(~pop());
    else if (op === OP.extend) push(BigInt.asIntN(Number(operand(1)), pop()));
    else if (op === OP.zeroExtend) push(BigInt.asUintN(Number(operand(1)), pop()));
    else if (op === OP.duplicate) push(need(stack.at(-1)));
    else if (op === OP.pick) push(need(stack.at(-1 - Number(operand(1)))));
    else if (op === OP.pop) pop();
    else if (op === OP.end) return pop();
    else break;
  }
  throw new RangeError('the expression has no end');
}
