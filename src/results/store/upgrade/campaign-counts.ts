// The caveats and the properties of a campaign of format 1. It may lack both, or count the expected effects of faults as findings.
import { brokenBy, sumOfProperties } from '../../properties/count.js';
import { caveatsOfRun, sumOfCaveats } from '../../verdict/caveats.js';
import { expectedEffectOf } from '../../verdict/expected-effects.js';
import { caveatRows, timesOf } from '../../words/describe-caveats.js';
import type { CampaignRecord } from '../campaign-record.js';
import type { CaveatCount, Caveats } from '../caveats.js';
import type { PropertyCount } from '../properties.js';
import type { SearchWarning } from '../search-files.js';

interface WithCaveats extends Pick<CampaignRecord, 'runs'> {
  readonly caveats?: Caveats | undefined;
  readonly search?: { readonly warnings?: readonly SearchWarning[] | undefined } | undefined;
}

export function caveatsOf({ caveats, runs, search }: WithCaveats): Caveats {
  if (caveats) return { ...caveats, counts: caveats.counts.map(withExpectedEffect) };
  const warned = (search?.warnings ?? []).map(({ checker, runs: times, ...example }): Caveats => {
    return { counts: [{ reason: 'warning', checker, times, runs: times, example }], checked: { [checker]: times } };
  });
  const listed = runs.map(({ checks, title, replay, runId }) => caveatsOfRun(checks, { title, replay, runId }));
  return sumOfCaveats([...warned, ...listed]);
}

/** Reason and message tell an expected effect from a finding. */
function withExpectedEffect(row: CaveatCount): CaveatCount {
  const { checker, reason, message } = row;
  if (row.expected || reason === 'warning' || reason === 'not-judged') return row;
  const expected = expectedEffectOf(checker, { reason, message });
  return expected ? { ...row, expected } : row;
}

/** Without counts, only the failures are known. They must stay in the table if the campaign is resumed or merged. */
export function propertiesOf(record: CampaignRecord): PropertyCount[] | undefined {
  const { properties, caveats, runs, failures = [], known, bugs } = record;
  if (properties) return properties.map((property) => withExpectedEffects(property, caveats));
  const recurred = bugs?.replays.some(({ conclusion }) => conclusion === 'occurs') ? bugs.news : [];
  const broken = sumOfProperties([
    ...recurred.map(({ verdict, schedules: [first] }) => (verdict === 'invalid' && first ? brokenBy(first.shows) : [])),
    ...runs.map(({ failure, isKnown }) => (failure ? brokenBy(failure, { isKnown }) : [])),
    ...failures.map((failure) => brokenBy(failure).map((each) => ({ ...each, runs: { broken: failure.runs } }))),
    ...(known?.failures ?? []).map((entry) =>
      entry.runs > 0 && runs.length === 0 ? brokenBy(entry, { isKnown: true }) : [],
    ),
  ]);
  return broken.length > 0 ? broken : undefined;
}

/** A property cannot have more findings to review than its checks have, so the rest are expected. */
function withExpectedEffects(property: PropertyCount, caveats: Caveats): PropertyCount {
  const rows = caveatRows(caveats);
  const own = (all: readonly CaveatCount[]): number =>
    timesOf(all.filter(({ checker }) => property.checks.includes(checker)));
  const expected = Math.min(property.excused - own(rows.marked), own(rows.expected));
  return expected > (property.expected ?? 0) ? { ...property, expected } : property;
}
