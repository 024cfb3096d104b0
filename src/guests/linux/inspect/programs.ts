import { basename } from 'node:path';
import { groupBy } from '../../../core/kernel/maps.js';
import { statOf } from '../../../core/reading/files.js';
import { roleOf, runtimeOf } from '../places/own-files.js';
import type { Inspector, MemoryMapping, Thread } from './inspector.js';

/** One process of a node, as it is at the moment. */
export interface LiveProcess {
  readonly inspector: Inspector;
  readonly id: number;
  /** The one that runs comes first. */
  readonly threads: readonly Thread[];
  readonly mappings: readonly MemoryMapping[];
  /** The first mapping of its executable. */
  readonly executable: MemoryMapping | undefined;
  /** Present if a runtime such as Python's runs its code. */
  readonly language: string | undefined;
  /** Whether it is a shell or another tool, or a command beside the server, and the moment is not about it. */
  readonly isAside: boolean;
}

export function liveProcessesOf(inspector: Inspector): LiveProcess[] {
  const living = inspector.threads().filter(({ state }) => state !== 'ended');
  const all = [...groupBy(living, ({ process }) => process)].map(([id, threads]): LiveProcess => {
    const [path, mappings] = [inspector.executable(id), inspector.mappings(id)];
    const executable = mappings.find((each) => each.path === path);
    const bytes = statOf(executable?.onMachine ?? '')?.size ?? 0;
    const isTool = roleOf(path, bytes, basename(path) === basename(inspector.native.launch.file)) === undefined;
    return {
      inspector,
      id,
      threads: threads.toSorted((left, right) => Number(right.state === 'runs') - Number(left.state === 'runs')),
      mappings,
      executable,
      language: runtimeOf(path, executable?.onMachine),
      isAside: threads.every(({ state, isBeside }) => state !== 'runs' && (isBeside || isTool)),
    };
  });
  return all.every(({ isAside }) => isAside) ? all.map((each) => ({ ...each, isAside: false })) : all;
}

export function mappingAt({ mappings }: LiveProcess, address: number): MemoryMapping | undefined {
  return mappings.find(({ from, to }) => from <= address && address < to);
}
