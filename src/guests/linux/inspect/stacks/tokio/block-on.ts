// Finds the future of `block_on`, and so that of `#[tokio::main]`. It is no task, but a variable on its thread's stack.
import { isInside } from '../../../places/body.js';
import type { TreeEntry } from '../../../places/dwarf-tree.js';
import { DW_AT, DW_TAG, rangesOf } from '../../../places/dwarf-units.js';
import { uint64At } from '../../../places/elf.js';
import type { Thread } from '../../inspector.js';
import { type LiveProcess, mappingAt } from '../../programs.js';
import { suspendedFuturesIn } from './futures.js';
import type { RustValue, RustValueReader } from './values.js';

/** What tokio calls the future that it has pinned. */
const NAMES: readonly string[] = ['f', 'future'];
const OPERATION = { framePointer: 0x56, fromStackPointer: 0x77, fromFrameBase: 0x91 } as const;

/** `hidden`: the thread is in `block_on`, but an optimized build may keep a small future in registers. */
export function futureOfThread(
  program: LiveProcess,
  { id }: Thread,
  values: RustValueReader,
): RustValue | 'hidden' | undefined {
  if (process.arch !== 'x64') return undefined;
  const { sp } = program.inspector.position(id);
  const stack = program.inspector.memory(id, sp, (mappingAt(program, sp)?.to ?? sp) - sp);
  let isInBlockOn = false;
  for (let at = 8; at + 8 <= stack.length; at += 8) {
    const call = uint64At(stack, at) - 1;
    const host = mappingAt(program, call)?.rights.includes('x') && values.types.functionAt(call - values.bias);
    if (!host) continue;
    // A return address lies just below its function's frame, and just above that frame's saved pointer, if any.
    const stackPointer = sp + at + 8;
    const hasFramePointer = host.expression(DW_AT.frameBase)?.fixed(1) === OPERATION.framePointer;
    const bases = new Map<number, number>([
      [OPERATION.fromStackPointer, stackPointer],
      [OPERATION.fromFrameBase, hasFramePointer ? uint64At(stack, at - 8) : stackPointer],
    ]);
    for (const variable of pinnedAt(host, call - values.bias, false)) {
      isInBlockOn = true;
      const [location, type] = [variable.expression(DW_AT.location), values.types.typeOf(variable.declaration)];
      const base = location && bases.get(location.fixed(1));
      const future = location && type && base && { type, address: base + location.signed() };
      if (future && suspendedFuturesIn(future, values).length > 0) return future;
    }
  }
  return isInBlockOn ? 'hidden' : undefined;
}

/** The variables of `block_on` that may hold its future at an address. It may be inlined in `scope`. */
function pinnedAt(scope: TreeEntry, address: number, isInBlockOn: boolean): TreeEntry[] {
  const counts = scope.tag === DW_TAG.block ? isInBlockOn : scope.declaration.name.startsWith('block_on<');
  return [...scope.children()].flatMap((child) => {
    if (child.tag === DW_TAG.variable || child.tag === DW_TAG.parameter)
      return counts && NAMES.includes(child.declaration.name) ? child : [];
    return isInside(rangesOf(child), address) ? pinnedAt(child, address, counts) : [];
  });
}
