/**
 * A value in a register, a list or a set. Values are compared with `===`, so `NaN` is not supported: it equals nothing.
 */
export type Scalar = null | boolean | number | string;

export type ListInput =
  | { readonly f: 'append'; readonly key?: string; readonly value: Scalar }
  | { readonly f: 'read'; readonly key?: string };

/** A read returns the whole list. The output of an append is ignored. */
export type ListOutput = readonly Scalar[];

export type CounterInput =
  /** An increment adds 1, a decrement −1. */
  { readonly f: 'add'; readonly key?: string; readonly value: number } | { readonly f: 'read'; readonly key?: string };

/** A read returns the sum. An add returns the sum after it, or null if the counter does not report it. */
export type CounterOutput = number | null;

export type FencedLockInput =
  | { readonly f: 'acquire'; readonly owner: Scalar; readonly key?: string }
  /** A release with a token is refused unless it is the token of the current holder. */
  | { readonly f: 'release'; readonly owner: Scalar; readonly token?: number; readonly key?: string };

/**
 * An acquire returns its fencing token, which is an integer. `true` means that it succeeded but the token was not
 * recorded; null and `false` mean that it was refused. A release returns `false` if it was refused, and anything else
 * if it succeeded.
 */
export type FencedLockOutput = number | boolean | null;

/**
 * The operations of a queue. Avoid enqueuing `null`: as a dequeue's result it means "empty", so only a dequeue that
 * never returned could remove it.
 */
export type QueueInput =
  | { readonly f: 'enqueue'; readonly key?: string; readonly value: Scalar }
  | { readonly f: 'dequeue'; readonly key?: string };

/**
 * A dequeue returns the value that it removed, or `null` if the queue was empty. The output of an enqueue is ignored.
 */
export type QueueOutput = Scalar;

export type KeyValueInput =
  | { readonly f: 'get'; readonly key: string }
  | { readonly f: 'put'; readonly key: string; readonly value: Scalar }
  /** Concatenation. A missing key counts as the empty string, any other value as its text. */
  | { readonly f: 'append'; readonly key: string; readonly value: string }
  /** Compare-and-set. With the output `false` it is an observation: the key did not hold `expected`. */
  | { readonly f: 'cas'; readonly key: string; readonly expected: Scalar; readonly value: Scalar }
  | { readonly f: 'delete'; readonly key: string };

/**
 * A get returns the value, or `null` if the key is missing. A compare-and-set returns whether it took place. A delete
 * returns whether the key existed, or `null` if the store does not report it. The outputs of a put and an append are
 * ignored.
 */
export type KeyValueOutput = Scalar;

export interface MutexInput {
  readonly f: 'acquire' | 'release';
  readonly key?: string;
}

/** `false` means refused: the mutex was held (acquire) or was free (release). Anything else means success. */
export type MutexOutput = boolean | null;

export interface LockInput {
  readonly f: 'acquire' | 'release';
  readonly owner: Scalar;
  readonly key?: string;
}

/**
 * `false` means refused. For an acquire: another owner held the lock, or this owner had reached the limit. For a
 * release: the owner did not hold the lock. Anything else means success.
 */
export type LockOutput = boolean | null;

export type SetInput =
  | { readonly f: 'add' | 'remove' | 'contains'; readonly key?: string; readonly value: Scalar }
  | { readonly f: 'read'; readonly key?: string };

/**
 * `add` and `remove` return whether they changed the set, or null if the set does not report it. `contains` returns
 * whether the value is in the set. `read` returns all values, in any order.
 */
export type SetOutput = boolean | null | readonly Scalar[];

/**
 * The operations of a stack. Avoid pushing `null`: as a pop's result it means "empty", so only a pop that never
 * returned could remove it.
 */
export type StackInput =
  | { readonly f: 'push'; readonly key?: string; readonly value: Scalar }
  | { readonly f: 'pop'; readonly key?: string };

/** A pop returns the value that it removed, or `null` if the stack was empty. The output of a push is ignored. */
export type StackOutput = Scalar;
