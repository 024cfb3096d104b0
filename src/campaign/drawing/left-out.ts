import { didYouMean } from '../../core/kernel/did-you-mean.js';
import { AssayError } from '../../core/kernel/errors.js';
import { FAULT_KINDS, USUAL_DAMAGES } from '../../core/ports/faults.js';
import { type Catalogue, find } from '../../run/catalogue/catalogue.js';
import { byDefault, sparedFaults } from '../../run/plan/unsupported-faults.js';
import type { Target } from './target.js';

/** @throws AssayError `bad-argument` unless each is a nemesis, a kind of fault or a kind of damage that hunts draw */
export function requireFaultNames(without: readonly string[], { nemeses }: Catalogue): void {
  const names = new Set<string>([...nemeses.keys(), ...FAULT_KINDS, ...USUAL_DAMAGES]);
  const wrong = without.find((name) => !names.has(name));
  if (wrong === undefined) return;
  const wayOut =
    wrong === 'names'
      ? 'That damage belongs to --posix-disk, and cannot be left out alone. Did you mean "recent-names"?'
      : wrong === 'appends'
        ? 'That damage belongs to --posix-disk, and cannot be left out alone.'
        : undefined;
  throw new AssayError(
    'bad-argument',
    `--without cannot be "${wrong}": it takes nemeses, kinds of fault and kinds of damage`,
    wayOut ?? didYouMean(wrong, names),
  );
}

/** The faults that no run gets because correct nodes may fail under them, each with the reason. */
export async function sparedBy(target: Target): Promise<string[]> {
  const abilities = await find('backend', target.backend, target.catalogue.backends).abilities(target.system);
  return sparedFaults(abilities, byDefault(abilities, target.system, target.chosenOptions()));
}

/** The extra file damage that power failures do to guests. An entry is repeated to make it more likely. */
const DAMAGES = {
  usual: ['none', 'usual', 'usual', 'all-usual', 'all-usual', 'all-usual'],
  posix: ['none', 'any', 'any', 'all', 'all', 'all'],
} as const;

/** The possible options for a nemesis that damages files. Each run draws one entry. */
export function damageChoices(without: readonly string[], posixDisk: boolean): Record<string, string>[] {
  const spared = USUAL_DAMAGES.filter((each) => without.includes(each)).join('+');
  return DAMAGES[posixDisk ? 'posix' : 'usual'].map((damage) => ({
    damage,
    ...(spared !== '' && damage !== 'none' && { without: spared }),
  }));
}
