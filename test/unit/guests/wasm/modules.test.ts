import { describe, expect, it } from 'vitest';
import { WASI_MODULE_NAME } from '../../../../src/guests/wasm/calls/abi.js';
import { loadWasi } from '../../../../src/guests/wasm/load.js';
import { unsignedLeb128, writeModule } from '../../../../src/guests/wasm/module/binary.js';
import { type Bytecode, I32, i32Const, ifNonZero, OP } from '../../../../src/guests/wasm/module/instructions.js';
import { BareMachine } from './bare-machine.js';

const VOID = 0x40;
const TYPE = { start: 0, yield: 1, exit: 2, pair: 3 } as const;
const [YIELD, EXIT, ARGS_SIZES, START] = [0, 1, 2, 3] as const;
const text = (name: string) => [name.length, ...Buffer.from(name)];
const list = (...items: Bytecode[]) => [...unsignedLeb128(items.length), ...items.flat()];
const imported = (name: string, type: number, module = WASI_MODULE_NAME) => [...text(module), ...text(name), 0, type];
const forever = (...code: Bytecode) => [OP.loop, VOID, ...code, OP.br, 0, OP.end];
const exitWith = (...code: Bytecode) => [...code, OP.call, EXIT];
const grow = (pages: number) => [...i32Const(pages), OP.memoryGrow, 0];

/** Assembles a WASI command with one function. Started with n arguments, it executes the nth of `cases`. */
function assemble({
  cases = [] as Bytecode[],
  imports = [] as Bytecode[],
  memory = [0, 1],
  start = '_start',
}): Uint8Array {
  const count = [...i32Const(0), 0x28, 2, 0];
  const chosen = cases.flatMap((code, index) => [...count, ...i32Const(index + 1), OP.equal, ...ifNonZero(...code)]);
  const body = [0, ...i32Const(0), ...i32Const(4), OP.call, ARGS_SIZES, OP.drop, ...chosen, OP.end];
  const calls = [
    imported('sched_yield', TYPE.yield),
    imported('proc_exit', TYPE.exit),
    imported('args_sizes_get', TYPE.pair),
  ];
  const sections: [number, Bytecode][] = [
    [1, list([0x60, 0, 0], [0x60, 0, 1, I32], [0x60, 1, I32, 0], [0x60, 2, I32, I32, 1, I32])],
    [2, list(...calls, ...imports)],
    [3, list([TYPE.start])],
    [5, list(memory)],
    [7, list([...text(start), 0, START], [...text('memory'), 2, 0])],
    [10, list([...unsignedLeb128(body.length), ...body])],
  ];
  return writeModule(sections.map(([id, bytes]) => ({ id, bytes: Uint8Array.from(bytes) })));
}

const withArguments = (count: number) => new BareMachine(Array.from({ length: count }, () => 'x'));

describe('a module that is no command of WASI preview 1', () => {
  it.each([
    ['is empty', new Uint8Array()],
    ['is a native program', Buffer.from('\x7fELF\x02\x01\x01\0')],
    ["other than 'main'", Buffer.from('!<arch>\n__.PKGDEF')],
    ['is not a WebAssembly module', Buffer.from('(module)')],
    ['is a component', Uint8Array.of(0, 0x61, 0x73, 0x6d, 13, 0, 1, 0)],
    ['is not valid WebAssembly', assemble({}).subarray(0, -3)],
    ['is not valid WebAssembly', assemble({ cases: [[OP.add]] })],
    ['GOOS=js', assemble({ imports: [imported('runtime.wasmExit', TYPE.exit, 'gojs')] })],
    ['uses threads', assemble({ imports: [imported('thread-spawn', TYPE.pair, 'wasi')] })],
    ['shared memory', assemble({ memory: [3, 1, 1] })],
    ['imports its memory', assemble({ imports: [[...text('env'), ...text('memory'), 2, 0, 1]] })],
    [`imports ${WASI_MODULE_NAME}.sock_open, which`, assemble({ imports: [imported('sock_open', TYPE.pair)] })],
    [
      'imports fd_write with parameters or results that differ',
      assemble({ imports: [imported('fd_write', TYPE.pair)] }),
    ],
    ['exports no _start', assemble({ start: '_initialize' })],
    ['needs more initial memory than the 512 MiB', assemble({ memory: [0, ...unsignedLeb128(9000)] })],
  ])('is refused with a way out: %s', async (words, bytes) => {
    await expect(loadWasi(bytes, 'node.wasm')).rejects.toMatchObject({
      name: 'AssayError',
      message: expect.stringMatching(new RegExp(`^node.wasm .*${words}`)),
      wayOut: expect.any(String),
    });
  });
});

describe('a guest on a worker', async () => {
  const limits = { fuel: 1_000_000, calls: 50, memoryMiB: 1 };
  const stack = expect.arrayContaining([`function ${START}`]);
  const crashed = (reason: RegExp) => ({ kind: 'crashed', reason: expect.stringMatching(reason), stack });
  const spun = { kind: 'spun', stack };
  const vector = [0xfd, 12, ...new Array(16).fill(OP.loop), 0xfd, 22, 3];
  const fill = [...i32Const(8), ...i32Const(0), ...i32Const(60_000), 0xfc, 11, 0];
  const cases: [string, Bytecode, object][] = [
    ['returns', [], { kind: 'exited', code: 0 }],
    ['exits', exitWith(...i32Const(7)), { kind: 'exited', code: 7 }],
    ['loops', forever(), spun],
    ['loops on a call', forever(OP.call, YIELD, OP.drop), spun],
    ['fills memory 300 times', new Array(300).fill(fill).flat(), spun],
    ['traps', [OP.unreachable], crashed(/^trapped: unreachable/)],
    [
      'grows for ever',
      forever(...grow(1), OP.drop),
      expect.objectContaining({ kind: 'unsupported', what: 'outgrew its memory of 1 MiB' }),
    ],
    ['grows to the limit', exitWith(...grow(15), OP.memorySize, 0, OP.add), { kind: 'exited', code: 17 }],
    ['has bytes like a loop in a vector', exitWith(...vector), { kind: 'exited', code: OP.loop }],
  ];
  const program = await loadWasi(assemble({ cases: cases.map(([, code]) => code) }), 'node.wasm', { limits });

  it.each(cases.map(([what, , halt], index) => ({ what, halt, count: index + 1 })))(
    'halts if it $what',
    ({ halt, count }) => {
      expect(withArguments(count).run(program)).toEqual(halt);
    },
  );

  it('is ended by a timeout if it has instructions that cannot be counted, and the next one runs', async () => {
    const fence = [0xfe, 3, 0];
    const bytes = assemble({ cases: [forever(...fence), exitWith(...grow(16))] });
    const uncounted = await loadWasi(bytes, 'node.wasm', { limits: { ...limits, cpuMs: 200 } });
    expect(uncounted.way).toContain('with a timeout');
    expect(withArguments(1).run(uncounted)).toEqual(spun);
    expect(withArguments(2).run(uncounted)).toEqual({ kind: 'exited', code: 255 });
  });
});
