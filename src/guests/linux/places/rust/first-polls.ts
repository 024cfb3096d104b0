// Finds where the body of an `async fn` begins.
//
// The function that polls a future first branches on the future's state: 0 begins the body, 1 panics because the body has
// returned, and later states resume after an `.await`. Where that function is inlined, the compiler often knows that the
// state is 0, and jumps past the branch. So the first address of the code is passed at each poll, or at no call at all.
import { getOrAdd } from '../../../../core/kernel/maps.js';
import { type AddressRange, type CompiledFunction, type FunctionBody, isInside } from '../body.js';
import { containsAddress, type Elf } from '../elf.js';
import { type ControlFlow, controlFlowOfX64, type FlowInstruction } from '../flow.js';
import { linkedFunctions } from '../symbols.js';

const POLLED_AFTER_RETURN = /panic_const_async_fn_resumed(?!_)/;
const NEVER_RETURNS = /4core9panicking|_fail(ed)?(17h|$)|handle_alloc_error|raw_vec12handle_error|^_Unwind_Resume$/;
/** From a branch on the state to its panic. */
const MOST_STEPS = 8;

/** The ways through a function if no future is ever resumed. */
interface Paths {
  readonly next: ReadonlyMap<number, readonly number[]>;
  /** For each branch on a state along those ways, where it leads in state 0. */
  readonly beginnings: ReadonlyMap<number, number>;
  /** The branches and calls along those ways. */
  readonly acts: ReadonlySet<number>;
}

/**
 * Returns the function that lists where a future's first poll enters its body. If it cannot follow the machine code, it
 * lists the start of each stretch of that code.
 */
export function firstPollFinder(
  elf: Elf,
  callees: readonly FunctionBody[],
): (host: FunctionBody, poll: CompiledFunction) => number[] {
  const [codeFrom, constantsFrom] = [readerOf(elf, '.text'), readerOf(elf, '.rodata')];
  const names = new Map(callees.map(({ address, name }) => [address, name]));
  const linked = linkedFunctions(elf);
  const calleeOf = ({ call }: FlowInstruction): string => {
    const callee = call?.kind === 'indirect' ? linked.get(call.target) : call?.target;
    return (typeof callee === 'number' ? names.get(callee) : callee) ?? '';
  };
  const flowOf = ({ address, size }: FunctionBody): ControlFlow =>
    elf.isArm64 ? new Map() : controlFlowOfX64(codeFrom(address).subarray(0, size), address, constantsFrom);
  const known = new Map<FunctionBody, Paths>();

  return (host, poll) => {
    const { next, beginnings, acts } = getOrAdd(known, host, () => pathsIn(flowOf(host), host.address, calleeOf));
    const ranges = rangesOf(poll);
    // An inlined call comes after the one that it lies in.
    const innermostAt = (address: number): CompiledFunction =>
      host.inlined?.findLast((each) => isInside(rangesOf(each), address)) ?? host;
    const isOwn = (address: number): boolean => isInside(ranges, address);
    const waysFrom = (address: number): readonly number[] => next.get(address) ?? [];
    // The instructions of the caller may lie in between.
    const goesOn = (address: number): boolean => isOwn(address) || !acts.has(address);
    const aheadOf = (entry: number): number[] => walk(entry, (address) => (goesOn(address) ? waysFrom(address) : []));
    const pastState = (entry: number): number => {
      const branch = aheadOf(entry).find((address) => beginnings.has(address));
      return branch !== undefined && innermostAt(branch) === poll ? (beginnings.get(branch) as number) : entry;
    };
    // The compiler may move an instruction far ahead of the call, out of a branch or a loop. It moves no branch or call.
    const isPlain = ![...acts].some(isOwn);
    const isEntry = (address: number): boolean =>
      isOwn(address) && (isPlain || aheadOf(address).some((each) => acts.has(each) && isOwn(each)));
    const entries = walk(host.address, (address) => (isEntry(address) ? [] : waysFrom(address))).filter(isEntry);
    return entries.length > 0 ? entries.map(pastState) : ranges.map(([from]) => from);
  };
}

function pathsIn(flow: ControlFlow, start: number, calleeOf: (step: FlowInstruction) => string): Paths {
  const panics = (address: number, steps = MOST_STEPS): boolean => {
    const step = flow.get(address);
    if (!step || steps === 0) return false;
    if (step.call) return POLLED_AFTER_RETURN.test(calleeOf(step));
    return step.next.length === 1 && panics(step.next[0] as number, steps - 1);
  };
  /** Without a jump table, the state is compared several times in a row. */
  const testsState = (address: number, steps = MOST_STEPS): boolean => {
    const { next = [], comparesRegister = false } = flow.get(address) ?? {};
    if (steps === 0 || (next.length < 2 && !comparesRegister)) return false;
    // The compiler may have proved that the states 1 and 2 never occur.
    if (next.length > 3 && next[1] === next[2] && flow.get(next[1] as number)?.next.length === 0) return true;
    return next.some((each) => panics(each) || (next.length <= 2 && testsState(each, steps - 1)));
  };

  const [next, beginnings] = [new Map<number, readonly number[]>(), new Map<number, number>()];
  const acts = new Set<number>();
  walk(start, (address) => {
    const step = flow.get(address);
    if (step && (step.call || step.next.length > 1)) acts.add(address);
    let ways = !step || NEVER_RETURNS.test(calleeOf(step)) ? [] : step.next;
    if (ways.length > 1 && testsState(address)) {
      const [first] = ways as [number];
      if (!testsState(first)) beginnings.set(address, first);
      ways = [first];
    }
    next.set(address, ways);
    return ways;
  });
  return { next, beginnings, acts };
}

/** Visits each address that can be reached, once. */
function walk(start: number, nextOf: (address: number) => readonly number[]): number[] {
  const reached = new Set([start]);
  for (const address of reached) for (const next of nextOf(address)) reached.add(next);
  return [...reached];
}

function rangesOf({ polls }: CompiledFunction): readonly AddressRange[] {
  return polls?.ranges ?? [];
}

function readerOf(elf: Elf, name: string): (address: number) => Buffer {
  const [section, bytes] = [elf.section(name), elf.bytesOf(name)];
  return (address) =>
    bytes.subarray(section && containsAddress(section, address) ? address - section.address : bytes.length);
}
