import type { ParallelRaftMessage } from '../../consensus/parallel-raft/messages.js';
import { TraceReader } from '../trace-reader.js';

/** Extracts from an event the fields that the ParallelRaft checkers need. */
export class ParallelRaftReader extends TraceReader {
  /** Undefined if the message has no type. */
  message: ParallelRaftMessage | undefined;

  protected override readMessage(content: unknown): void {
    const isMessage = typeof content === 'object' && content !== null && 'type' in content;
    this.message = isMessage ? (content as ParallelRaftMessage) : undefined;
    this.type = this.message?.type ?? '';
  }
}
