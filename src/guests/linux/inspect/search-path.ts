import { dirname, join } from 'node:path';
import type { Inspector, MemoryMapping } from './inspector.js';

/** Whether gdb finds the mapping's file under the path that the program sees. */
export function isBelowSysroot({ sysroot }: Inspector, { path, onMachine }: MemoryMapping): boolean {
  return onMachine !== undefined && join(onMachine) === join(sysroot, path);
}

/** The setting with which gdb finds the libraries that are mounted from elsewhere, if there are any. */
export function searchPathOf(
  inspector: Inspector,
  mappings: readonly MemoryMapping[],
  program: string | undefined,
): string[] {
  const mounted = mappings.filter(
    (each) => each.rights.includes('x') && each.path !== program && !isBelowSysroot(inspector, each),
  );
  const folders = new Set(mounted.flatMap(({ onMachine }) => (onMachine === undefined ? [] : dirname(onMachine))));
  return folders.size === 0 ? [] : [`set solib-search-path ${[...folders].join(':')}`];
}
