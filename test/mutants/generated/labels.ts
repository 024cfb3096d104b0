/**
 * Why a generated mutant survives. All labels are model-labelled, from the source and with the hunt's result known.
 *
 * A mutant is `harmless` if it keeps every promise of the system: safety, an answer to each request, service after
 * faults, and memory and files that do not grow with the load. It may change nothing at all, or cost some messages or
 * time. Any other is a `miss`, however rare its trigger is.
 */
export type Label = { readonly harmless: string } | { readonly miss: string };

/** By the id of the mutant. The hunt was tuned on the samples of seeds 1 and 2, but not on that of the default seed, 3. */
export const LABELS: Readonly<Record<string, Label>> = {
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
  'raft/follower.handleAppendEntries-3d3335': {
    harmless: 'The sender steps down because of the term, and never reads the hint.',
  },
  'raft/replication.replicate-d29f63': {
    harmless: '`sendAppendEntries` starts the snapshot instead. Some entries are sent in vain.',
  },
  'raft/replication.replicate-55cc89': {
    harmless: '`sendAppendEntries` starts the snapshot instead. Some entries are sent in vain.',
  },
  'raft/commitment.advanceCommit-eba91a': { harmless: 'Each commit takes a snapshot, as with `--snapshot-entries 1`.' },
  'raft/persistence.isDurable-479fef': { harmless: 'An answer waits for the end of the step, or for the next write.' },
  'raft/replication.heartbeatTimerFired-4828f6': {
    harmless: 'The probe has no entries. Its answer has the same effect.',
  },
  'raft/replication.progressOf-190090': {
    miss: 'An acknowledgement from before a node was wiped counts. It must be late by a removal and an addition.',
  },
  'raft/election.restartElectionTimer-4ee8fa': {
    harmless: 'The timer still fires. An older deadline delays an election by less than a timeout.',
  },
  'raft/quorum.reachedBy-741e3c': { harmless: 'Equal values change places.' },
  'raft/log.lastIndexOfTerm-b74e58': { harmless: 'The leader goes back further, so more entries are sent.' },
  'raft/log.lastIndexOfTerm-ba375c': { harmless: 'The search goes on, and finds nothing.' },
  'raft/membership-requests.add-845963': {
    miss: 'A change cancels one that waits for another node. The nemesis asks again.',
  },
  'raft/commitment.advanceLeaderCommit-1b7c97': { harmless: '`advanceCommit` makes the same test.' },
  'raft/replication.progressOf-67729e': {
    miss: "Only the time of sending then tells an earlier term's answer. That fails after a reboot, and simulated clocks survive one.",
  },
  'raft/replication.progressOf-78cb73': {
    miss: "Only the time of sending then tells an earlier term's answer. That fails after a reboot, and simulated clocks survive one.",
  },
  'raft/replication.recordMatch-c8526d': { harmless: 'The leader counts again, and finds nothing new.' },
  'raft/leadership-transfer.beginTransfer-78240b': {
    miss: 'A second transfer during the first is never answered. Nobody asks for two.',
  },
  'raft/reads.add-6d91df': { harmless: 'Each read gets a round of its own.' },
  'raft/log.configurationIndex-f29e8a': {
    harmless: 'A leader commits entry 1 before any change, and an overwritten entry 1 has none to drop.',
  },
  'raft/reads.broadcast-8fc81e': { harmless: 'The leader sends heartbeats that it could have saved.' },
  'raft/election.handleRequestVote-b8e5e4': { harmless: 'A node with an empty log answers at the end of the step.' },
  'raft/clients.abandonRequests-c9a329': { miss: 'Abandoned requests stay in memory. No check counts them.' },
  'raft/progress.advanceMatch-f898af': { harmless: 'The same value is assigned.' },
  'raft/membership-requests.takeAll-de445e': {
    miss: 'An abandoned change is made when the node leads again. The nemesis has asked for the same by then.',
  },
  'raft/membership-requests.takeCommitted-0f738e': {
    harmless: 'One answered request for each node stays, and its further replies are dropped.',
  },
  'raft/progress.advanceMatch-4cda3f': { harmless: 'At worst, entries are sent again.' },
  'raft/reads.beginLeadership-5efda9': {
    harmless: 'After a transfer, the node confirms each read with a round of heartbeats.',
  },
  'raft/log.reset-6e3419': {
    miss: 'A cached slice outlasts a snapshot that replaces the log. The same range must be asked for next.',
  },
  'raft/reads.holdsLease-ddb490': {
    miss: 'A lease is used only after a transfer has ended it. No run had a failed transfer with leases and a read.',
  },
  'raft/persistence.recovered-a30269': { harmless: 'The next change of the log sets it right.' },
  'raft/configuration.hasMade-66dad1': {
    miss: 'A joint configuration that is to stay ends at once. No check sees how long it lasts.',
  },
  'raft/membership.changeConfiguration-c99f42': {
    miss: 'A joint configuration that is to stay ends at once. No check sees how long it lasts.',
  },
  'raft/membership.abandonChanges-e38e18': {
    miss: 'A deposed leader never answers a request for a change. The nemesis asks the next one.',
  },
  'raft/log.reset-f20cfe': {
    miss: 'A configuration outlasts a snapshot that replaces the log. It must lie beyond that snapshot.',
  },
  'raft/persistence.flush-17db06': { harmless: 'An empty list replaces an empty one.' },
  'raft/membership.requestChange-bb5058': { harmless: 'The host drops a reply to no request.' },
  'raft/persistence.flush-bad0f8': { harmless: 'The node sometimes syncs although it has written nothing.' },
  'pbft/retransmission.resendVotes-47f492': {
    harmless: 'The receiver drops a missing vote, and one of an earlier view.',
  },
  'pbft/retransmission.handleStatus-cad1aa': { harmless: 'A replica that lags gets help one STATUS sooner.' },
  'pbft/peer-statuses.add-9ecba7': { harmless: 'A replica that lags gets help one STATUS later.' },
  'pbft/state-transfer.poll-5d227f': { harmless: 'A chunk may be asked for twice.' },
  'pbft/view-change.enterView-2073e2': {
    miss: 'A replica accepts pre-prepares above its watermark. It must lag by a checkpoint when the view begins.',
  },
  'pbft/authentication.isAuthenticRequest-7ade39': {
    miss: 'Any MAC of a client passes. No run in the time had a forged request with MACs.',
  },
  'pbft/well-formed.roomLeft-c7599f': { harmless: 'The room stays negative to the end of the loop.' },
  'pbft/batches.clientExtra-c08e19': { harmless: 'The check of the whole request rejects the same.' },
  'pbft/requests.add-6927e5': { harmless: 'A repeated request is relayed again, and moves to the end of the queue.' },
  'pbft/checkpointing.learnStable-1924ee': { harmless: 'One more slot stays until the state arrives.' },
  'pbft/checkpointing.handleCheckpoint-1c2f06': {
    miss: 'With a full window, requests wait for the next one or for a view change. Under load, the next one comes.',
  },
  'pbft/certificates.isValidViewChange-d7b62c': {
    miss: 'A VIEW-CHANGE with a false proof of its checkpoint passes. No run in the time had one.',
  },
  'pbft/well-formed.MAX_VALUE-8cbb96': { harmless: 'A value may have one more character.' },
  'pbft/clients.replyError-4c03de': {
    miss: 'A refused request is never answered. Clients take the replica for a silent one.',
  },
};
