import type { NodeId } from '../../core/kernel/ids.js';
import { NO_INDEX, TraceReader } from '../trace-reader.js';

/** Fields that most messages of PBFT have. */
interface CommonFields {
  readonly type?: unknown;
  readonly replica?: unknown;
  readonly view?: unknown;
  readonly sequence?: unknown;
  readonly digest?: unknown;
}

/**
 * Parses each message once. Parsing is a hot path, because each batch causes dozens of votes.
 */
export class PbftReader extends TraceReader {
  /** Index of the replica that the message names as its author. Another replica may have forwarded it. */
  author = NO_INDEX;
  /** {@link NO_INDEX} if the message has no view. */
  view = NO_INDEX;
  /** {@link NO_INDEX} if the message has no sequence number. */
  sequence = NO_INDEX;
  /** '' if the message has no digest. */
  digest = '';
  message: unknown;

  protected override readMessage(message: unknown, peer: NodeId): void {
    const { type, replica, view, sequence, digest }: CommonFields =
      typeof message === 'object' && message !== null ? message : NOTHING;
    this.message = message;
    this.type = typeof type === 'string' ? type : '';
    this.author = replica === peer ? this.peer : this.nodeIndexOf(replica);
    this.view = typeof view === 'number' ? view : NO_INDEX;
    this.sequence = typeof sequence === 'number' ? sequence : NO_INDEX;
    this.digest = typeof digest === 'string' ? digest : '';
  }
}

const NOTHING: CommonFields = {};
