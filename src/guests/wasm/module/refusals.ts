import { AssayError } from '../../../core/kernel/errors.js';
import type { Limits } from '../../limits.js';
import { CALL_SIGNATURES, type CallName, WASI_MODULE_NAME } from '../calls/abi.js';
import { PAGE_BYTES } from '../engine.js';
import { EXTERNAL_KIND, HEADER } from './binary.js';
import type { ModuleDeclarations } from './outline.js';

export const HOW_TO_COMPILE =
  'Compile it for WASI preview 1: GOOS=wasip1 GOARCH=wasm go build, cargo build --target wasm32-wasip1, or clang --target=wasm32-wasi.';
const NO_THREADS = 'Compile it without threads: for wasm32-wasip1, not wasm32-wasip1-threads, and without -pthread.';
const MEMORY_FLAG = { shared: 2, wide: 4 } as const;

/** @throws AssayError unless the bytes begin like a module of WebAssembly */
export function checkHeader(bytes: Uint8Array, file: string): void {
  const matches = (length: number) => HEADER.slice(0, length).every((byte, index) => bytes[index] === byte);
  if (matches(HEADER.length)) return;
  if (matches(4) && bytes[6] === 1)
    throw new AssayError('unsupported', `${file} is a component (WASI preview 2 or later).`, HOW_TO_COMPILE);
  const start = Buffer.from(bytes.subarray(0, 8)).toString('latin1');
  let what = 'is not a WebAssembly module';
  if (bytes.length === 0) what = 'is empty';
  else if (start === '!<arch>\n') what = "is an archive, which Go builds from a package other than 'main'";
  else if (/^(.ELF|MZ|\xcf\xfa\xed\xfe)/s.test(start)) what = 'is a native program, not WebAssembly';
  throw new AssayError('bad-file', `${file} ${what}.`, HOW_TO_COMPILE);
}

/** @throws AssayError unless the module is a command that needs nothing but WASI preview 1 */
export function requireWasiCommand(
  { imports, exports, memories }: ModuleDeclarations,
  file: string,
  limits: Limits,
): void {
  const refuse = (what: string, wayOut = HOW_TO_COMPILE): never => {
    throw new AssayError('unsupported', `${file} ${what}.`, wayOut);
  };
  const from = (pattern: RegExp) => imports.some(({ module }) => pattern.test(module));
  if (from(/^go(js)?$/)) refuse('was built with GOOS=js', 'Build it with GOOS=wasip1 GOARCH=wasm.');
  if (from(/wbindgen|_bg\.js$/)) refuse('was built for JavaScript with wasm-bindgen');
  if (from(/^wasi_unstable$/)) refuse('was built for WASI preview 0');
  if (imports.some(({ name }) => /^thread.spawn$/.test(name))) refuse('uses threads', NO_THREADS);
  if (imports.some(({ kind }) => kind === EXTERNAL_KIND.memory))
    refuse('imports its memory, as a module with threads does', `${NO_THREADS} Link it without --import-memory.`);
  const unknown = imports
    .filter(
      ({ module, name, kind }) =>
        module !== WASI_MODULE_NAME || !Object.hasOwn(CALL_SIGNATURES, name) || kind !== EXTERNAL_KIND.function,
    )
    .map(({ module, name }) => `${module}.${name}`);
  if (unknown.length > 0) {
    const more = unknown.length > 5 ? ` and ${unknown.length - 5} more` : '';
    refuse(
      `imports ${unknown.slice(0, 5).join(', ')}${more}, which WASI preview 1 does not have`,
      `Link those functions into the module, or remove the calls to them. ${HOW_TO_COMPILE}`,
    );
  }
  for (const { name, signature } of imports)
    if (
      signature !== undefined &&
      signature !== `${CALL_SIGNATURES[name as CallName]}:${name === 'proc_exit' ? '' : 'i'}`
    )
      refuse(`imports ${name} with parameters or results that differ from WASI preview 1`);
  if (exports.get('_start')?.kind !== EXTERNAL_KIND.function)
    refuse('exports no _start, so it is a library, not a program', `Give it a main function. ${HOW_TO_COMPILE}`);
  const [memory] = memories;
  if (memory === undefined || exports.get('memory')?.kind !== EXTERNAL_KIND.memory) refuse('exports no memory');
  else if (memories.length > 1) refuse('has several memories');
  else if (memory.flags & MEMORY_FLAG.shared) refuse('has shared memory for threads', NO_THREADS);
  else if (memory.flags & MEMORY_FLAG.wide) refuse('has 64-bit memory');
  else if (memory.pages * PAGE_BYTES > limits.memoryMiB * 2 ** 20)
    refuse(
      `needs more initial memory than the ${limits.memoryMiB} MiB that a program may have in the simulator`,
      'Make its static data smaller.',
    );
}
