import { createRequire } from 'node:module';
import { compileFunction } from 'node:vm';

/** What the thread that runs a node's code does for Node's inspector. `wait` returns when a client is ready. */
export type InspectorCommand =
  | { readonly kind: 'open'; readonly port: number }
  | { readonly kind: 'wait' | 'pause' | 'close' };

/** The global list to which an inspected guest adds a {@link ScopeEvaluator} for each of its files. */
export const SCOPES_GLOBAL = '$assayScopes';

/** A function that sees the variables of a file. It calls `next`, or else pauses. */
export type ScopeEvaluator = (next?: () => void) => void;

/**
 * Carries out an order on this thread.
 *
 * @returns the inspector's address, while it listens
 */
export function runInspectorCommand(order: InspectorCommand, pause: () => void): string | undefined {
  // Loaded lazily, because Node may have been built without the inspector.
  const inspector: typeof import('node:inspector') = createRequire(import.meta.url)('node:inspector');
  if (order.kind === 'open' && inspector.url() === undefined) inspector.open(order.port, '127.0.0.1');
  if (order.kind === 'wait') inspector.waitForDebugger();
  if (order.kind === 'pause') pause();
  if (order.kind === 'close') inspector.close();
  return inspector.url();
}

/** Pauses in a script of its own, because clients skip the statement `debugger` in `node_modules`. */
export function pauseInDebugger(variables: Readonly<Record<string, unknown>>): void {
  const text = '// The cluster stands still. Look around, set breakpoints, and resume.\ndebugger;\n';
  compileFunction(text, Object.keys(variables), { filename: 'assay:moment' })(...Object.values(variables));
}
