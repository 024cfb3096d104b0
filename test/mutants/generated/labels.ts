/**
 * Why a generated mutant survives. All labels are model-labelled, from the source.
 *
 * A mutant is `harmless` if it keeps every promise of the system: safety, an answer to each request, service after faults, and memory and files
 * that do not grow with the load. It may change
 * nothing at all, or cost some messages or time. Any other is a `miss`, however rare its trigger is.
 */
export type Label = { readonly harmless: string } | { readonly miss: string };

/** By the id of the mutant. */
export const LABELS: Readonly<Record<string, Label>> = {
  // Seeds 1 and 2, with which the hunt was mended.
  'raft/conflict-hint.MESSAGE_VERSIONS-b085f3': { harmless: 'Nothing reads `first`.' },
  'raft/leadership-transfer.transferTimerFired-661fde': {
    harmless: 'The next acknowledgement begins the waiting change of the members.',
  },
  'raft/log.termAt-5c48ea': {
    miss: 'Nodes exchange snapshots without end. The first run takes longer than the budget.',
  },
  'raft/membership.useConfiguration-8df6ed': {
    harmless: 'Only a leader uses its progress, and a new one clears it first.',
  },
  'raft/progress.advanceMatch-438a1e': { harmless: 'At worst, one entry is sent again.' },
  'raft/replication.heartbeatTimerFired-0deb92': { harmless: 'The leader sends heartbeats that it could have saved.' },
  'pbft/authentication.authenticRequest-97121b': {
    harmless: 'Clients always sign, and a signature is accepted where MACs would do.',
  },
  'pbft/normal-case.handlePrePrepare-491510': {
    harmless: 'Only a metric counts one more, and then the function returns.',
  },
  'pbft/state-transfer.peerIndex-8fe3be': {
    harmless: 'The first request for a state goes to nobody. The next poll asks the first peer.',
  },
  'pbft/view-change.beginView-2e994b': {
    miss: 'A primary that cannot select yet starts no timer. That needs MACs and claims that decide nothing, which no run had.',
  },
  'raft/compaction.installSnapshot-6faa71': {
    harmless: 'The node counts less of its log as durable until the next write ends, so answers wait a little.',
  },
  'raft/incoming-snapshot.add-3f5bc9': {
    harmless: 'The data is emptied anyway, so the next chunk meets the same state.',
  },
  'raft/log.compact-0fa759': { harmless: 'A compaction changes no entry, so the cached slice stays right.' },
  'raft/log.firstIndexOfTermAt-c43586': { harmless: 'The hint is one index earlier, so one more entry is sent.' },
  'raft/log.snapshotTaken-f42685': {
    harmless: 'The log remembers changes of the members that are committed. The latest one is the same.',
  },
  'raft/membership-requests.hasCaughtUp-9f8cfd': {
    harmless: 'A leader has a progress for each member, so the default is never used.',
  },
  'raft/persistence.afterTrace-f3e43d': { harmless: 'The next line returns the same list.' },
  'raft/persistence.isIdle-87eee4': {
    harmless: 'Effects wait in pairs, so the shortcut is never taken. `flush` decides the same.',
  },
  'raft/persistence.takeRecords-53803b': { harmless: 'The lines after the shortcut return the same records.' },
  'raft/persistence.unwrittenFrom-9f07dc': { harmless: '`recovered` sets it before anything reads it.' },
  'raft/progress.probeFrom-01e99f': {
    harmless: 'One place of the window stays taken until the next entries are acknowledged.',
  },
  'raft/raft.emitted-371460': { harmless: '`begin` sets it before anything reads it.' },
  'raft/raft.start-70bc0b': {
    harmless: 'A new node waits one election timeout before it votes, as a restarted one does.',
  },
  'raft/records.NO_SNAPSHOT-f8efad': { harmless: 'A node without a snapshot never sends or writes one.' },
  'raft/replication.handleAppendEntriesResponse-a36f91': {
    harmless: 'The leader ignores hints and searches by halves, as version 1 does.',
  },
  'raft/replication.handleAppendEntriesResponse-c4f368': { harmless: 'At worst, the probe begins one entry earlier.' },
  'pbft/batches.clientExtra-62b169': { harmless: 'The check of the types below rejects a missing field too.' },
  'pbft/checkpoint-votes.add-406a81': {
    harmless: 'A replica that lags drops some CHECKPOINTs. The others send them again, or the proof.',
  },
  'pbft/normal-case.becomePrepared-e9b70d': { harmless: 'A certificate may have one more valid PREPARE.' },
  'pbft/pbft.status-12443a': {
    harmless: 'During a view change, the status says follower, still without a leader. No replica or client reads it.',
  },
  'pbft/peer-statuses.add-bc0229': { harmless: 'A replica that lags gets help one STATUS sooner.' },
  'pbft/peer-statuses.add-fdbf04': { harmless: 'A replica that lags gets help one STATUS sooner.' },
  'pbft/state-fetching.handleStateChunk-e30add': {
    harmless: 'The replica may install a proven state that it already has.',
  },
  'pbft/state-transfer.addChunk-8ce7f5': {
    harmless: 'A duplicate of the first chunk begins the transfer again. The limit on polls still holds.',
  },
  'pbft/well-formed.MAX_CLIENT-b0b059': { harmless: 'The name of a client may have one more character.' },
  'raft/persistence.flush-7e9477': {
    miss: 'After its first snapshot, a node writes its whole state again and again. No check counts writes.',
  },
  'raft/configuration.hasMade-b6aeb9': {
    miss: 'A joint configuration that is to stay ends at once. No check sees how long it lasts.',
  },
  'raft/replication.recordMatch-0e2aa7': {
    miss: 'A leader that has removed itself sends entries once more. `raft-steps` rejects that, but no run of this hunt had it.',
  },
  'pbft/well-formed.isOperation-bd0507': {
    miss: 'A malformed operation passes if its client has signed it. No client sends one.',
  },
  'pbft/clients.handleClientRequest-fe84d5': {
    miss: 'A replica that recovers never answers a read-only request. Clients take it for a silent one.',
  },
  'pbft/normal-case.executeCommitted-d69534': {
    miss: 'A restart forgets batches that only DECIDEDs brought. A stale read needs that, a restart and read-only reads at once.',
  },
  'pbft/checkpointing.makeStable-ca53fb': {
    miss: 'A replica forgets a later proven checkpoint, so its watermarks go back. That needs one that lags by two checkpoints.',
  },
};
