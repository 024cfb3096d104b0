import type { ServerImage } from '../core/contracts/system.js';
import { AssayError } from '../core/kernel/errors.js';

/** The images that a command needs. */
export interface WantedImages {
  readonly system: string;
  readonly images: readonly ServerImage[];
}

/**
 * Thrown if this machine cannot run the supervisor of Linux programs but a container on it might. The CLI then retries
 * in a container.
 */
export class NeedsContainerError extends AssayError {
  wanted: WantedImages | undefined;

  constructor(message: string, wayOut: string) {
    super('unsupported', message, wayOut);
  }
}
