import { basename } from 'node:path';
import { getOrAdd } from '../../../core/kernel/maps.js';
import type { FunctionBody } from './body.js';
import { containsAddress, Elf } from './elf.js';
import { goBodies } from './go-table.js';
import { demangler, symbolBodies } from './symbols.js';

/**
 * The lines of a stack from the supervisor, with the names of their functions where the files have them.
 *
 * @param onMachine the path on this machine of a file that the program sees
 */
export function describeStack(stack: string, onMachine: (path: string) => string): string[] {
  const files = new Map<string, (offset: number) => string | undefined>();
  const frames = [...stack.matchAll(/^(\d+) (.*)$/gm)].map(([, digits, path = '']) => {
    const offset = Number(digits);
    if (path === '') return { place: `0x${offset.toString(16)}` };
    const nameAt = getOrAdd(files, path, () => namesIn(onMachine(path)));
    return { place: `${basename(path)}+0x${offset.toString(16)}`, name: nameAt(offset) };
  });
  const plain = demangler(frames.flatMap(({ name }) => name ?? []));
  return frames.map(({ place, name }) => (name === undefined ? `at ${place}` : `at ${plain(name)} (${place})`));
}

/** A file that is missing or malformed names nothing. */
function namesIn(path: string): (offset: number) => string | undefined {
  const elf = Elf.open(path);
  let bodies: readonly FunctionBody[] = [];
  try {
    if (elf) bodies = [...symbolBodies(elf), ...(goBodies(elf) ?? [])];
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
  }
  return (offset) => bodies.find((body) => containsAddress(body, elf?.addressOf(offset) ?? -1))?.name;
}
