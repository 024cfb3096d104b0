/** How many of the latest sequence numbers are remembered. Far fewer are ever in progress at once. */
const REMEMBERED = 4096;
/** Largest number of sequence numbers to report. */
const MAX_DISPUTED = 20;

/** Finds sequence numbers with two different batches, in a stream of any length. */
export class FirstDigests {
  /** The sequence numbers with two different batches, in the order in which they were found. */
  readonly disputed: number[] = [];
  private readonly first = new Map<number, string>();

  add(sequence: number, digest: string): void {
    const known = this.first.get(sequence);
    if (known === undefined) this.remember(sequence, digest);
    else if (known !== digest && !this.disputed.includes(sequence) && this.disputed.length < MAX_DISPUTED) {
      this.disputed.push(sequence);
    }
  }

  private remember(sequence: number, digest: string): void {
    this.first.set(sequence, digest);
    if (this.first.size <= REMEMBERED) return;
    for (const oldest of this.first.keys()) {
      this.first.delete(oldest);
      return;
    }
  }
}
