/** A function as the source has it. */
export interface Declared {
  readonly name: string;
  readonly file?: string | undefined;
  readonly line?: number | undefined;
}

/** One piece of machine code with an entry. */
export interface Body extends Declared {
  readonly address: number;
  /** 0 if it is not known. */
  readonly size: number;
  /** The calls that the compiler has replaced by code. Undefined if the file does not tell. */
  readonly inlined?: readonly Inlined[] | undefined;
}

export interface Inlined extends Declared {
  /** Where each stretch of its instructions begins, the entry first. Empty if the compiler has left none. */
  readonly addresses: readonly number[];
  /** The bytes of its instructions. */
  readonly size: number;
}
