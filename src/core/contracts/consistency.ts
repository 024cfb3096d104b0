/**
 * What a system promises about the results that its clients see:
 *
 * - `linearizable`: each operation takes effect at one moment between its invocation and its completion
 * - `sequential`: reads may be stale, but each client sees the operations on an object in one order that all clients share
 * - `eventual`: reads may also go back in time, but once clients are quiet, all replicas return every update
 */
export type Consistency = 'linearizable' | 'sequential' | 'eventual';
