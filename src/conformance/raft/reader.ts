import { NONE, TraceReader } from '../trace-reader.js';
import { type RaftMessageView, viewMessage } from './message.js';

/** Extracts from an event the fields that all Raft checkers need. */
export class RaftReader extends TraceReader {
  /** Term of the message; {@link NONE} if it has none. */
  term = NONE;
  message: RaftMessageView = viewMessage(undefined);

  protected override readMessage(content: unknown): void {
    const message = viewMessage(content);
    const { type, term } = message;
    this.message = message;
    this.type = typeof type === 'string' ? type : '';
    this.term = typeof term === 'number' ? term : NONE;
  }
}
