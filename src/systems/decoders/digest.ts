/** The `digest` of an entry's command. It takes all bytes, four at a time, with the rounds of MurmurHash3. */
export function digestOf(command: Uint8Array): number {
  let hash = 0x811c9dc5 ^ command.length;
  for (let at = 0; at < command.length; at += 4) {
    const low = (command[at] ?? 0) | ((command[at + 1] ?? 0) << 8);
    const word = Math.imul(low | ((command[at + 2] ?? 0) << 16) | ((command[at + 3] ?? 0) << 24), 0xcc9e2d51);
    hash ^= Math.imul((word << 15) | (word >>> 17), 0x1b873593);
    hash = (Math.imul((hash << 13) | (hash >>> 19), 5) + 0xe6546b64) | 0;
  }
  return hash >>> 0;
}
