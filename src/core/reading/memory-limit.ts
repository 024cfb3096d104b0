import { getHeapSpaceStatistics, getHeapStatistics } from 'node:v8';
import { resourceLimits } from 'node:worker_threads';
import { AssayError } from '../kernel/errors.js';

/** Fraction of Node's heap that may be in use while a file is read. The rest is for computing the verdict. */
const SHARE = 0.85;
const MEBIBYTE = 2 ** 20;
/** The part of Node's default heap that is reserved for new objects. From Node 24 on it is more, but under a tenth of that heap. */
const YOUNG_MEBIBYTES = 48;

let oldSpace: number | undefined;

/** How large the old space of this thread's heap may become. The process ends if it needs more. */
export function oldSpaceMebibytes(): number {
  if (oldSpace !== undefined) return oldSpace;
  const flags = [process.env.NODE_OPTIONS, ...process.execArgv].join(' ');
  const given = Number([...flags.matchAll(/--max[-_]old[-_]space[-_]size=(\d+)/g)].at(-1)?.[1]);
  const young = resourceLimits.maxYoungGenerationSizeMb ?? YOUNG_MEBIBYTES;
  oldSpace = given || Math.round(getHeapStatistics().heap_size_limit / MEBIBYTE - young);
  return oldSpace;
}

/**
 * Stops reading before Node runs out of memory, which would end the process without a message.
 *
 * @throws AssayError `bad-file` if the heap is nearly full
 */
export function checkMemory(file: string): void {
  const used = getHeapStatistics().used_heap_size;
  const megabytes = oldSpaceMebibytes();
  const most = SHARE * megabytes * MEBIBYTE;
  if (used < most || most <= 0) return;
  // Do not count the young generation, which has its own space. In a small heap, it is a large part of the used size.
  const young = getHeapSpaceStatistics().find(({ space_name: name }) => name === 'new_space')?.space_used_size ?? 0;
  if (used - young < most) return;
  throw new AssayError(
    'bad-file',
    `${file} is too large for the ${megabytes} MB of memory that Node may use`,
    `Allow more memory, for example with NODE_OPTIONS=--max-old-space-size=${2 * megabytes}, or check a part of the file.`,
  );
}
