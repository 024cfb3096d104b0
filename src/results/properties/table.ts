// The table of properties, with which every summary, page and certificate opens.

import type { Property } from '../../core/contracts/property.js';
import { DETAILS, OF_CLIENTS, OF_CLUSTER } from '../../core/contracts/property-catalogue.js';
import { NEEDS_STEPS } from '../../core/contracts/raft-properties.js';
import { count, grouped } from '../../core/kernel/count.js';
import { BUG_REPLAY_PROFILE } from '../store/bugs.js';
import type { CampaignRecord } from '../store/campaign-record.js';
import { type PropertyCount, type PropertyRow, type PropertyStatus, runsOf } from '../store/properties.js';
import { casesLackingFor } from './cases.js';
import type { JudgedRun } from './claim.js';
import { countProperties } from './count.js';

/** Every table of a cluster has these rows. The text says why, if no run had a check for one. */
const EXPECTED: readonly (readonly [Property, string])[] = [
  [OF_CLIENTS.linearizability, 'needs a workload that checks it, such as register'],
  [OF_CLUSTER.conformance, NEEDS_STEPS],
  [OF_CLUSTER.service, 'the system promises no time limit (assay docs steady-service)'],
];

/** The table of one run. It is empty if no check has given a result. */
export function propertiesOfRun(run: JudgedRun): PropertyRow[] {
  return tableOf(countProperties(run), false);
}

/** The table of a campaign. It is empty if no run has ended. */
export function propertiesOfCampaign(campaign: CampaignRecord): PropertyRow[] {
  return tableOf(campaign.properties ?? [], replaysBesideRuns(campaign) === 0).map((row) => {
    const lacks = row.status === 'holds' && casesLackingFor(row.name, campaign);
    return lacks ? { ...row, status: 'partly', summary: `${row.summary}; ${lacks}` } : row;
  });
}

/** Replays of stored bugs break properties too, but are not among the runs that the campaign counts. */
export function replaysBesideRuns({ bugs, profile }: CampaignRecord): number {
  return bugs && profile !== BUG_REPLAY_PROFILE ? bugs.replays.reduce((sum, { tries }) => sum + tries, 0) : 0;
}

function tableOf(counts: readonly PropertyCount[], countsRuns: boolean): PropertyRow[] {
  if (counts.length === 0) return [];
  const has = ({ name }: Property): boolean => counts.some((each) => each.name === name);
  // An imported history has no check of crashes, and no cluster for which the other rows could be enabled.
  // Counts of nothing but failures do not tell what else was checked.
  const missing =
    has(OF_CLUSTER.noCrashes) && counts.some(({ runs }) => !runs.broken)
      ? EXPECTED.filter(([property]) => !has(property))
      : [];
  const rows = [...counts.filter((each) => !isStandIn(each, counts)), ...missing.map(withoutCheck)].map((each) => {
    const status = statusOf(each);
    return { ...each, status, summary: summaryOf(each, status, countsRuns) };
  });
  return mostImportantFirst(rows);
}

/** A user's check that is skipped in a run names no property there, and gets a row under its own name. */
function isStandIn({ name, runs }: PropertyCount, counts: readonly PropertyCount[]): boolean {
  const wasSkipped = Object.keys(runs).every((outcome) => outcome === 'unchecked');
  return wasSkipped && counts.some((other) => other.name !== name && other.checks.includes(name));
}

function withoutCheck([property, unchecked]: readonly [Property, string]): PropertyCount {
  const nothing = { checks: [], runs: {}, evidence: {}, partialEvidence: {}, violations: [], known: 0, excused: 0 };
  return { ...property, ...nothing, lacks: { unchecked } };
}

function statusOf(property: PropertyCount): PropertyStatus {
  const { broken, undecided, held = 0, partly = 0 } = property.runs;
  if (broken) return 'broken';
  if (undecided) return 'undecided';
  if (held + partly === 0) return 'unchecked';
  return 2 * held > runsOf(property) ? 'holds' : 'partly';
}

function summaryOf(property: PropertyCount, status: PropertyStatus, countsRuns: boolean): string {
  const { runs, lacks, violations, known } = property;
  const inRuns = (times = 0): string => (countsRuns ? ` in ${count(times, 'run')}` : '');
  switch (status) {
    case 'holds':
      return [describeEvidence(property.evidence), ...describeExcused(property)].join('; ');
    case 'broken':
      return `broken${inRuns(runs.broken)}${known === runs.broken ? ', as known' : ''}: ${violations.join(', ')}`;
    case 'undecided':
      return `undecided${inRuns(runs.undecided)}: ${lacks.undecided}`;
    case 'partly':
      return runs.held
        ? `judged in ${grouped(runs.held)} of ${count(runsOf(property), 'run')}`
        : `${describeEvidence(property.partialEvidence)}; ${lacks.partly}`;
    case 'unchecked':
      return `not checked: ${lacks.unchecked ?? 'its check had nothing to examine'}`;
  }
}

/** "2 findings to review", "104 expected effects": each if the property has any. */
export function describeExcused({ excused, expected = 0 }: PropertyCount): string[] {
  return [
    ...(excused > expected ? [`${count(excused - expected, 'finding')} to review`] : []),
    ...(expected > 0 ? [count(expected, 'expected effect')] : []),
  ];
}

/** "68,008 operations" */
export function describeEvidence(evidence: PropertyCount['evidence']): string {
  return Object.entries(evidence)
    .map(([unit, times]) => count(times, unit))
    .join(' and ');
}

const namesOf = (properties: Readonly<Record<string, Property>>): string[] =>
  Object.values(properties).map(({ name }) => name);

/** The properties of protocols and of users take the place of `undefined`, in the order in which their checks list them. */
const ORDER = [undefined, ...namesOf(OF_CLUSTER), ...namesOf(OF_CLIENTS), ...namesOf(DETAILS)];

/** Linearizability leads. If it was not checked, so does the main property that clients had instead. */
function mostImportantFirst(rows: readonly PropertyRow[]): PropertyRow[] {
  const placeOf = ({ name }: PropertyRow): number => ORDER.indexOf(ORDER.includes(name) ? name : undefined);
  const sorted = rows.toSorted((left, right) => placeOf(left) - placeOf(right));
  const ofClients = sorted.filter(({ name }) => namesOf(OF_CLIENTS).includes(name));
  const leading = [
    ofClients.find(({ status }) => status !== 'unchecked'),
    ofClients.find(({ name }) => name === OF_CLIENTS.linearizability.name),
  ];
  return [...new Set([...leading.flatMap((row) => row ?? []), ...sorted])];
}
