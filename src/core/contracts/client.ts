import type { Operation, Outcome } from '../history/events.js';
import type { NodeId } from '../kernel/ids.js';

/** One client session. The runner invokes one operation at a time. */
export interface Client {
  /**
   * Performs the operation. Return `fail` only if it certainly had no effect, and `info` if nobody can tell, for example
   * after a timeout. Do not reject because of a network error or a timeout: return the outcome.
   */
  invoke(operation: Operation): Promise<Answer>;
  /** Releases connections. Called once, after the client's last operation. */
  close?(): void | Promise<void>;
}

/** An outcome, with the node that answered if the client knows it. */
export type Answer = Outcome & { readonly node?: NodeId };
