import { NO_INDEX, TraceReader } from '../trace-reader.js';
import { asMessageView, type RaftMessageView } from './message.js';

/** Extracts from an event the fields that all Raft checkers need. */
export class RaftReader extends TraceReader {
  /** Term of the message; {@link NO_INDEX} if it has none. */
  term = NO_INDEX;
  message: RaftMessageView = asMessageView(undefined);

  protected override readMessage(content: unknown): void {
    const message = asMessageView(content);
    const { type, term } = message;
    this.message = message;
    this.type = typeof type === 'string' ? type : '';
    this.term = typeof term === 'number' ? term : NO_INDEX;
  }
}
