import { AssayError, messageOf } from '../../core/kernel/errors.js';
import { asError } from '../../core/kernel/thrown.js';
import type { Logger } from './log.js';

export const EXIT = { stopped: 0, crashed: 1, badConfiguration: 254, cannotStart: 255 } as const;

/** Logs why the node cannot continue, and ends the process. */
export function crash(log: Logger, error: unknown): never {
  if (error instanceof AssayError) {
    log('fatal', `crashed: ${messageOf(error)}`, { code: error.code, wayOut: error.wayOut });
  } else {
    const { message, stack } = asError(error);
    log('panic', `crashed: ${message}`, { stack: stack || undefined });
  }
  process.exit(EXIT.crashed);
}
