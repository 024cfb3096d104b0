/** The most keys that may be in use at once for {@link keyInRequest} to map their names to integers. */
export const MAX_KEYS = 999;

/**
 * Converts a key for use in a request. Maelstrom's keys are integers, and nodes in typed languages refuse others. So
 * the names from `RotatingKeys` become integers: `k3` is 3, and `k3.2` is 2003. Any other key is sent as it is.
 */
export function keyInRequest<Key>(key: Key): Key | number {
  const [, slot, generation = 0] = (typeof key === 'string' && ROTATING.exec(key)) || [];
  return slot === undefined ? key : Number(generation) * (MAX_KEYS + 1) + Number(slot);
}

const ROTATING = /^k(0|[1-9]\d{0,2})(?:\.([1-9]\d{0,8}))?$/;
