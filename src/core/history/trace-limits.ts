import { AssayError } from '../kernel/errors.js';

/** The limits of traces that are read from files. `assay docs traces` states them. */
export const TRACE_LIMITS = {
  /** Nodes of a partial trace, including those that it only mentions. */
  nodes: 1000,
  /** Nodes of a complete trace. Lower, because its checkers store the messages between each pair of nodes. */
  nodesIfComplete: 99,
  /** Raft groups. Each has checkers of its own. */
  groups: 1000,
  /** Characters of a trace that comes from a pipe. It is read twice, so it is kept in memory. */
  piped: 256 * 1024 * 1024,
} as const;

/** @param what "a.ndjson mentions more than 99 nodes" */
export function traceLimitError(what: string, wayOut: string): AssayError {
  return new AssayError('bad-file', what, `${wayOut} \`assay docs traces\` lists the limits.`);
}
