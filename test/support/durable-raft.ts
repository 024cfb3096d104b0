import { fileURLToPath } from 'node:url';

/** A Raft in JavaScript that keeps its state in files, and the values of its argument `--bug`. */
export const DURABLE_RAFT = fileURLToPath(new URL('../guests/javascript/durable-raft.cjs', import.meta.url));
export const DURABLE_RAFT_BUGS = ['no-fsync', 'no-folder-sync', 'two-writes'] as const;
