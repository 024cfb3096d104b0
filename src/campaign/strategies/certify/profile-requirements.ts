import type { Rarity } from '../../../core/contracts/coverage.js';
import { grouped } from '../../../core/kernel/count.js';
import type { CampaignCoverage, CampaignEvidence } from '../../../results/store/campaign-record.js';
import { PROFILES, type ProfileName } from './profiles.js';

type ReachedInRuns = CampaignCoverage['classes'][number];

/**
 * For each profile, the highest rarity of coverage points that it must reach. It must also reach all more common
 * points.
 */
export const MAX_REQUIRED_RARITY: Readonly<Record<ProfileName, Rarity>> = {
  quick: 'common',
  standard: 'uncommon',
  thorough: 'rare',
};

/**
 * Checks whether the runs of a campaign together reached every coverage point that the profile requires. If not, the
 * campaign is `unknown` even if every run was valid, because that point was not tested. The summary also names coverage
 * points that only a longer profile requires, and guards that no traitor reached. They do not change the verdict.
 */
export function campaignEvidence(profile: ProfileName, reach: CampaignCoverage | undefined): CampaignEvidence {
  const evidence = judgeReach(profile, reach);
  const guards = reach?.classes.filter(({ guard, times }) => guard && times === 0).map(({ name }) => name) ?? [];
  if (guards.length === 0) return evidence;
  return {
    ...evidence,
    summary: `${evidence.summary} Defences against traitors that were never triggered: ${guards.join(', ')}.`,
  };
}

function judgeReach(profile: ProfileName, reach: CampaignCoverage | undefined): CampaignEvidence {
  if (reach === undefined) {
    return {
      verdict: 'valid',
      summary: 'No run recorded a trace, so Assay does not know which states the nodes reached.',
    };
  }
  const withRarity = reach.classes.filter(({ rarity }) => rarity !== undefined);
  const neverReached = withRarity.filter(({ times }) => times === 0);
  const required = PROFILES.slice(0, PROFILES.indexOf(profile) + 1).map((each) => MAX_REQUIRED_RARITY[each]);
  const missing = neverReached.filter(({ rarity }) => rarity && required.includes(rarity));
  if (missing.length > 0) {
    return {
      verdict: 'unknown',
      summary: `Inconclusive. ${describeMissing(missing, profile)}`,
      wayOut: wayOut(missing),
    };
  }
  const reached = reach.classes.filter(({ times }) => times > 0).length;
  const share = `The runs reached ${grouped(reached)} of ${grouped(reach.classes.length)} actions, outcomes and states`;
  if (withRarity.length === 0) return { verdict: 'valid', summary: `${share}.` };
  const requiring = PROFILES.findLast((each) =>
    neverReached.some(({ rarity }) => rarity === MAX_REQUIRED_RARITY[each]),
  );
  if (requiring === undefined) {
    return { verdict: 'valid', summary: `${share}, including everything that the strictest profile requires.` };
  }
  return { verdict: 'valid', summary: `${share}. ${describeMissing(neverReached, requiring)}` };
}

function describeMissing(classes: readonly ReachedInRuns[], requiring: ProfileName): string {
  const names = classes.map(({ name }) => name).join(', ');
  const pronoun = classes.length === 1 ? 'it' : 'them';
  return `Never reached, and so not tested: ${names} (profile ${requiring} requires ${pronoun}).`;
}

/** Suggests another seed, and the nemesis that reaches the first missing state. */
function wayOut([first]: readonly ReachedInRuns[]): string {
  const otherSeed = 'Certify again with another --seed, to get different runs.';
  if (first?.by === undefined) return otherSeed;
  return `${otherSeed} To reach ${first.name} in a single run, try \`assay run\` with --nemesis ${first.by}.`;
}
