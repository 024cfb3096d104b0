import { writeSync } from 'node:fs';
import type { NodeId } from '../../core/kernel/ids.js';

/**
 * Level of a log line. The node stops serving after `fatal` (a write failed, or the write-ahead log is damaged) and
 * after `panic` (the node has a bug).
 */
export type LogLevel = 'info' | 'warn' | 'error' | 'fatal' | 'panic';

/** Writes one line of NDJSON. Programs must not parse the messages: their words may change. */
export type Logger = (level: LogLevel, message: string, details?: Readonly<Record<string, unknown>>) => void;

/** A log on standard error, with lines like `{"time":"…","level":"warn","node":"n1","message":"…", …details}`. */
export function stderrLog(node: NodeId | undefined): Logger {
  return (level, message, details) => {
    const line = JSON.stringify({ time: new Date().toISOString(), level, node, message, ...details });
    try {
      // Synchronous, so that the reason for an exit is written before the exit.
      writeSync(2, `${line}\n`);
    } catch {
      // Drop the line and keep serving: the reader of the log has disconnected or is slow (EPIPE, EAGAIN).
    }
  };
}
