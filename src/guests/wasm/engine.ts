/** The part of the WebAssembly API that we use. TypeScript declares it only together with the browser's. */
interface Engine {
  compile(bytes: Uint8Array): Promise<CompiledModule>;
  readonly Instance: new (module: CompiledModule, imports: object) => { readonly exports: Exports };
  readonly RuntimeError: new () => Error;
}

export interface CompiledModule {
  readonly [Symbol.toStringTag]: 'WebAssembly.Module';
}

export interface Exports extends Readonly<Record<string, unknown>> {
  readonly memory: { readonly buffer: ArrayBuffer };
  _start(): void;
}

export interface Global<Value = number> {
  value: Value;
}

export const webAssembly = (globalThis as unknown as { WebAssembly: Engine }).WebAssembly;

export const PAGE_BYTES = 65_536;

/** The globals that `module/meter.ts` adds to a module, by their exported names. */
export const METER_GLOBALS = {
  /** How much the guest may still compute in this turn. It traps when this falls below 0. */
  fuel: 'assay.fuel',
  /** The size of its memory as the guest sees it. A reused instance may have more. */
  pages: 'assay.pages',
  /** 1 if it trapped because it asked for too much memory. */
  outgrew: 'assay.outgrew',
  scratch: 'assay.scratch',
} as const;

/** How a guest's code ended, unless it called `proc_exit`. */
export type WasmExit =
  | { readonly kind: 'returned' }
  | {
      readonly kind: 'spun' | 'outgrew' | 'overflowed' | 'trapped';
      readonly message: string;
      readonly stack: readonly string[];
    };

/** How many frames an error keeps while a guest runs. */
export const MAX_STACK_FRAMES = 40;

/** Converts a thrown value to a `WasmExit`. Undefined if the guest's code did not cause it. */
export function endingOf(thrown: unknown, exports: Exports | undefined): WasmExit | undefined {
  if (!(thrown instanceof Error)) return { kind: 'trapped', message: 'an exception was not caught', stack: [] };
  const { message } = thrown;
  const stack = wasmFramesOf(thrown);
  if (thrown instanceof RangeError && message.includes('call stack')) return { kind: 'overflowed', message, stack };
  if (!(thrown instanceof webAssembly.RuntimeError)) return undefined;
  const read = (name: string) => (exports?.[name] as Global | undefined)?.value ?? 0;
  return {
    kind: read(METER_GLOBALS.outgrew) ? 'outgrew' : read(METER_GLOBALS.fuel) < 0 ? 'spun' : 'trapped',
    message,
    stack,
  };
}

/** The names of the guest's functions on the stack, innermost first. */
export function wasmFramesOf({ stack }: { readonly stack?: string | undefined }): string[] {
  const frames = String(stack).matchAll(/^ +at (?:(.+) \()?wasm:.*wasm-function\[(\d+)\]/gm);
  return [...frames].map(([, name, index]) => name ?? `function ${index}`);
}
