import type { Operation } from '../model.js';

/** An operation in a stream. `tag` is the caller's identifier for it. */
export interface StreamedOperation<Input, Output, Tag> extends Operation<Input, Output> {
  readonly tag: Tag;
}

/** Identifies a running operation of a stream. */
export interface StreamHandle<Input, Output, Tag> extends StreamedOperation<Input, Output, Tag> {
  readonly outcome: 'running' | 'ok' | 'failed' | 'lost';
}
