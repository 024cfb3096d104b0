import type { InstallSnapshot } from './messages.js';
import type { Snapshot } from './records.js';

/** Puts a snapshot together from the chunks that a leader sends (Figure 13). */
export class IncomingSnapshot {
  private first: InstallSnapshot | undefined;
  private data = '';

  /** @returns the offset of the chunk that is needed next, and the snapshot if it is complete */
  add(chunk: InstallSnapshot): { readonly nextOffset: number; readonly snapshot?: Snapshot } {
    const { lastIncludedIndex: index, lastIncludedTerm: term, configuration } = chunk;
    const { first } = this;
    if (first?.lastIncludedIndex !== index || first.lastIncludedTerm !== term || first.term !== chunk.term) {
      this.first = chunk;
      this.data = '';
    }
    // Ignore a duplicate chunk, or one that comes after a gap, and ask for the expected offset.
    if (chunk.offset !== this.data.length) return { nextOffset: this.data.length };
    this.data += chunk.data;
    const { data } = this;
    if (!chunk.done) return { nextOffset: data.length };
    this.first = undefined;
    this.data = '';
    return { nextOffset: data.length, snapshot: { index, term, data, ...(configuration && { configuration }) } };
  }
}
