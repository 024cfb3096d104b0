import { applyStep, type EventContext, type RecordedEvent } from './context.js';
import { KnownLog } from './known-log.js';
import type { PossibleState } from './possible-state.js';
import { ANY_RANGE, atLeast, describeRange, exactly, includes } from './range.js';
import { PARTIAL_RULES } from './rules.js';
import { recoveredLog } from './starts.js';
import { TRACE_REQUIREMENTS } from './trace-requirements.js';

/**
 * Handles an `InstallSnapshot`: the node must have received the snapshot, and the snapshot must not end before its
 * commit index (Figure 13).
 */
export function onInstallSnapshot(at: EventContext, event: RecordedEvent<'InstallSnapshot'>): void {
  const { node } = at;
  const { index, term, log } = event;
  // The snapshot may replace durable entries beyond it. Without its index, only the committed ones surely stay.
  const kept = index ?? Math.min(...node.states.map(({ commit }) => commit.from));
  node.recoveredUnseen.lastIndex ||=
    index === undefined || (log === undefined && kept < (node.durable?.lastIndex ?? 0));
  node.keepsOnly(kept + (log?.length ?? 0));
  if (index === undefined) {
    node.states = node.states.map((state) => ({
      ...state,
      log: KnownLog.unknown,
      commit: atLeast(state.commit.from),
      applied: ANY_RANGE,
    }));
    return;
  }
  const received = node.offeredSnapshot >= index;
  const strict = node.receives && at.observations.messagesTell('lastIncludedIndex');
  const installed = log === undefined || term === undefined ? undefined : recoveredLog(at, { index, term }, log);
  applyStep(at, {
    rule: PARTIAL_RULES.installSnapshot,
    isChecked: strict,
    did: `installed a snapshot up to index ${index}`,
    to: (state) => {
      if (strict && !received)
        return 'not to install this snapshot, because it had received no snapshot that reaches that far';
      if (index < state.commit.from)
        return `not to install a snapshot that ends before its commit index ${state.commit.from}`;
      return {
        ...state,
        log: installed ?? KnownLog.unknown.open(0, atLeast(index)),
        commit: exactly(index),
        applied: exactly(index),
      };
    },
    claim: (state) => ({
      ...state,
      log: installed ?? KnownLog.unknown,
      commit: exactly(index),
      applied: exactly(index),
    }),
  });
  node.snapshotIndex = Math.max(node.snapshotIndex, index);
}

/**
 * Allows for an unrecorded snapshot installation, if the node has applied up to `index` and its recorded steps do not
 * explain that. The step is then excused. Does nothing if the trace would have shown an installation.
 */
export function allowUnrecordedInstall(at: EventContext, index: number): void {
  const { node, event } = at;
  const { observed, states } = node;
  if (at.observations.showsInstalledSnapshots(observed)) return;
  if (node.keepsLeading && !node.unseenSinceElection.has('applied')) return;
  const isExplained = ({ commit, applied }: PossibleState) =>
    (index <= commit.to || !observed.has('commits')) && (index <= applied.to || event.name !== 'Apply');
  if (states.some(isExplained)) return;
  at.findings.excuse(node, event, {
    rule: PARTIAL_RULES.apply,
    did: `skipped entries up to index ${index}`,
    by: 'an unrecorded InstallSnapshot',
    needs: TRACE_REQUIREMENTS.skippedEntries,
  });
  node.become(
    states.map((state) => ({
      ...state,
      log: state.log.open(state.commit.from, atLeast(state.commit.from)),
      commit: { from: state.commit.from, to: Math.max(state.commit.to, index) },
      applied: { from: state.applied.from, to: Math.max(state.applied.to, index) },
    })),
  );
}

/**
 * Handles a `TakeSnapshot` or `Compact`: a snapshot may cover only committed entries, and only those may be dropped
 * from the log (§7).
 */
export function checkSnapshotIndex(at: EventContext, event: RecordedEvent<'TakeSnapshot' | 'Compact'>): void {
  const { node } = at;
  const { index, term } = event;
  if (index === undefined) return;
  const { observed } = node;
  const isTaken = event.name === 'TakeSnapshot';
  if (!isTaken) {
    node.snapshotIndex = Math.max(node.snapshotIndex, index);
    // Skip the check if the compaction may be for a leader's snapshot. A node may drop its log before it records the
    // installation, or without recording it.
    if (!observed.has('appends') || observed.installed.has(index) || observed.installed.has(undefined)) return;
  }
  applyStep(at, {
    rule: isTaken ? PARTIAL_RULES.takeSnapshot : PARTIAL_RULES.compact,
    isChecked: observed.has('appends') || observed.has('commits'),
    did: `${isTaken ? 'took a snapshot' : 'dropped its log'} up to index ${index}${term === undefined ? '' : ` of term ${term}`}`,
    to: (state) => {
      const { log, commit } = state;
      if (index > log.lastIndex.to && observed.has('appends'))
        return `to end its snapshot at or before index ${log.lastIndex.to}, where its log ends`;
      if (index > commit.to && observed.has('commits')) {
        return `to end its snapshot at or before index ${commit.to}, its commit index`;
      }
      const own = log.termAt(index, Number.POSITIVE_INFINITY);
      if (term !== undefined && !includes(own, term))
        return `to end its snapshot with its own entry of term ${describeRange(own)}`;
      // Learn nothing about the commit index from a compaction: a process may drop entries that an earlier process
      // committed, before it knows its own commit index.
      if (!isTaken) return state;
      const reached = { from: Math.max(commit.from, index), to: Math.max(commit.to, index) };
      return { ...state, log: log.reaching(index), commit: reached };
    },
    claim: (state) => state,
  });
}
