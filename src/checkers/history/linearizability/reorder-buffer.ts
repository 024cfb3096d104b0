interface Timed {
  readonly call: number;
  /** Absent if the operation never returned. */
  readonly return?: number | undefined;
}

/**
 * A reordering buffer: reports calls and returns in time order, although each operation is added only once it has
 * ended. It keeps an operation only until everything called before it has ended.
 */
export class ReorderBuffer<Operation extends Timed> {
  /** Sorted by call. */
  private calls: Operation[] = [];
  /** Sorted by return, because operations are added in this order. */
  private returns: Operation[] = [];

  constructor(
    private readonly onCall: (operation: Operation) => void,
    private readonly onReturn: (operation: Operation) => void,
  ) {}

  add(operation: Operation): void {
    const { calls } = this;
    let at = calls.length;
    calls.push(operation);
    for (; at > 0 && (calls[at - 1] as Operation).call > operation.call; at--) calls[at] = calls[at - 1] as Operation;
    calls[at] = operation;
    if (operation.return !== undefined) this.returns.push(operation);
  }

  /**
   * Reports all events before `time`. Operations that are added later must not have been called before `time`. At equal
   * times, calls come before returns.
   */
  upTo(time: number): void {
    const { calls, returns } = this;
    let call = 0;
    let returned = 0;
    while (true) {
      const nextCall = calls[call];
      const nextReturn = returns[returned];
      const callAt = nextCall?.call ?? Number.POSITIVE_INFINITY;
      const returnAt = nextReturn?.return ?? Number.POSITIVE_INFINITY;
      if (Math.min(callAt, returnAt) >= time) break;
      if (callAt <= returnAt) {
        this.onCall(nextCall as Operation);
        call++;
      } else {
        this.onReturn(nextReturn as Operation);
        returned++;
      }
    }
    this.calls = calls.slice(call);
    this.returns = returns.slice(returned);
  }
}
