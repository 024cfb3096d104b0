import { writeFileSync } from 'node:fs';
import { hostPathOf } from '../launch.js';
import { Elf } from '../places/elf.js';
import { debugFileOf } from '../places/symbols.js';
import { writeCore } from './core-file.js';
import type { LiveProcess } from './programs.js';
import { searchPathOf } from './search-path.js';

/** No file on a node's disk is larger. */
const MOST_FILE_BYTES = 2 ** 28;

/** A core on this machine, and how debuggers open it. */
export interface CoreDump {
  /** The arguments of gdb. */
  readonly gdb: readonly string[];
  /** Present for Go: the arguments of dlv, and whether the program has the debug information that it needs. */
  readonly delve?: { readonly args: readonly string[]; readonly hasInformation: boolean };
}

/** Writes the core to `path`. An executable that only the node's disk has is copied beside it. */
export function dumpCore(program: LiveProcess, path: string): CoreDump {
  const { inspector, id, mappings, executable } = program;
  writeCore(program, path);
  const file = executable?.onMachine ?? `${path}.exe`;
  if (!executable?.onMachine) writeFileSync(file, inspector.about(id, `root${executable?.path}`, MOST_FILE_BYTES));
  const settings = [
    ...(inspector.sysroot === '/' ? [] : [`set sysroot ${inspector.sysroot}`]),
    ...searchPathOf(inspector, mappings, executable?.path),
  ];
  const gdb = [...settings.flatMap((setting) => ['-iex', setting]), file, path];
  const elf = Elf.open(file);
  if (!elf?.section('.go.buildinfo')) return { gdb };
  const hasInformation =
    ['.debug_info', '.zdebug_info'].some((name) => elf.section(name)) ||
    debugFileOf(elf, executable?.path ?? '', (each) => hostPathOf(inspector.native.launch, each)) !== undefined;
  return { gdb, delve: { args: ['core', '--check-go-version=false', file, path], hasInformation } };
}
