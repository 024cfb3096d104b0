// Changes to modules from Go's own compiler. They rely on its calling convention: a goroutine's stack is in memory, global 0
// points to it, and a function returns 1 to make its callers unwind WebAssembly's stack.
import { BLOCKING_CALLS, type CallName } from '../calls/abi.js';
import { EXTERNAL_KIND, Reader } from './binary.js';
import { globalGet, globalSet, i32Const, ifNonZero, OP, skipInstruction, skipLocals } from './instructions.js';
import { bodiesOf, type Export, type ModulePatch, meterGlobals } from './meter.js';
import { functionsByName, type ModuleDeclarations } from './outline.js';

/** The minor versions of Go 1 that the fast path was tried with. */
const KNOWN = { oldest: 21, newest: 26 } as const;
const STACK_POINTER = 0;
/**
 * The index of Go's last global, its pause flag. While the flag is not 0, the loop that resumes goroutines returns to
 * its caller.
 */
export const PAUSE_GLOBAL_INDEX = 7;

/** The names of what the fast path exports. */
export const GO_EXPORT_NAMES = {
  loop: 'assay.loop',
  global: (index: number) => `assay.global.${index}`,
  wrapper: (index: number) => `assay.wrapper.${index}`,
} as const;

/**
 * Under WASI no signal ever arrives, and Go waits for one in a busy loop that starves all input. With the bodies of
 * these two functions emptied, `signal.Notify` and `signal.Stop` just return.
 */
const SIGNAL_LOOPS = ['os_signal.loop', 'os_signal.signalWaitUntilIdle'];
/**
 * A Go function body that does nothing: it declares no locals, pops the return address, and returns 0 for "do not
 * unwind".
 */
const EMPTY_BODY = Uint8Array.of(
  0,
  ...globalGet(STACK_POINTER),
  ...i32Const(8),
  OP.add,
  ...globalSet(STACK_POINTER),
  ...i32Const(0),
  OP.end,
);
/**
 * The largest size of an import's wrapper, in bytes. A wrapper only moves the arguments and the result, so a longer
 * function is not one.
 */
const LONGEST_WRAPPER = 200;

/** @returns the patch, and the reason if the fast path cannot be used */
export function patchGo(
  outline: ModuleDeclarations,
  wantsFastPath: boolean,
): { patch: ModulePatch; obstacle: string | undefined } {
  const functions = functionsByName(outline);
  const bodies = new Map(SIGNAL_LOOPS.flatMap((name) => functions.get(name) ?? []).map((index) => [index, EMPTY_BODY]));
  const unwinding = wantsFastPath ? unwindingPatch(outline) : 'the fast path is turned off';
  if (typeof unwinding === 'string') return { patch: { bodies, exports: [] }, obstacle: unwinding };
  return { patch: { ...unwinding, bodies: new Map([...bodies, ...unwinding.bodies]) }, obstacle: undefined };
}

/**
 * Patches the wrapper of each call that may wait, so that the guest can be suspended there. After the call, the wrapper
 * checks `PAUSE`. If that is set, it stores its own index in the scratch global and unwinds. Returns the reason if the
 * module cannot be patched.
 */
function unwindingPatch(outline: ModuleDeclarations): ModulePatch | string {
  const { imports, goVersion, globalCount } = outline;
  const minor = Number(goVersion?.split('.')[1]);
  if (!(minor >= KNOWN.oldest && minor <= KNOWN.newest))
    return `the fast path knows go1.${KNOWN.oldest} to go1.${KNOWN.newest}, not ${minor ? goVersion : 'this version'}`;
  const strange = 'its code differs from the usual output of the Go compiler';
  const ownBodies = bodiesOf(outline);
  const bodyOf = (index = -1) => ownBodies[index - imports.length];
  // Find `wasm_pc_f_loop` as the last call in `_start`, because the module's names may have been stripped.
  const loop = callsIn(bodyOf(outline.exports.get('_start')?.index)).at(-1)?.callee;
  if (globalCount !== PAUSE_GLOBAL_INDEX + 1 || loop === undefined || !beginsWithPause(bodyOf(loop))) return strange;

  const { scratch } = meterGlobals(outline);
  const mayWait = imports.map(({ name }) => BLOCKING_CALLS.includes(name as CallName));
  const bodies = new Map<number, Uint8Array>();
  for (const [position, body] of ownBodies.entries()) {
    const index = imports.length + position;
    const calls = callsIn(body);
    const afterWaiting = calls.find(({ callee }) => mayWait[callee])?.end;
    if (afterWaiting === undefined) continue;
    if (calls.length > 1 || body.length > LONGEST_WRAPPER) return strange;
    const unwind = [
      ...globalGet(PAUSE_GLOBAL_INDEX),
      ...ifNonZero(...i32Const(index), ...globalSet(scratch), ...i32Const(1), OP.return),
    ];
    bodies.set(index, Uint8Array.of(...body.subarray(0, afterWaiting), ...unwind, ...body.subarray(afterWaiting)));
  }
  const exports: Export[] = [
    { name: GO_EXPORT_NAMES.loop, kind: EXTERNAL_KIND.function, index: loop },
    ...[...bodies.keys()].map((index) => ({
      name: GO_EXPORT_NAMES.wrapper(index),
      kind: EXTERNAL_KIND.function,
      index,
    })),
    ...Array.from({ length: globalCount }, (_, index) => ({
      name: GO_EXPORT_NAMES.global(index),
      kind: EXTERNAL_KIND.global,
      index,
    })),
  ];
  return { bodies, exports };
}

function beginsWithPause(body: Uint8Array = EMPTY_BODY): boolean {
  const reader = new Reader(body);
  skipLocals(reader);
  return reader.byte() === OP.globalGet && reader.number() === PAUSE_GLOBAL_INDEX;
}

function callsIn(body: Uint8Array = EMPTY_BODY): { callee: number; end: number }[] {
  const reader = new Reader(body);
  const calls = [];
  for (skipLocals(reader); !reader.isDone; ) {
    const start = reader.at;
    if (skipInstruction(reader) !== OP.call) continue;
    reader.at = start + 1;
    calls.push({ callee: reader.number(), end: reader.at });
  }
  return calls;
}
