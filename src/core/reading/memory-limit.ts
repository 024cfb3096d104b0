import { getHeapSpaceStatistics, getHeapStatistics } from 'node:v8';
import { AssayError } from '../kernel/errors.js';

/** Fraction of Node's heap that may be in use while a file is read. The rest is for computing the verdict. */
const SHARE = 0.85;
/** The part of the heap's limit that is reserved for new objects. */
const YOUNG = 48 * 2 ** 20;

/**
 * Stops reading before Node runs out of memory, which would end the process without a message.
 *
 * @throws AssayError `bad-file` if the heap is nearly full
 */
export function checkMemory(file: string): void {
  const { used_heap_size: used, heap_size_limit: limit } = getHeapStatistics();
  const most = SHARE * (limit - YOUNG);
  if (used < most || most <= 0) return;
  // Do not count the young generation, which has its own space. In a small heap, it is a large part of the used size.
  const young = getHeapSpaceStatistics().find(({ space_name: name }) => name === 'new_space')?.space_used_size ?? 0;
  if (used - young < most) return;
  const megabytes = Math.round((limit - YOUNG) / 2 ** 20);
  throw new AssayError(
    'bad-file',
    `${file} is too large for the ${megabytes} MB of memory that Node may use`,
    `Allow more memory, for example with NODE_OPTIONS=--max-old-space-size=${2 * megabytes}, or check a part of the file.`,
  );
}
