import type { CampaignRecord } from '../store/campaign-record.js';
import type { RunRecord } from '../store/run-record.js';
import { worstFindingsFirst } from '../verdict/findings.js';
import type { ListEntry, ListedHunt } from './list-results.js';

/** An anomaly by its name, and a stored run that shows it. */
interface NamedAnomaly {
  readonly name: string;
  readonly runId?: string | undefined;
}

/** What a row of the list names, and what else the filter finds it by. */
export interface ListedFindings {
  /** Each kind once. */
  readonly anomalies: readonly NamedAnomaly[];
  /** The checks that found them, the places, and the names that earlier releases gave them. */
  readonly aliases: readonly string[];
  /** Findings that are not counted as violations. */
  readonly harmless: readonly string[];
}

/** @param runs the stored runs of a campaign. Its record names only the first failures of each. */
export function listedFindingsOf(entry: ListEntry, runs: readonly ListEntry[] = []): ListedFindings {
  const parts = [ownFindings(entry), ...runs.map(ownFindings)];
  const anomalies = new Map<string, NamedAnomaly>();
  for (const each of parts.flatMap((part) => part.anomalies))
    if (anomalies.get(each.name)?.runId === undefined) anomalies.set(each.name, each);
  return {
    anomalies: [...anomalies.values()],
    aliases: [...new Set(parts.flatMap(({ aliases }) => aliases))],
    harmless: [...new Set(parts.flatMap(({ harmless }) => harmless))],
  };
}

function ownFindings(entry: ListEntry): ListedFindings {
  switch (entry.kind) {
    case 'run':
      return ofRun(entry.run, entry.id);
    case 'campaign':
      return ofCampaign(entry.campaign);
    case 'hunt':
      return { anomalies: entry.hunt.failures.map(namedFailure), aliases: [], harmless: [] };
    case 'broken':
      return { anomalies: [], aliases: [], harmless: [] };
  }
}

function ofRun(run: RunRecord, runId: string): ListedFindings {
  const failed = run.checks.filter(({ verdict }) => verdict === 'invalid');
  const names = [
    ...worstFindingsFirst(run).map(({ anomaly }) => anomaly.kind),
    // A user's checker may list no anomaly.
    ...failed.filter(({ anomalies }) => anomalies.length === 0).map(({ checker }) => checker),
  ];
  return {
    anomalies: names.map((name) => ({ name, runId })),
    aliases: failed.flatMap(({ checker, anomalies }) => [
      checker,
      ...anomalies.flatMap(({ formerKind, place }) => [formerKind ?? [], place ?? []].flat()),
    ]),
    harmless: run.checks.flatMap(({ marked = [] }) => marked.map(({ kind }) => kind)),
  };
}

function ofCampaign({ failures = [], sightings = [], runs, known }: CampaignRecord): ListedFindings {
  const invalid = runs.filter(({ verdict }) => verdict === 'invalid');
  const others = [
    ...invalid.flatMap(({ failure, later = [], runId }) =>
      [failure ?? [], ...later.map((each) => each.failure)].flat().map((each) => ({ ...each, runId })),
    ),
    ...failures.flatMap(({ alsoFound = [] }) => alsoFound),
    ...sightings,
    ...(known?.failures.filter((each) => each.runs > 0) ?? []),
  ];
  return {
    anomalies: [
      ...failures.map(namedFailure),
      ...invalid.flatMap(({ cause, runId }) => (cause === undefined ? [] : { name: cause, runId })),
      ...others.map((each) => ({ name: each.rule, runId: 'runId' in each ? String(each.runId) : undefined })),
    ],
    aliases: [...failures, ...others].flatMap(({ checker, place }) => [checker, place ?? []].flat()),
    harmless: [],
  };
}

function namedFailure({ rule, smallest, story }: ListedHunt['failures'][number]): NamedAnomaly {
  return { name: rule, runId: (story ?? smallest)?.runId };
}
