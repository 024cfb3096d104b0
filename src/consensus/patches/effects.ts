import type { Protocol } from '../../core/contracts/protocol.js';

/** The injected bug of one node process. */
interface Bug {
  readonly patch: string;
  /** How often it took effect. */
  effects: number;
}

/**
 * The bug is stored as a property of the protocol, so that it is still found when the simulator wraps the protocol in a
 * proxy.
 */
const BUG = Symbol('bug');
type Marked = { [BUG]?: Bug };

const INPUTS = ['start', 'step', 'transferLeadership', 'changeMembership'] as const;

/** The bug of the process whose code runs now. In the simulator, all nodes share the patched modules. */
let running: Bug | undefined;

/**
 * Counts one effect of the bug: the node does something that the correct protocol would not do in the same state.
 * Patches call this function without importing it. It always returns true, so that it can be used in a condition.
 *
 * @param protocol the node's protocol; needed only in a patch of the host, once the protocol has started
 */
export function tookEffect(protocol?: object): true {
  const bug = (protocol as Marked | undefined)?.[BUG] ?? running;
  if (bug !== undefined) bug.effects++;
  return true;
}

/** Marks a new protocol whose code has this patch. Its status then has `bugEffects`, and its host gets the patch too. */
export function markAsPatched<Message>(protocol: Protocol<Message>, patch: string | undefined): Protocol<Message> {
  if (patch === undefined) return protocol;
  const bug: Bug = { patch, effects: 0 };
  // Make this the running bug already: the host reads this node's disk next, and a patched host may call `tookEffect`
  // while it does.
  running = bug;
  for (const name of INPUTS) {
    const handle = protocol[name];
    if (handle === undefined) continue;
    const counting = (...input: unknown[]): unknown => {
      running = bug;
      try {
        return Reflect.apply(handle, protocol, input);
      } finally {
        running = undefined;
      }
    };
    Object.assign(protocol, { [name]: counting });
  }
  const status = protocol.status.bind(protocol);
  return Object.assign(protocol, { [BUG]: bug, status: () => ({ ...status(), bugEffects: bug.effects }) });
}

/** The patch with which {@link markAsPatched} marked the protocol. */
export function patchOfProtocol(protocol: object): string | undefined {
  return (protocol as Marked)[BUG]?.patch;
}
