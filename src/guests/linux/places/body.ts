export type AddressRange = readonly [from: number, to: number];

/** A function as the source has it. */
export interface SourceFunction {
  readonly name: string;
  readonly file?: string | undefined;
  readonly line?: number | undefined;
}

/** The machine code of a function, inlined or not. */
export interface CompiledFunction extends SourceFunction {
  /** Present if it polls the future of an `async fn` or an `async` block of Rust. */
  readonly polls?: { readonly kind: 'fn' | 'block'; readonly ranges: readonly AddressRange[] } | undefined;
  /** Finds the addresses at which a call begins. Default: its first address. */
  readonly entries?: (() => readonly number[]) | undefined;
}

/** One piece of machine code with an entry. */
export interface FunctionBody extends CompiledFunction {
  readonly address: number;
  /** 0 if it is not known. */
  readonly size: number;
  /** The calls that the compiler has replaced by code. Undefined if the file does not tell. */
  readonly inlined?: readonly InlinedFunction[] | undefined;
}

export interface InlinedFunction extends CompiledFunction {
  /** Where each stretch of its instructions begins, the entry first. Empty if the compiler has left none. */
  readonly addresses: readonly number[];
  /** The bytes of its instructions. */
  readonly size: number;
}

export function isInside(ranges: readonly AddressRange[], address: number): boolean {
  return ranges.some(([from, to]) => from <= address && address < to);
}
