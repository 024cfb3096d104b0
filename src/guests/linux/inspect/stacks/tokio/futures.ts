// Makes a stack of a future. rustc describes the future of an `async fn` as an enum with a variant for each `.await`. That
// variant has the line of the `.await`, and the awaited future in its field `__awaitee`.
import { type Frame, MAX_FRAMES, RUNTIME_FUNCTION } from '../stack.js';
import type { Member, RustValue, RustValueReader } from './values.js';

const ASYNC = /^\{async_(fn|block)_env#/;
/** Only through these can one future poll another. What lies behind an `Arc` may be another task's. */
const POINTER = /^(&mut |alloc::boxed::Box$)/;
/** They only pass each poll on to their first field, and get no frame. */
const WRAPPERS =
  /^(core::pin::Pin|core::mem::\w+::(ManuallyDrop|MaybeDangling)|tracing(_futures|::instrument)::Instrumented)$/;
const NOT_POLLED = 0n;
/** From a combinator to the futures that it polls. */
const MOST_DEPTH = 12;

/** The innermost frame first. */
export type AwaitChain = readonly Frame[];

/**
 * Where a future waits. `select!`, `join!` and their like give a chain for each branch that waits outside tokio.
 *
 * @param isRunning whether it is being polled. Then its state is out of date, and only its name is told.
 */
export function awaitChainsOf(future: RustValue, values: RustValueReader, isRunning = false): AwaitChain[] {
  const { types } = values;
  const seen = new Set<string>();
  const follow = (value: RustValue, outer: AwaitChain): AwaitChain[] => {
    const path = types.pathOf(value.type);
    if (outer.length === MAX_FRAMES) return [outer];
    if (ASYNC.test(value.type.name)) {
      const state = isRunning ? undefined : values.variantOf(value);
      const chain = [...framesOf(value, state, values), ...outer];
      const awaited = values.field(state, '__awaitee');
      return awaited ? follow(awaited, chain) : [chain];
    }
    const [wrapped] = WRAPPERS.test(path) || POINTER.test(path) ? partsOf(value, values) : [];
    if (wrapped) return follow(wrapped, outer);
    const chain: AwaitChain = [{ name: path, owner: RUNTIME_FUNCTION.test(path) ? 'runtime' : 'library' }, ...outer];
    const branches = suspendedFuturesIn(value, values, seen).flatMap((each) => follow(each, chain));
    const own = branches.filter((frames) => frames.slice(0, -chain.length).some(({ owner }) => owner !== 'runtime'));
    if (own.length > 0) return own;
    return branches.length === 1 ? branches : [chain];
  };
  return follow(future, []);
}

/**
 * The outermost futures of `async fn`s and blocks in a value that stand at an `.await`.
 *
 * @param seen the values that need no second look
 */
export function suspendedFuturesIn(
  value: RustValue,
  values: RustValueReader,
  seen = new Set<string>(),
  depth = 0,
): RustValue[] {
  const key = `${value.address} ${value.type.offset}`;
  if (depth > MOST_DEPTH || seen.has(key)) return [];
  seen.add(key);
  if (ASYNC.test(value.type.name)) return values.variantOf(value)?.type.name.startsWith('Suspend') ? [value] : [];
  return partsOf(value, values).flatMap((part) => suspendedFuturesIn(part, values, seen, depth + 1));
}

/** An `.await` in a library's macro has only the macro's line, so the function gets its own first line instead. */
function framesOf(future: RustValue, state: Member | undefined, values: RustValueReader): Frame[] {
  const { types } = values;
  const name = types.functionOf(types.pathOf(future.type));
  const frameAt = (variant: Member | undefined): Frame => {
    const { file, line } = variant?.entry.source ?? {};
    return { name, file, line, owner: types.ownerOf(file ?? '') };
  };
  const start = frameAt(values.variantOf(future, NOT_POLLED));
  const now = state ? frameAt(state) : { ...start, line: undefined };
  if (now.file === start.file || now.owner === 'program') return [now];
  const [, macro] = /\/(select|join|try_join)(_mod)?\.rs$/.exec(now.file ?? '') ?? [];
  return [{ ...now, name: macro ? `${macro}!` : 'a macro' }, start];
}

function partsOf(value: RustValue, values: RustValueReader): RustValue[] {
  const isPointer = POINTER.test(values.types.pathOf(value.type));
  return isPointer ? values.targetsOf(value) : values.fieldsOf(values.variantOf(value) ?? value);
}
