/** Of a longer command, this many evenly spaced bytes count. */
const MOST_BYTES = 4096;

/** The `digest` of an entry's command. Equal commands have equal digests (FNV-1a). */
export function digestOf(command: Uint8Array): number {
  const step = Math.ceil(command.length / MOST_BYTES);
  let hash = 0x811c9dc5 ^ command.length;
  for (let at = 0; at < command.length; at += step) hash = Math.imul(hash ^ (command[at] as number), 0x01000193);
  return hash >>> 0;
}
