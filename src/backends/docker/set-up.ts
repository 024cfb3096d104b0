import { setTimeout as wait } from 'node:timers/promises';
import type { System } from '../../core/contracts/system.js';
import type { SetUpContext } from '../../core/contracts/system-groups.js';
import { AssayError, messageOf } from '../../core/kernel/errors.js';
import type { NodeId } from '../../core/kernel/ids.js';
import type { AfterStartCaller } from '../after-starts.js';

const TIMEOUT_MS = 60_000;

interface SetUpParts extends SetUpContext<unknown> {
  readonly system: System;
  readonly signal: AbortSignal;
  /** The run's start timeout. If it is longer than {@link TIMEOUT_MS}, the set-up gets that long. */
  readonly startTimeoutMs?: number | undefined;
  readonly afterStarts: AfterStartCaller;
  /** Rejects if the cluster is lost in the meantime. */
  readonly lost: Promise<never>;
  /** The end of a node's log, to append to an error. */
  readonly lastLines: (node: NodeId) => Promise<string>;
}

/**
 * Runs the system's `setUp` on its cluster, and then the first `afterStart` of each node.
 *
 * @throws AssayError `not-ready` if the system's code throws or takes too long
 */
export async function setUpCluster(parts: SetUpParts): Promise<void> {
  const { system, signal, lost, lastLines, nodes, requests, address, execute } = parts;
  // The node that the set-up used last. Its log explains most failures.
  let [last] = nodes;
  const context: SetUpContext<never> = {
    options: parts.options as never,
    nodes,
    address,
    clock: parts.clock,
    requests: {
      connect: requests.connect,
      request(node, request) {
        last = node;
        return requests.request(node, request);
      },
    },
    execute(node, command) {
      last = node;
      return execute(node, command);
    },
  };
  const over = new AbortController();
  const limitMs = Math.max(TIMEOUT_MS, parts.startTimeoutMs ?? 0);
  const late = wait(limitMs, undefined, { signal: AbortSignal.any([signal, over.signal]) }).then(() => {
    throw new Error(`it did not end within ${limitMs / 1000} s`);
  });
  // The limit may pass during `afterStart`, which has its own.
  late.catch(() => undefined);
  let hook = 'setUp';
  try {
    await Promise.race([system.setUp?.(context), late, lost]);
    hook = 'afterStart';
    await Promise.race([parts.afterStarts.begin(context, limitMs), lost]);
  } catch (error) {
    signal.throwIfAborted();
    if (error instanceof AssayError && error.code !== 'plugin') throw error;
    const log = last === undefined ? '' : await lastLines(last);
    throw new AssayError(
      'not-ready',
      `The set-up of ${system.name} failed: ${messageOf(error)}${log}`,
      `Correct \`${hook}\` in the system's adapter.`,
      { cause: error },
    );
  } finally {
    over.abort();
  }
}
