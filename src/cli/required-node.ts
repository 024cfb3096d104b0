import { AssayError } from '../core/kernel/errors.js';

/**
 * The supported Node versions, the same as `engines` in package.json. Assay needs `zlib.crc32`, which Node 21 never
 * got.
 */
export const REQUIRED_NODE = '^20.15.0 || >=22.2.0';

const WAY_OUT = 'Install Node 24, Node 22 (22.2 or later), or Node 20 (20.15 or later).';

/** The error for a version of Node that Assay does not run on. Undefined for the others. */
export function nodeVersionError(version: string): AssayError | undefined {
  const [major = 0, minor = 0] = version.split('.').map(Number);
  const fits = major === 20 ? minor >= 15 : major === 22 ? minor >= 2 : major > 22;
  if (fits) return undefined;
  return new AssayError('harness', `Assay does not run on Node ${version}`, WAY_OUT);
}
