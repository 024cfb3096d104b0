import { basename } from 'node:path';
import { enumerated } from '../../../core/kernel/count.js';
import { AssayError } from '../../../core/kernel/errors.js';
import type { Inspector, MemoryMapping } from '../inspect/inspector.js';
import { isShell } from '../launch.js';

/** One of the programs that a node runs, and what gdb needs to find its files. */
export interface Target {
  /** As the node sees it. */
  readonly program: string;
  readonly onMachine: string;
  /** Where gdb finds its libraries. */
  readonly sysroot: string;
  /** The names of the node's other programs. */
  readonly others: readonly string[];
}

/** As in supervisor/base/base.h. */
const VDSO = '/assay/vdso';

interface Choice {
  readonly node: string;
  /** The name of a program's file. */
  readonly name: string | undefined;
  /** The thread that has come to the moment. */
  readonly thread: number | undefined;
}

/**
 * Without a name, it takes the program of the thread, or else the one with the most threads, and a shell last.
 *
 * @throws AssayError `bad-argument` if the node runs none of this name, `unsupported` if gdb cannot read its file
 */
export function chooseTarget(inspector: Inspector, { node, name, thread }: Choice): Target {
  const threads = inspector.threads().filter(({ state, isBeside }) => state !== 'ended' && !isBeside);
  const running = threads.map(({ id }) => ({ id, program: inspector.executable(id) }));
  const weight = ({ id, program }: (typeof running)[number]): number =>
    id === thread
      ? Number.MAX_SAFE_INTEGER
      : isShell(program)
        ? 0
        : running.filter((each) => each.program === program).length;
  const names = [...new Set(running.map(({ program }) => basename(program)))];
  const [chosen] = running
    .filter(({ program }) => (name ?? basename(program)) === basename(program))
    .sort((one, other) => weight(other) - weight(one));
  if (!chosen) {
    const wayOut = names.length > 0 ? `It runs ${enumerated(names)}.` : 'Choose an earlier moment with --at.';
    throw new AssayError('bad-argument', `${node} runs no program ${name ? `"${name}" ` : ''}at that moment`, wayOut);
  }
  const { id, program } = chosen;
  const code = inspector.mappings(id).filter(({ rights }) => rights.includes('x'));
  const onMachine = code.find(({ path }) => path === program)?.onMachine;
  if (onMachine === undefined) {
    const message = `gdb cannot read ${program}, which is on the simulated disk of ${node}`;
    throw new AssayError(
      'unsupported',
      message,
      'Start the program from its path on this machine, instead of copying it to the node.',
    );
  }
  // gdb reads the libraries through Assay, unless this machine has them in the same places, which is faster.
  const isAsHere = (each: MemoryMapping): boolean =>
    each.onMachine === each.path || [program, VDSO].includes(each.path) || !each.path.startsWith('/');
  const sysroot = code.every(isAsHere) ? '/' : 'target:';
  const others = names.filter((each) => each !== basename(program));
  return { program, onMachine, sysroot, others };
}
