import type { MessagePort, ResourceLimits } from 'node:worker_threads';

/** How to start a worker. */
export interface WorkerLaunch {
  /** The URL of its module, which calls `joinChannel` and hands the channel over once it is ready. */
  readonly program: string;
  /** Its `workerData`, in addition to the channel. */
  readonly data: object;
  /** The ports in `data`. */
  readonly transferList?: MessagePort[];
  readonly execArgv?: string[];
  readonly resourceLimits: ResourceLimits;
}

/**
 * A message to the supervisor thread. `shared` is the worker's channel or, for `sample`, a channel that receives the
 * worker's current stack.
 */
export type SupervisorCommand = { readonly id: number } & (
  | { readonly kind: 'start'; readonly shared: SharedArrayBuffer; readonly launch: WorkerLaunch }
  | { readonly kind: 'sample'; readonly shared: SharedArrayBuffer }
  | { readonly kind: 'end' }
);
