// Makes one function of an `async fn`.
//
// rustc compiles `async fn save` to two: `save` only builds the future, and `save::{{closure}}` polls it. An optimized
// build keeps nothing of the first.
import type { CompiledFunction, FunctionBody, InlinedFunction } from '../body.js';
import type { FileFunctions } from '../code.js';
import type { Elf } from '../elf.js';
import { firstPollFinder } from './first-polls.js';

/** What follows the name of an `async fn` in that of the function that polls it. */
export const POLL_SUFFIX = /::(\{\{closure\}\}|\{closure#0\})$/;

export interface AsyncFunctions {
  /** Each function that polls an `async fn` is there twice: as before, and under the name of the `async fn`. */
  readonly bodies: FunctionBody[];
  /** The compiler's names of those functions. */
  readonly polls: ReadonlySet<string>;
}

export function asyncFunctionsOf(elf: Elf, { bodies, callees, nameOf }: FileFunctions): AsyncFunctions {
  const isPoll = (each: CompiledFunction): boolean => each.polls?.kind === 'fn' && POLL_SUFFIX.test(nameOf(each));
  const ownName = (poll: CompiledFunction): string => nameOf(poll).replace(POLL_SUFFIX, '');
  const calls = bodies.flatMap(({ inlined = [] }) => inlined);
  const polls = [...bodies, ...calls].filter(isPoll);
  const names = new Set(polls.map(ownName));
  const builders = new Map(
    [...calls, ...bodies].filter((each) => names.has(nameOf(each))).map((each) => [nameOf(each), each]),
  );
  const inlinedNames = new Set(calls.map((call) => (isPoll(call) ? ownName(call) : nameOf(call))));
  /** Whether each call enters the function that builds the future, as in a build without optimization. */
  const isCalled = (name: string): boolean => builders.has(name) && !inlinedNames.has(name);
  const firstPolls = firstPollFinder(elf, callees);

  const named = <T extends CompiledFunction>(poll: T, host: FunctionBody): T => {
    const name = ownName(poll);
    const line = builders.get(name)?.line ?? poll.line;
    return { ...poll, name, line, entries: () => (isCalled(name) ? [] : firstPolls(host, poll)) };
  };
  const callsIn = (host: FunctionBody): InlinedFunction[] | undefined =>
    host.inlined?.flatMap((call) => {
      if (!call.polls) return names.has(nameOf(call)) ? [] : call;
      return [{ ...call, entries: () => firstPolls(host, call) }, ...(isPoll(call) ? [named(call, host)] : [])];
    });
  return {
    bodies: bodies.flatMap((body): FunctionBody[] => {
      const isBypassed = names.has(nameOf(body)) && !isCalled(nameOf(body));
      const kept = { ...body, inlined: callsIn(body), ...(isBypassed && { entries: () => [] }) };
      return isPoll(body) ? [kept, { ...named(body, body), inlined: body.inlined && [] }] : [kept];
    }),
    polls: new Set(polls.map(nameOf)),
  };
}
