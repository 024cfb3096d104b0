/** Interns short strings, because the same few occur very often. */
export class StringTable {
  private readonly known: (string | undefined)[] = new Array(1024).fill(undefined);

  /**
   * Returns the ASCII text from `start` up to `end`, from the cache if possible. The caller computes `hash`, which must
   * be equal for equal texts.
   */
  text(bytes: Uint8Array, start: number, end: number, hash: number): string {
    const slot = (hash ^ (hash >>> 10)) & 1023;
    const known = this.known[slot];
    if (known !== undefined && known.length === end - start) {
      let same = true;
      for (let index = start; index < end && same; index++) same = known.charCodeAt(index - start) === bytes[index];
      if (same) return known;
    }
    let text = '';
    for (let index = start; index < end; index += 4096) {
      text += String.fromCharCode(...bytes.subarray(index, Math.min(end, index + 4096)));
    }
    if (text.length <= 64) this.known[slot] = text;
    return text;
  }
}
