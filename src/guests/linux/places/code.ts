import type { FunctionBody, SourceFunction } from './body.js';
import type { CodeOrigin } from './own-code.js';

/** The functions of one file, as its language names and groups them. */
export interface FileFunctions {
  readonly bodies: readonly FunctionBody[];
  /** All that a call may lead to, with the names of their symbols: also those of a statically linked library of C. */
  readonly callees: readonly FunctionBody[];
  /** The addresses of the functions that are known by their names to take a lock, or to await one. */
  readonly namedLocks?: ReadonlySet<number>;
  nameOf(declared: SourceFunction): string;
  /** This and the next take a function under the name that `nameOf` gives it. */
  packageOf(declared: SourceFunction): string;
  originOf(declared: SourceFunction): CodeOrigin;
  isListed(name: string): boolean;
  /** What the file does not tell of these bodies, in sentences. */
  limitsOf(counted: readonly FunctionBody[]): string[];
}
