// Where functions take locks. This needs neither debug information nor symbols.
import { firstIndexWhere } from '../../../core/kernel/binary-search.js';
import { getOrAdd } from '../../../core/kernel/maps.js';
import type { FunctionBody } from './body.js';
import type { FileFunctions } from './code.js';
import { containsAddress, type Elf } from './elf.js';
import { type Instruction, instructionsOfArm64, instructionsOfX64 } from './instructions.js';
import { linkedFunctions } from './symbols.js';

/** `pthread_mutex_lock`, `pthread_rwlock_rdlock`, `mtx_lock` and their like, and what gcc calls on arm64 for a swap. */
const LOCKS = /(mutex|rwlock|spin|mtx)_\w*lock$|^__aarch64_cas\d_acq|^sync\.\(\*RWMutex\)\.R?Lock$/;

/** These swap too, but end a lock, wait for one that was tried before, or belong to Go's runtime. */
const NO_LOCKS = /unlock|slow|contended|^runtime[./]/i;

/** Of a library's functions, only those with such names are looked into. A lock for its own ends protects nothing of the program. */
const MAY_LOCK = /lock|mutex/i;

/** Go inlines it, and it adds instead of swapping. */
const READERS_LOCK = 'sync.(*RWMutex).RLock';

/** A call counts as a lock if the callee takes one within its first `bytes`, through at most `calls` calls in all. */
const WRAPPER = { bytes: 192, calls: 4 } as const;

const STUB_BYTES = 16;

/**
 * Returns the function that lists the addresses at which a body takes a lock: it makes a compare-and-swap, or calls a
 * function that begins with a lock. Its other calls of `namedLocks` come last.
 *
 * @param own the addresses of the functions that have sites
 */
export function lockFinder(
  elf: Elf,
  { callees, namedLocks }: FileFunctions,
  own: ReadonlySet<number>,
): (body: FunctionBody) => number[] {
  const text = elf.section('.text');
  const sections = elf.sections.filter((each) => each === text || each.name.startsWith('.plt'));
  const codes = sections.map((section) => ({ ...section, bytes: elf.bytesOf(section) }));
  const byAddress = new Map(callees.map((body) => [body.address, body]));
  const starts = [...byAddress.keys()].sort((left, right) => left - right);
  const linked = linkedFunctions(elf);
  const wrappers = new Map<string, boolean>();

  const instructionsIn = (address: number, size: number): Instruction[] => {
    const code = codes.find((each) => containsAddress(each, address));
    const bytes = code?.bytes.subarray(address - code.address, address - code.address + size);
    return bytes ? (elf.isArm64 ? instructionsOfArm64 : instructionsOfX64)(bytes, address) : [];
  };

  const locksIn = ({ address, size: told, inlined = [] }: FunctionBody, most: number, calls: number): number[] => {
    const nextStart = starts[firstIndexWhere(starts, (start) => start > address)] ?? Number.POSITIVE_INFINITY;
    const range = { address, size: Math.min(most, told || most, nextStart - address) };
    const readers = inlined.flatMap(({ name, addresses }) => (name === READERS_LOCK && addresses[0]) || []);
    const others = instructionsIn(address, range.size).filter(
      (each) => !containsAddress(range, each.target) && isLock(each, calls),
    );
    return [...readers.filter((at) => containsAddress(range, at)), ...others.map((each) => each.address)];
  };

  const isLock = ({ kind, target }: Instruction, calls: number): boolean => {
    if (kind === 'swap') return true;
    const callee = kind === 'indirect' ? linked.get(target) : target;
    if (typeof callee === 'string') return LOCKS.test(callee) && !NO_LOCKS.test(callee);
    return callee !== undefined && getOrAdd(wrappers, `${callee} ${calls}`, () => beginsWithLock(callee, calls));
  };

  const beginsWithLock = (address: number, calls: number): boolean => {
    const body = byAddress.get(address);
    if (!body) {
      const [jump] = text && containsAddress(text, address) ? [] : instructionsIn(address, STUB_BYTES);
      return jump?.kind === 'indirect' && calls >= 0 && isLock(jump, calls - 1);
    }
    if (NO_LOCKS.test(body.name)) return false;
    if (LOCKS.test(body.name)) return true;
    const isOpen = calls > 0 && (own.has(address) || MAY_LOCK.test(body.name));
    return isOpen && locksIn(body, WRAPPER.bytes, calls - 1).length > 0;
  };

  const namedIn = ({ address, size }: FunctionBody): number[] =>
    (namedLocks?.size ? instructionsIn(address, size) : [])
      .filter(({ kind, target }) => namedLocks?.has(kind === 'indirect' ? Number(linked.get(target)) : target))
      .map((each) => each.address);

  const known = new Map<FunctionBody, number[]>();
  return (body) =>
    getOrAdd(known, body, () => {
      const taken = locksIn(body, Number.POSITIVE_INFINITY, WRAPPER.calls).sort((left, right) => left - right);
      return [...new Set([...taken, ...namedIn(body)])];
    });
}
