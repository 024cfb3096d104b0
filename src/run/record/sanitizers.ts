import { readFileSync } from 'node:fs';
import { memoizeByFile } from '../../backends/build/file-hashes.js';
import { tryOrUndefined } from '../../core/kernel/thrown.js';
import { cachedByFiles } from '../../core/modules/disk-cache.js';

/** A text that each build with the detector has, stripped or not. Go's race detector is ThreadSanitizer. */
const SIGNS: Readonly<Record<string, readonly string[]>> = {
  'the race detector': ['__tsan_init', 'ThreadSanitizer'],
  AddressSanitizer: ['__asan_init'],
  MemorySanitizer: ['__msan_init'],
  UndefinedBehaviorSanitizer: ['__ubsan_handle_'],
};

/** The detectors that this executable is built with. None for a file that cannot be read. */
export const sanitizersIn: (path: string) => string[] = memoizeByFile((path) => {
  const read = (): string[] => {
    const bytes = readFileSync(path);
    return Object.entries(SIGNS).flatMap(([name, signs]) => (signs.some((sign) => bytes.includes(sign)) ? name : []));
  };
  return tryOrUndefined(() => cachedByFiles(['sanitizers', path], [path], read)) ?? [];
});
