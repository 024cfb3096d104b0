import { count, enumerated, grouped } from '../../core/kernel/count.js';
import { formatDuration, usFromMs } from '../../core/kernel/units.js';
import type { CampaignRecord } from '../store/campaign-record.js';
import { neverTried as withoutCrash } from '../store/file-operations.js';
import { CRASH_EPISODE_SOURCE, type EpisodeSources, type SourceTally } from '../store/sources.js';

export interface SourceRow extends Omit<SourceTally, 'work' | 'scenarios'> {
  readonly name: string;
  /** Its scenarios that no valid or invalid run had. */
  readonly neverTried: string[];
}

/** What each source of episodes cost and yielded, the most costly first. Undefined for a campaign without episodes. */
export function sourceRows({ sources, fileOperations }: CampaignRecord): SourceRow[] | undefined {
  return (
    sources &&
    Object.entries(sources.bySource)
      .map(([name, { episodes, wallMs, newCoverage, finds, scenarios }]) => {
        const neverTried = untriedAmong(scenarios, sources);
        if (name === CRASH_EPISODE_SOURCE) neverTried.push(...withoutCrash(fileOperations));
        return { name, episodes, wallMs, newCoverage, finds, neverTried };
      })
      .sort((left, right) => right.wallMs - left.wallMs)
  );
}

/** "crash-points: 7 episodes in 21.30 s, 12 new coverage points, no find, 1 scenario never tried" */
export function describeSource({ name, episodes, wallMs, newCoverage, finds, neverTried }: SourceRow): string {
  if (episodes === 0) return `${name}: never tried`;
  const parts = [
    `${count(episodes, 'episode')} in ${formatDuration(usFromMs(wallMs))}`,
    count(newCoverage, 'new coverage point'),
    finds.length > 0 ? `found ${enumerated(finds)}` : 'no find',
    ...(neverTried.length > 0 ? [`${count(neverTried.length, 'scenario')} never tried`] : []),
  ];
  return `${name}: ${parts.join(', ')}`;
}

/** What a longer campaign would add. Undefined if it has had every kind of fault and every scenario. */
export function describeNeverTried({ sources, search, hunt, fileOperations = {} }: CampaignRecord): string | undefined {
  if (!sources) return undefined;
  const { faults, bySource } = sources;
  // A resumed hunt of an older version has had faults that no source has counted.
  const kinds = Object.keys(faults).filter((kind) => !faults[kind] && !search?.faultKinds?.[kind]);
  const scenarios = Object.values(bySource).flatMap((source) => source.scenarios);
  const part = (some: readonly string[], all: readonly string[], noun: string): string[] =>
    some.length > 0 ? [`${grouped(some.length)} of ${count(all.length, noun)}`] : [];
  const untried = [
    ...part(untriedAmong(scenarios, sources), scenarios, 'further scenario'),
    ...part(withoutCrash(fileOperations), Object.keys(fileOperations), 'file operation').map(
      (text) => `a crash at ${text}`,
    ),
  ];
  const sentences = [
    ...(untried.length > 0
      ? [`${hunt?.night?.memory ? 'Not tried in this hunt' : 'Never tried'}: ${untried.join(', and ')}.`]
      : []),
    ...(kinds.length > 0 ? [`No fault of these kinds took effect: ${kinds.join(', ')}.`] : []),
  ];
  return sentences.join(' ') || undefined;
}

function untriedAmong(scenarios: readonly string[], { tried, inconclusive = {} }: EpisodeSources): string[] {
  return scenarios.filter((name) => (tried[name] ?? 0) <= (inconclusive[name] ?? 0));
}
