// Values of `f` and `error` that checkers give a meaning.

/**
 * The `error` of a compare-and-set that found another value. Like a read, such a failure is an observation of the
 * register.
 */
export const CAS_MISMATCH = 'cas-mismatch';

/** The `error` of a read whose answer carries no information. */
export const NIL_READ_ERROR = 'nil-read';

/** The `error` of an operation that failed without a reason. */
export const UNEXPLAINED_ERROR = 'failed';

/** The `f` of a final read, which comes after all updates have had time to propagate. */
export const FINAL_READ = 'final-read';
