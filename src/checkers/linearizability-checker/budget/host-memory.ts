/** Information about this thread's heap. The host supplies it, because this folder uses no platform API. */
export interface HostMemory {
  /** Size of the heap. */
  readonly limitBytes: number;
  /** Whether the heap is so full of live objects that a check must stop. */
  isFull(): boolean;
}

/** Share of the heap that searches may reserve. The rest holds the history, and tables while they grow. */
const SEARCH_SHARE = 0.5;

let host: HostMemory = { limitBytes: Number.POSITIVE_INFINITY, isFull: () => false };

/** Makes all checks on this thread end with `unknown` before the heap is exhausted. Returns the previous setting. */
export function useHostMemory(memory: HostMemory): HostMemory {
  const before = host;
  host = memory;
  return before;
}

export function hostMemory(): HostMemory {
  return host;
}

/** The memory limit for a search if the caller sets none. */
export function defaultSearchBytes(): number {
  return SEARCH_SHARE * host.limitBytes;
}
