import { AssayError } from '../core/kernel/errors.js';

/** This machine cannot run the supervisor of Linux programs, but a container on it may. The command line then tries one. */
export class NeedsContainer extends AssayError {
  constructor(message: string, wayOut: string) {
    super('unsupported', message, wayOut);
  }
}
