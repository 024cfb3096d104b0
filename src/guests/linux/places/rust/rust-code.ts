// What is special about the functions of a file that has code in Rust.
import type { FunctionBody, SourceFunction } from '../body.js';
import type { FileFunctions } from '../code.js';
import type { Elf } from '../elf.js';
import type { CodeOrigin } from '../own-code.js';
import { asyncFunctionsOf } from './async-functions.js';

/** Implementations of these traits are mostly derived, and decide nothing. The compiler writes `drop_in_place`. */
const BOILERPLATE = /( as |<impl )(core::(clone|fmt)|serde(_core)?::(ser|de))::|^(core::ptr::)?drop_in_place</;

/** Locks whose compare-and-swap lies too deep to be found in the machine code. */
const LOCKS: readonly RegExp[] = [
  /^<?(std::sync|lock_api)::(\w+::)*(Mutex|RwLock)<.*>::(lock|read|write)$/,
  /^<?tokio::sync::(mutex|rwlock|semaphore)::.*::(lock|read|write|acquire)(_many)?(_owned)?(::\{+closure[#\d]*\}+)+$/,
  // What remains of tokio's locks where they are inlined.
  /^<tokio::sync::batch_semaphore::Acquire as .*>::poll$/,
];

interface RustFile {
  readonly elf: Elf;
  readonly binary: string;
  readonly hasRustMain: boolean;
  /** Whether the body has a symbol of Rust. */
  isRust(body: FunctionBody): boolean;
}

export function withRust(code: FileFunctions, { elf, binary, hasRustMain, isRust }: RustFile): FileFunctions {
  const { bodies, polls } = asyncFunctionsOf(elf, code);
  const foreign = new Set(code.bodies.filter((body) => !isRust(body)).map(code.nameOf));
  /** With line tables only, an inlined function has neither its path nor its line, and may be of any crate. */
  const isVague = ({ name, file }: SourceFunction): boolean =>
    name.startsWith('{') || (file === undefined && pathless.has(name));
  const pathless = new Set(
    code.bodies.filter(isRust).flatMap(({ inlined = [] }) => inlined.filter(hasNoLine).map(code.nameOf)),
  );
  for (const body of code.bodies) pathless.delete(code.nameOf(body));

  return {
    ...code,
    bodies,
    namedLocks: new Set(
      code.bodies.filter((body) => LOCKS.some((lock) => lock.test(code.nameOf(body)))).map(({ address }) => address),
    ),
    originOf(declared): CodeOrigin {
      const { name, file } = declared;
      const origin = code.originOf(declared);
      if (origin === 'standard') return origin;
      if (polls.has(name) || BOILERPLATE.test(name) || isVague(declared)) return 'boilerplate';
      if (!hasRustMain || (file === undefined ? !foreign.has(name) : file.endsWith('.rs'))) return origin;
      // Only the name of its crate makes bundled C a library for consensus. SQLite and RocksDB have files called `wal`.
      const library = typeof origin === 'string' || file === undefined ? 'code in C' : origin.library;
      return { library, part: library };
    },
    limitsOf(counted) {
      const vague = counted.filter((body) => isRust(body) && body.inlined && body.file && hasNoLine(body));
      const crates = new Set(vague.map((body) => code.packageOf({ name: code.nameOf(body) }).replace(/::.*/, '')));
      const limit = `${binary} has only line tables for code of ${[...crates].join(', ')}. So Assay cannot name the \`async fn\`s that are inlined there, and coverage.lcov leaves out that code, or is not written. In the profile in Cargo.toml, replace \`debug = "line-tables-only"\` with \`debug = true\`.`;
      return [...code.limitsOf(counted), ...(crates.size > 0 ? [limit] : [])];
    },
  };
}

function hasNoLine({ line }: SourceFunction): boolean {
  return line === undefined;
}
