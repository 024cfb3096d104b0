/** Codes of the errors that a user of Assay can see. A code never changes its meaning. */
export type ErrorCode =
  | 'bad-argument'
  | 'bad-option'
  | 'bad-file'
  | 'unknown-name'
  | 'unsupported'
  | 'spun'
  | 'no-engine'
  | 'engine-lost'
  | 'image-build'
  | 'port-taken'
  | 'no-space'
  | 'not-found'
  | 'not-ready'
  | 'plugin'
  | 'harness';

/**
 * An error whose cause is outside the program, such as a wrong option or a missing file. The user sees its message and
 * what to do about it, but no stack trace. A defect of the program throws {@link BrokenInvariant} instead.
 */
export class AssayError extends Error {
  override readonly name = 'AssayError';

  constructor(
    /** Stable, for programs and tests. */
    readonly code: ErrorCode,
    /** What is wrong, naming the file, line or option. */
    message: string,
    /** What the user can do about it. */
    readonly wayOut?: string,
    options?: { cause?: unknown },
  ) {
    super(message, options);
  }
}

const WRONG_INPUT: readonly string[] = [
  'bad-argument',
  'bad-option',
  'bad-file',
  'unknown-name',
  'not-found',
] satisfies ErrorCode[];

/** Whether the user can correct the error on the command line or in a file, however late it is noticed. */
export function isWrongInput(error: { readonly code: string } | undefined): boolean {
  return error !== undefined && WRONG_INPUT.includes(error.code);
}

/** A defect in Assay itself. The message has the values that contradict each other. */
export class BrokenInvariant extends Error {
  override readonly name = 'BrokenInvariant';
}

/** Throws {@link BrokenInvariant} unless `condition` holds. `message` is called only then. */
export function invariant(condition: unknown, message: () => string): asserts condition {
  if (!condition) throw new BrokenInvariant(message());
}

/** For the default case of a switch over a union: the code compiles only if every other case is handled. */
export function unreachable(value: never): never {
  throw new BrokenInvariant(`unexpected case ${JSON.stringify(value)}`);
}

/** The message of a caught error, or the text of any other thrown value. */
export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
