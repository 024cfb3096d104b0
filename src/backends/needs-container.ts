import { AssayError } from '../core/kernel/errors.js';

/**
 * Thrown if this machine cannot run the supervisor of Linux programs but a container on it might. The CLI then retries
 * in a container.
 */
export class NeedsContainer extends AssayError {
  constructor(message: string, wayOut: string) {
    super('unsupported', message, wayOut);
  }
}
