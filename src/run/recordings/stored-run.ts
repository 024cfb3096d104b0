import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { Checker } from '../../core/contracts/checker.js';
import type { MemberChanges } from '../../core/contracts/member-changes.js';
import type { System } from '../../core/contracts/system.js';
import type { BackendTraits } from '../../core/contracts/traits.js';
import { type NodeId, nodeIdsOfRun } from '../../core/kernel/ids.js';
import { recordedFile } from '../../core/reading/recorded-file.js';
import { readFaults } from '../../results/store/event-reader.js';
import { HISTORY_FILE, RunFolder } from '../../results/store/results.js';
import type { RunRecord } from '../../results/store/run-record.js';
import { type Catalogue, findSystem, traitsOf } from '../catalogue/catalogue.js';
import { catalogueForJudging } from '../catalogue/overridden-plugins.js';
import { parseOptions } from '../catalogue/parse-options.js';
import { completeReads } from '../catalogue/plugin-results.js';
import { changesIn } from '../context/trackers/changed-members.js';

/** A stored run with the plugins that it had, to be judged again. */
export interface StoredRun {
  readonly record: RunRecord;
  readonly catalogue: Catalogue;
  readonly system: System;
  readonly systemOptions: Record<string, unknown>;
  readonly nodes: readonly NodeId[];
  readonly traits: BackendTraits;
  readonly traceCheckers: readonly Checker[];
  readonly memberChanges: MemberChanges | undefined;
  /** Whether the trace checkers also need the faults from the history. */
  readonly needsFaults: boolean;
}

export async function openStoredRun(folder: string, all: Catalogue): Promise<StoredRun> {
  const record = await new RunFolder(folder).readRecord();
  const { options, steadyClocks = false } = record;
  const catalogue = await catalogueForJudging(record, all);
  const system = findSystem(options, catalogue);
  const systemOptions = parseOptions(`system ${system.name}`, system.options, options.systemOptions);
  const nodes = nodeIdsOfRun(options);
  const traits = traitsOf(options.backend, catalogue);
  const history = recordedFile(join(folder, HISTORY_FILE));
  // Claim virtual time only if the history exists. The checkers then judge the nodes' timers, and need the history to
  // know which faults disturbed them.
  const virtualTime = record.virtualTime === true && existsSync(history);
  const memberChanges = record.memberChanges ?? (await changesInFormat1(history, record, nodes, system));
  const context = { nodes, options: systemOptions, inOrder: traits.orderedTraces, steadyClocks, virtualTime };
  const traceCheckers = system.traceCheckers({
    ...context,
    ...(memberChanges && { memberChanges: () => memberChanges }),
  });
  return {
    record,
    catalogue,
    system,
    systemOptions,
    nodes,
    traits,
    traceCheckers: completeReads(traceCheckers, 'trace'),
    memberChanges,
    needsFaults: virtualTime,
  };
}

/** Format 1 may not have recorded the changes of members. If the history is gone, they are all that its removals can have done. */
async function changesInFormat1(
  history: string,
  { counts, upgradedFrom }: RunRecord,
  nodes: readonly NodeId[],
  system: System,
): Promise<MemberChanges | undefined> {
  const removals = counts.faults['remove-member']?.injected;
  if (upgradedFrom !== 1 || removals === undefined) return undefined;
  if (!existsSync(history)) {
    const wipes = nodes.flatMap((node) => Array.from({ length: removals }, () => ({ node, timeUs: 0 })));
    return { firstUs: 0, fewestVoters: 1, wipes };
  }
  return changesIn(await readFaults(history), nodes.length, system);
}
