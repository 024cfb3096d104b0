import { setTimeout as wait } from 'node:timers/promises';
import type { NodeStatus } from '../core/history/events.js';

/** Longest wait for a real node's status during the run. */
export const STATUS_TIMEOUT_MS = 3000;

/** Limits the wait for a status, because a client library may wait forever for a paused server. */
export async function statusWithin(limitMs: number, status: Promise<NodeStatus>): Promise<NodeStatus> {
  const limit = new AbortController();
  const silence = wait(limitMs, { up: false }, { signal: limit.signal }).catch(() => ({ up: false }));
  try {
    return await Promise.race([status, silence]);
  } finally {
    limit.abort();
  }
}
