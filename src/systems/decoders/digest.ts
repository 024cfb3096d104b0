/**
 * The `digest` of an entry's command. Equal commands have equal digests, and a change of any one byte gives another.
 * It takes four bytes at a time, with the rounds of MurmurHash3.
 */
export function digestOf(command: Uint8Array): number {
  const { length } = command;
  let hash = 0x811c9dc5 ^ length;
  let at = 0;
  for (; at + 4 <= length; at += 4) {
    const low = (command[at] as number) | ((command[at + 1] as number) << 8);
    hash = mixed(hash, low | ((command[at + 2] as number) << 16) | ((command[at + 3] as number) << 24));
  }
  for (; at < length; at++) hash = mixed(hash, command[at] as number);
  return hash >>> 0;
}

function mixed(hash: number, word: number): number {
  const spread = Math.imul(word, 0xcc9e2d51);
  const sum = hash ^ Math.imul((spread << 15) | (spread >>> 17), 0x1b873593);
  return (Math.imul((sum << 13) | (sum >>> 19), 5) + 0xe6546b64) | 0;
}
