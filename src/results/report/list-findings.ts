import { propertiesOfCampaign, propertiesOfRun } from '../properties/table.js';
import type { CampaignRecord, FoundFailure } from '../store/campaign-record.js';
import type { PropertyRow } from '../store/properties.js';
import type { RunRecord } from '../store/run-record.js';
import { worstFindingsFirst } from '../verdict/findings.js';
import type { ListEntry } from './list-results.js';

/** An anomaly by its name, and a stored run that shows it. */
interface NamedAnomaly {
  readonly name: string;
  readonly runId?: string | undefined;
}

/** What a row of the list names, and what else the filter finds it by. */
export interface ListedFindings {
  /** Each kind once. */
  readonly anomalies: readonly NamedAnomaly[];
  /** The names of the properties that they break. */
  readonly broken: readonly string[];
  /** The checks that found them, the places, and the names that earlier releases gave them. */
  readonly aliases: readonly string[];
  /** Properties that held, and findings that are not counted as violations. */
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
    broken: [...new Set(parts.flatMap(({ broken }) => broken))],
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
    case 'broken':
      return { anomalies: [], broken: [], aliases: [], harmless: [] };
  }
}

function ofRun(run: RunRecord, runId: string): ListedFindings {
  const failed = run.checks.filter(({ verdict }) => verdict === 'invalid');
  const names = [
    ...worstFindingsFirst(run).map(({ anomaly }) => anomaly.kind),
    // A user's checker may list no anomaly.
    ...failed.filter(({ anomalies }) => anomalies.length === 0).map(({ checker }) => checker),
  ];
  const { broken, held } = namesOf(propertiesOfRun(run));
  return {
    anomalies: names.map((name) => ({ name, runId })),
    broken,
    aliases: failed.flatMap(({ checker, anomalies }) => [
      checker,
      ...anomalies.flatMap(({ formerKind, place }) => [formerKind ?? [], place ?? []].flat()),
    ]),
    harmless: [...held, ...run.checks.flatMap(({ marked = [] }) => marked.map(({ kind }) => kind))],
  };
}

function ofCampaign(campaign: CampaignRecord): ListedFindings {
  const { failures = [], sightings = [], runs, known } = campaign;
  const { broken, held } = namesOf(propertiesOfCampaign(campaign));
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
      ...others.map((each) => ({
        name: each.rule,
        runId: 'runId' in each && typeof each.runId === 'string' ? each.runId : undefined,
      })),
    ],
    aliases: [...failures, ...others].flatMap(({ checker, place }) => [checker, place ?? []].flat()),
    broken,
    harmless: held,
  };
}

function namesOf(properties: readonly PropertyRow[]): { broken: string[]; held: string[] } {
  const having = (...statuses: PropertyRow['status'][]): string[] =>
    properties.filter(({ status }) => statuses.includes(status)).map(({ name }) => name);
  return { broken: having('broken'), held: having('holds', 'partly') };
}

function namedFailure({ rule, smallest, story }: FoundFailure): NamedAnomaly {
  return { name: rule, runId: (story ?? smallest)?.runId };
}
