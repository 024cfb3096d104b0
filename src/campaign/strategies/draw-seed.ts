import { hash32 } from '../../core/kernel/hash.js';

/**
 * The seed from which a campaign draws its runs: the campaign's own. Only Assay's tests replace it, to show that none of
 * them depends on a seed ("No luck" in test/README.md). Records and commands keep the given seed.
 */
export function drawSeedOf({ seed }: { readonly seed: number }): number {
  const shift = process.env.ASSAY_TEST_SEED_SHIFT;
  return shift ? hash32(`shift ${shift}`, seed % 0x1_0000_0000) : seed;
}

/** What to tell a user whose campaign is shifted. Assay's tests compare the output, so they turn this off. */
export function seedShiftNote(): string | undefined {
  const { ASSAY_TEST_SEED_SHIFT: shift, ASSAY_TEST_QUIET_SHIFT: isQuiet } = process.env;
  if (!shift || isQuiet) return undefined;
  return `ASSAY_TEST_SEED_SHIFT=${shift} changes this campaign's runs, so its seed repeats them only with that variable. Unset it, unless you are testing Assay itself.`;
}
