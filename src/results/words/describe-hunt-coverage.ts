import { describeCommands } from '../../checkers/test-commands/command-counts.js';
import { OWN_WORKLOAD_LABEL } from '../../checkers/test-commands/own-workload.js';
import { runsAfterFaults } from '../../core/contracts/test-commands.js';
import { count, enumerated, grouped } from '../../core/kernel/count.js';
import { rewordForUsers } from '../../core/kernel/plain-words.js';
import { formatDuration, usFromMs } from '../../core/kernel/units.js';
import type { CampaignRecord } from '../store/campaign-record.js';
import type { HuntState, StandardScenariosState } from '../store/strategy-states.js';
import { SCENARIO_OUTCOMES, scenarioOutcomesOf } from '../verdict/scenario-outcomes.js';
import { describeAllNights, describeMemoryWarning } from './describe-nights.js';
import { describeNeverTried } from './describe-sources.js';
import { describeScenarioOutcome, describeUnplayedScenarios } from './describe-unplayed-scenarios.js';

/** Says in a few lines what the verdict of a hunt is worth. Empty for other campaigns, and for hunts of older releases. */
export function describeHuntCoverage(record: CampaignRecord): string[] {
  const { search, hunt } = record;
  const { classics: scenarios, commands } = hunt ?? {};
  if (!search || !(scenarios ?? commands)) return [];
  const kinds = Object.entries(search.faultKinds ?? {})
    .filter(([, faults]) => faults > 0)
    .sort(([left, many], [right, more]) => more - many || left.localeCompare(right));
  const total = kinds.reduce((sum, [, faults]) => sum + faults, 0);
  const byKind = kinds.map(([kind, faults]) => `${grouped(faults)} ${kind}`).join(', ');
  const isOwn = commands && Object.keys(commands.counts).length === 0;
  const parts = [
    ...(search.episodes ? [count(search.episodes, 'episode')] : []),
    isOwn ? OWN_WORKLOAD_LABEL : count(search.operations, commands ? 'test command' : 'operation'),
    total > 0 ? `${count(total, 'confirmed fault')} (${byKind})` : 'no fault',
  ];
  return [
    `Tested: ${enumerated(parts)}.`,
    ...(search.spared
      ? [
          `Assay left a node out of a fault ${count(search.spared, 'time')}, because the run already had the maximum number of faulty nodes.`,
        ]
      : []),
    ...(scenarios ? [describeStandardScenarios(record, scenarios)] : []),
    ...[describeUnplayedScenarios(record) ?? []].flat(),
    ...[describeNeverTried(record) ?? [], describeMemoryWarning(record) ?? [], describeAllNights(record) ?? []].flat(),
    ...(commands && !isOwn ? describeRun(commands) : []),
  ];
}

function describeRun({ counts, closed }: NonNullable<HuntState['commands']>): string[] {
  const hasClosing = Object.keys(counts).some(runsAfterFaults);
  const gaps = Object.entries(counts).flatMap(([name, { succeeded }]) => (succeeded === 0 ? name : []));
  return [
    `Commands: ${describeCommands(counts)}.`,
    ...(gaps.length > 0
      ? [
          `Gap: ${enumerated(gaps)} never exited with 0, so what ${gaps.length > 1 ? 'they check' : 'it checks'} is untested.`,
        ]
      : []),
    ...(hasClosing ? [`${count(closed, 'run')} reached an eventually_ or finally_ command.`] : []),
  ];
}

function describeStandardScenarios(record: CampaignRecord, { completed }: StandardScenariosState): string {
  const when = completed ? ` by run ${completed.run}, after ${formatDuration(usFromMs(completed.wallMs))}` : '';
  const unplayed = scenarioOutcomesOf(record).filter(({ outcome }) => outcome !== 'ran');
  if (unplayed.length === 0) return `All standard fault scenarios ran${when}.`;
  const parts = SCENARIO_OUTCOMES.flatMap((wanted) => {
    const names = unplayed.flatMap(({ name, outcome }) => (outcome === wanted ? rewordForUsers(name) : []));
    return names.length > 0 ? `${names.join(', ')} (${describeScenarioOutcome(wanted, record)})` : [];
  });
  return `Standard fault scenarios that did not run${record.hunt?.classics?.earlier?.length ? ' tonight' : ''}: ${parts.join('; ')}.${completed ? ` All other scenarios ran${when}.` : ''}`;
}
