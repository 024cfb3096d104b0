import type { NodeId } from '../../core/kernel/ids.js';
import type { Digest, StateChunk } from './messages.js';

/** Asks one replica for the state of checkpoint `sequence` or a later one, from character `offset` on. */
export interface Fetch {
  readonly from: NodeId;
  readonly sequence: number;
  readonly offset: number;
}

/** Number of polls without a new chunk after which the next replica is asked. */
const MAX_POLLS_WITHOUT_CHUNK = 4;
/** Number of polls in which one replica must send the whole state. Doubles if no replica was fast enough. */
const POLLS_PER_PEER = 16;
const MAX_DOUBLINGS = 6;

/** Size limit of a fetched state, in characters. Without it, a traitor could send chunks forever. */
const LARGEST_STATE = 1 << 26;

/**
 * Fetches the state of a stable checkpoint, in chunks. All chunks come from one replica: if they came from several, one
 * traitor could spoil the state that the others send. If the replica stops sending, lies or is too slow, the next one
 * is asked. A replica always sends its latest stable state, so the transfer must end before the next checkpoint.
 */
export class StateTransfer {
  /** Index of the peer that is asked. */
  private peerIndex = -1;
  /** The chunks that have arrived. */
  private partial: { readonly sequence: number; readonly digest: Digest; data: string } | undefined;
  /** Number of polls since the last chunk arrived. */
  private polls = 0;
  /** Number of polls since the current peer was first asked. */
  private pollsOfPeer = 0;
  /** How often a peer was too slow. */
  private timeouts = 0;

  constructor(private readonly peers: readonly NodeId[]) {}

  /**
   * Returns the fetch request to send now, or undefined while chunks keep arriving. Call it periodically while the
   * replica needs a state later than `executed`.
   */
  poll(executed: number): Fetch | undefined {
    this.polls++;
    this.pollsOfPeer++;
    const tooLong =
      this.pollsOfPeer >= POLLS_PER_PEER * 2 ** Math.min(Math.floor(this.timeouts / this.peers.length), MAX_DOUBLINGS);
    if (this.partial !== undefined && this.polls < MAX_POLLS_WITHOUT_CHUNK && !tooLong) {
      return this.polls === 1 ? undefined : this.nextChunk();
    }
    if (tooLong) this.timeouts++;
    this.partial = undefined;
    this.polls = 0;
    this.pollsOfPeer = 0;
    this.peerIndex = (this.peerIndex + 1) % this.peers.length;
    return { from: this.peer, sequence: executed + 1, offset: 0 };
  }

  /** Adds a chunk. Returns false, and ignores the chunk, unless it is the next one expected from the current peer. */
  addChunk(from: NodeId, { sequence, digest, offset, data, done }: StateChunk): boolean {
    if (from !== this.peer) return false;
    if (offset === 0 && (this.partial?.sequence !== sequence || this.partial.digest !== digest)) {
      this.partial = { sequence, digest, data: '' };
    }
    const { partial } = this;
    if (partial?.sequence !== sequence || partial.digest !== digest || partial.data.length !== offset) return false;
    if ((data.length === 0 && !done) || offset + data.length > LARGEST_STATE) return false;
    partial.data += data;
    this.polls = 0;
    return true;
  }

  /** The request for the next chunk. */
  nextChunk(): Fetch | undefined {
    return this.partial && { from: this.peer, sequence: this.partial.sequence, offset: this.partial.data.length };
  }

  /** Returns the chunks that have arrived, joined, and forgets them. */
  takeData(): string {
    const data = this.partial?.data ?? '';
    this.partial = undefined;
    return data;
  }

  private get peer(): NodeId {
    return this.peers[this.peerIndex] as NodeId;
  }
}
