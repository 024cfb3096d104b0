import { startWorker } from '../../../../core/modules/start-worker.js';

export const WAIT_STATE = { waiting: 0, over: 1, late: 2 } as const;

/** What the thread of a deadline is started with. */
export interface DeadlineWorkerData {
  /** One of {@link WAIT_STATE}, in shared memory. */
  readonly state: Int32Array;
  readonly patienceMs: number;
}

/** Calls `wait`, which waits for a client of the inspector on any thread. Returns whether one came in time. */
export function waitAtMost(patienceMs: number, wait: () => void): boolean {
  const state = new Int32Array(new SharedArrayBuffer(4));
  const workerData: DeadlineWorkerData = { state, patienceMs };
  const worker = startWorker(new URL('./worker.js', import.meta.url), { workerData }, 'require');
  try {
    wait();
    return Atomics.compareExchange(state, 0, WAIT_STATE.waiting, WAIT_STATE.over) === WAIT_STATE.waiting;
  } finally {
    void worker.terminate();
  }
}
