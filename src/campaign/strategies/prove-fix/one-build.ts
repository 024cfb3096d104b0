import { AssayError } from '../../../core/kernel/errors.js';
import { comparePrograms } from '../../../core/kernel/program-hash.js';
import type { TestedSetup } from '../../../results/store/setup.js';

/**
 * The first of the setups with which the parts of a proof have run.
 *
 * @throws AssayError `bad-argument` if they have different programs, whose passes must not add up
 */
export function commonSetup(setups: readonly (TestedSetup | undefined)[]): TestedSetup | undefined {
  const [first, ...others] = setups.filter((each) => each !== undefined);
  if (others.every(({ programHash }) => comparePrograms(first?.programHash, programHash) !== 'changed')) return first;
  throw new AssayError(
    'bad-argument',
    'the attempts of this proof have run different builds of the program',
    'Start a new proof, and use one build for all its parts.',
  );
}
