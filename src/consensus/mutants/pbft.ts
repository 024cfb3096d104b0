import { type KillHint, type Mutant, switchesOf } from '../../contracts/mutant.js';
import { type BugName, type Bugs, NO_BUGS } from '../pbft/index.js';

const pbft = (name: string, bug: BugName, summary: string, origin: string, kill: KillHint): Mutant<BugName> => ({
  name,
  summary,
  origin,
  bug,
  kill,
});

/** Long enough for several rounds of faults. */
const SHORT = { timeLimitMs: 12_000 } as const;
/** The same with more concurrent operations. */
const BUSY = { timeLimitMs: 12_000, rate: 400, concurrency: 20 } as const;
/** For faults that begin at once. */
const BRIEF = { timeLimitMs: 2000, rate: 50, recoveryMs: 5000 } as const;

/** Timeouts that allow many view changes in a brief run. */
const HASTY = { viewChangeTimeoutMs: 100, retryMs: 50, statusMs: 30 } as const;

/** The primary dies while another replica is cut off, so the view change needs one that has fallen behind. */
const LAGGARD_NEEDED = {
  nemesis: 'partition:shape=isolate-one,duration=500ms,interval=100ms,kill:target=leader,duration=600ms,interval=300ms',
  options: { authentication: 'macs', viewChangeTimeoutMs: 150, retryMs: 50, statusMs: 30, checkpointInterval: 5 },
  load: BRIEF,
  noticedBy: 'steps',
} as const;

/** A batch prepares at a traitor alone, and a later view orders another one in its place. */
const STALE_CERTIFICATE = {
  nemesis:
    'byzantine:behaviour=stale-certificate,nodes=n4,duration=20s,interval=10ms,partition:shape=isolate-one,duration=300ms,interval=150ms',
  options: { viewChangeTimeoutMs: 100, retryMs: 50, statusMs: 30 },
  load: { ...BRIEF, timeLimitMs: 4000, rate: 25 },
  noticedBy: 'steps',
} as const;

export const PBFT_MUTANTS: readonly Mutant<BugName>[] = [
  // Normal case
  pbft(
    'pbft-prepare-digest-view-ignored',
    'countsPreparesOfOtherDigests',
    'a replica counts the PREPAREs for a sequence number whatever their view and digest',
    'consensus guide, item S8; analog: hyperledger-archives/sawtooth-pbft commit beb1bc2 (votes grouped by view only, not block)',
    { nemesis: 'byzantine:behaviour=equivocate,nodes=n1', load: SHORT, noticedBy: 'steps' },
  ),
  pbft(
    'pbft-commit-rebroadcast-per-prepare',
    'commitsPerPrepare',
    'a replica sends its COMMIT again for every PREPARE that arrives after the quorum',
    'consensus guide, item S8; bft-smart/library commit 3d9803f6 (re-sent ACCEPT after more WRITEs)',
    { nemesis: 'packet:kind=duplicate', nodes: 7, load: SHORT, noticedBy: 'steps' },
  ),
  pbft(
    'pbft-self-commit-counted-unprepared',
    'countsOwnCommitUnprepared',
    'a replica counts its own COMMIT before it has prepared the batch and sent that COMMIT',
    'consensus guide, item S9',
    { nemesis: 'packet:kind=loss', load: SHORT, noticedBy: 'steps' },
  ),
  pbft(
    'pbft-duplicate-votes-counted',
    'countsDuplicateVotes',
    'a replica counts votes, not voters: two votes of one replica count as two',
    'raijin issue #7 (VIEW-CHANGE pushed without dedup); analog xnnyygn/xraft #27',
    { nemesis: 'packet:kind=duplicate', load: SHORT, noticedBy: 'steps' },
  ),
  pbft(
    'pbft-accept-conflicting-preprepare',
    'acceptsConflictingPrePrepare',
    'a backup accepts a second, different pre-prepare for the same view and sequence number, and sends a PREPARE for it',
    "FISCO-BCOS PR #5249 list: ''Proposal hash equivocation'' (FIB-142 group, title only)",
    { nemesis: 'byzantine:behaviour=twin+equivocate,nodes=n1', load: SHORT, noticedBy: 'steps' },
  ),
  pbft(
    'pbft-digest-not-checked',
    'trustsDigest',
    'a replica does not check that a batch matches the digest that replicas vote on',
    'FISCO-BCOS PR #5168 (FIB-130: outer index trusted without cross-check)',
    { nemesis: 'byzantine:behaviour=wrong-digest,nodes=n1', load: SHORT, noticedBy: 'trace' },
  ),
  pbft(
    'pbft-client-request-not-verified',
    'trustsRequests',
    'replicas order requests without verifying that the client sent them',
    'bft-smart commits 582141cf (unsigned requests), 61484c19 (stop accepting values which had not been proposed)',
    { nemesis: 'byzantine:behaviour=tamper-request,nodes=n1', load: SHORT, noticedBy: 'history' },
  ),
  pbft(
    'pbft-request-replay',
    'executesReplays',
    'a request that has been executed is executed again if the primary orders it again',
    'bft-smart commits 7e4de7f6, 067ee920 (malicious leader replay)',
    { nemesis: 'byzantine:behaviour=replay-old-view,nodes=n1', load: SHORT, noticedBy: 'trace' },
  ),
  pbft(
    'pbft-client-accepts-first-reply',
    'clientAcceptsFirstReply',
    'a client accepts the first reply instead of waiting for f+1 equal ones',
    'sawtooth-rfcs PR #19 discussion of the f+1 reply rule',
    { nemesis: 'byzantine:behaviour=collude', load: SHORT, noticedBy: 'history' },
  ),
  pbft(
    'pbft-readonly-small-quorum',
    'clientReadsWithWeakQuorum',
    'a client accepts f+1 equal replies to an unordered read instead of waiting for a quorum',
    "context: Berger et al. ''Making Reads in BFT SMR Fast, Linearizable, and Live'' (abstract)",
    { nemesis: 'partition:shape=halves', nodes: 6, options: { reads: 'read-only' }, load: SHORT, noticedBy: 'history' },
  ),
  pbft(
    'pbft-readonly-starves-ordered-ops',
    'tellsNoDecisions',
    'a replica that waits alone for a later view never learns what the others executed: if a traitor also lies to a client, the client never gets equal replies from a quorum',
    "Berger et al. SRDS'21, arXiv 2107.11144 abstract (20-year-old liveness flaw in PBFT's read-only optimization)",
    {
      nemesis:
        'byzantine:behaviour=forged-sender,nodes=n5,stay=true,duration=20s,interval=200ms,partition:shape=isolate-one,duration=7s,interval=4s',
      nodes: 5,
      options: { reads: 'read-only', checkpointInterval: 1000, logWindow: 2000 },
      load: SHORT,
      noticedBy: 'availability',
    },
  ),
  pbft(
    'pbft-execute-out-of-order',
    'executesOutOfOrder',
    'a replica executes a committed batch although an earlier one is missing',
    'FISCO-BCOS PR #5167 (FIB-128)',
    { nemesis: 'packet:kind=loss', options: { batchesInFlight: 4 }, load: SHORT, noticedBy: 'trace' },
  ),
  pbft(
    'pbft-no-high-watermark',
    'noHighWatermark',
    'a backup accepts sequence numbers above the high watermark',
    "bluzelle/swarmDB PR #358 (''upper bound ... has been removed'')",
    { nemesis: 'byzantine:behaviour=lying-checkpoint,nodes=n1', load: SHORT, noticedBy: 'steps' },
  ),
  pbft(
    'pbft-early-votes-dropped',
    'dropsEarlyVotes',
    'a replica drops votes that arrive before their pre-prepare, and nobody sends them again',
    'bft-smart commit 7326d316 (replica stuck if accepts precede propose); hyperledger-labs/SmartBFT PR #558 (node left with useless prepare/commit)',
    { nemesis: 'packet:kind=reorder,kill', load: SHORT, noticedBy: 'steps' },
  ),
  pbft(
    'pbft-no-client-broadcast-fallback',
    'noTimerForRelayedRequests',
    "a backup that relays a client's request starts no timer for it, so the primary can ignore clients",
    'related timer bugs: bft-smart commits 9d484851, 435333bb',
    { nemesis: 'byzantine:behaviour=silent,nodes=n1,stay=true', load: SHORT, noticedBy: 'availability' },
  ),
  pbft(
    'pbft-amnesia-after-restart',
    'persistsNoVotes',
    'a replica does not write its votes to disk: after a restart it may vote for something else',
    'ArkEcosystem/mainsail PR #1449; bnb-chain/bsc #2598; onflow/flow-go PR #105; neo-project/neo-modules #780 (recovery after crash, view changed despite commits)',
    { nemesis: 'byzantine:behaviour=equivocate,kill', load: SHORT, noticedBy: 'steps' },
  ),
  pbft(
    'pbft-quorum-2f1-when-n-not-3f1',
    'quorumOfTwoFaultyAndOne',
    'a quorum is 2f+1 replicas even if there are more than 3f+1',
    'celo-org/celo-blockchain issue #117 and arXiv 1901.07160 (IBFT 5.2.1: n=5 needs 4, not 3)',
    { nemesis: 'byzantine:behaviour=equivocate', nodes: 5, load: SHORT, noticedBy: 'steps' },
  ),
  pbft(
    'pbft-simple-majority-quorum',
    'quorumOfMajority',
    'a quorum is a simple majority',
    'celo #117 discussion (overlap must be f+1, not 1)',
    { nemesis: 'byzantine:behaviour=collude', nodes: 7, load: SHORT, noticedBy: 'steps' },
  ),
  pbft(
    'pbft-execute-on-prepared',
    'executesPrepared',
    'a replica executes a batch as soon as it is prepared, without waiting for COMMITs',
    'neo-project/neo PR #320/#422 (commit phase added to dBFT after fork analysis)',
    { nemesis: 'partition', load: SHORT, noticedBy: 'steps' },
  ),
  pbft(
    'pbft-backup-proposes',
    'acceptsProposalsOfBackups',
    'a replica accepts a pre-prepare of a replica that is not the primary',
    'Castro & Liskov 4.2',
    { nemesis: 'byzantine:behaviour=usurp,nodes=n3,interval=200ms', load: BRIEF, noticedBy: 'steps' },
  ),
  // Authentication
  pbft(
    'pbft-unauthenticated-sender',
    'trustsSenders',
    'replicas do not authenticate messages: anybody can write in the name of another replica',
    "consensus guide, item S8; johnhenry/raijin issues #5, #6 (small project); sawtooth-pbft commit eabb82b (''any node not in the network'')",
    { nemesis: 'byzantine:behaviour=forged-sender', load: SHORT, noticedBy: 'trace' },
  ),
  pbft(
    'pbft-signer-differs-from-body-id',
    'trustsBodies',
    'a vote counts for the replica that it names, even if another one signed it',
    "sawtooth-pbft PR #115 (commit e7b4ba2, ''serious security issue'')",
    { nemesis: 'byzantine:behaviour=forged-sender', load: SHORT, noticedBy: 'trace' },
  ),
  pbft(
    'pbft-vote-type-not-signed',
    'signsNoType',
    'signatures do not cover the type of a vote: a PREPARE can be passed off as a COMMIT, and the reverse',
    "raijin issue #17 (measured); FISCO-BCOS PR #5249: FIB-134 ''Bind packetType into PBFT digest - protocol hardfork''",
    { nemesis: 'byzantine:behaviour=forged-sender', load: SHORT, noticedBy: 'trace' },
  ),
  pbft(
    'pbft-certificate-duplicate-signers',
    'countsSignaturesOfOne',
    'a certificate is valid even if one replica signed it several times',
    'sawtooth-pbft commit 58dca88 (implicit vote unverified); raijin issue #7',
    {
      nemesis:
        'byzantine:behaviour=bad-new-view,nodes=n2,duration=4s,interval=500ms,kill:target=leader,duration=400ms,interval=600ms',
      options: { viewChangeTimeoutMs: 100, batchesInFlight: 4 },
      load: SHORT,
      noticedBy: 'steps',
    },
  ),
  pbft(
    'pbft-mac-attack',
    'neverBelievesOthers',
    'a replica that cannot authenticate a request rejects it even after f+1 others have vouched for it',
    "Clement et al. NSDI'09 (Aardvark) abstract: one faulty client makes PBFT unusable",
    {
      nemesis: 'packet:kind=loss,interval=500ms',
      options: { authentication: 'macs', faultyClients: true },
      load: BRIEF,
      noticedBy: 'steps',
    },
  ),
  pbft(
    'pbft-type-confusion-crash',
    'crashesOnMalformed',
    'a malformed message crashes the replica that receives it',
    'sawtooth-pbft commit d7e7fca; bft-smart commit 8282b45f (unexpected REPLY breaks reply loop)',
    { nemesis: 'byzantine:behaviour=forged-sender', load: SHORT, noticedBy: 'availability' },
  ),
  // View changes
  pbft(
    'pbft-no-view-change',
    'noViewChange',
    'replicas never replace a primary',
    "consensus guide, item S10; bluzelle/swarmDB PR #188 (''view changes not yet implemented'' removed there)",
    { nemesis: 'byzantine:behaviour=silent,nodes=n1,stay=true', load: SHORT, noticedBy: 'availability' },
  ),
  pbft(
    'pbft-vc-drops-prepared',
    'dropsPrepared',
    'a VIEW-CHANGE omits the batches that its sender prepared',
    'raijin issue #8 (small project)',
    { nemesis: 'kill:target=leader', load: SHORT, noticedBy: 'steps' },
  ),
  pbft(
    'pbft-newview-unverified',
    'trustsNewView',
    'backups enter a new view without verifying its NEW-VIEW',
    'FISCO-BCOS PR #5168 (FIB-124), PR #2447; raijin issue #7; sawtooth-pbft commits e576ac7, 014efac',
    {
      nemesis: 'byzantine:behaviour=bad-new-view,nodes=n2,kill:target=leader,duration=600ms,interval=1s',
      options: { viewChangeTimeoutMs: 100 },
      load: SHORT,
      noticedBy: 'steps',
    },
  ),
  pbft(
    'pbft-view-goes-backwards',
    'viewGoesBack',
    'a replica obeys the NEW-VIEW of an earlier view and goes back to it',
    "raijin issue #18 (measured); sawtooth-pbft commit 014efac (''prevent re-use of an old NewView'')",
    {
      nemesis: 'byzantine:behaviour=replay-old-view,duration=20s,kill:target=leader,duration=600ms,interval=1s',
      options: { viewChangeTimeoutMs: 100 },
      load: SHORT,
      noticedBy: 'steps',
    },
  ),
  pbft(
    'pbft-vc-not-highest-view-certificate',
    'takesLowestView',
    'if different batches prepared for one sequence number, a new view proposes the one of the lowest view, not of the highest',
    "celo-org/celo-blockchain PR #366 (''PREPARED block with the highest round number'')",
    STALE_CERTIFICATE,
  ),
  pbft(
    'pbft-vc-keeps-voting-in-old-view',
    'votesInOldView',
    'a replica goes on voting in a view after its VIEW-CHANGE has left it',
    'sawtooth-pbft commit 5af51a2; neo PR #320 discussion (vote after change view / change view after commit)',
    {
      nemesis: 'packet:kind=delay,links=all,delay=60ms',
      options: { viewChangeTimeoutMs: 150 },
      load: SHORT,
      noticedBy: 'steps',
    },
  ),
  pbft(
    'pbft-vc-quorum-counted-on-wrong-set',
    'countsWatermarksOfSome',
    'a new primary counts only the VIEW-CHANGEs with the latest checkpoint when it looks for a quorum that agrees on a sequence number',
    'hyperledger-archives/fabric PR #1111',
    LAGGARD_NEEDED,
  ),
  pbft(
    'pbft-vc-no-timeout-backoff',
    'noBackOff',
    'the timeout does not grow from one failed view change to the next',
    'symptom: hyperledger-archives/fabric issues #917, #1741',
    {
      nemesis: 'packet:kind=delay',
      options: { viewChangeTimeoutMs: 10 },
      load: { timeLimitMs: 3000, recoveryMs: 3000 },
      noticedBy: 'availability',
    },
  ),
  pbft(
    'pbft-vc-no-join-on-f1',
    'noJoin',
    'a replica does not join a view change that f+1 others have started',
    'celo PR #366 (f+1 round change rule), sawtooth-pbft commit 0c3cfb4 context',
    { nemesis: 'packet:kind=loss', options: { viewChangeTimeoutMs: 150 }, load: SHORT, noticedBy: 'steps' },
  ),
  pbft(
    'pbft-vc-messages-not-retransmitted',
    'resendsNoViewChange',
    'messages of a view change are sent only once: a replica that missed one never gets it',
    'vmware/concord-bft PRs #704, #1282',
    {
      nemesis:
        'byzantine:behaviour=silent,nodes=n4,stay=true,packet:kind=loss,links=all,probability=0.4,kill:target=leader',
      options: { viewChangeTimeoutMs: 150 },
      load: SHORT,
      noticedBy: 'availability',
    },
  ),
  pbft(
    'pbft-decision-of-one',
    'believesOneDecision',
    'a replica believes a single other replica about what was executed, instead of f+1',
    "the rule of f+1 left out, as in 'pbft-client-accepts-first-reply'; the purpose of the message: Berger et al. SRDS'21, arXiv 2107.11144",
    {
      nemesis:
        'byzantine:behaviour=wrong-digest,nodes=n7,stay=true,interval=500ms,partition:shape=isolate-one,duration=3s,interval=1s',
      nodes: 7,
      load: SHORT,
      noticedBy: 'steps',
    },
  ),
  pbft(
    'pbft-vc-missing-request-body',
    'fetchesNoBatches',
    'a replica never asks for a batch that it lacks and a new view proposes',
    "hyperledger-archives/fabric issue #1984 (''indicates a serious bug'')",
    LAGGARD_NEEDED,
  ),
  pbft(
    'pbft-vc-gap-without-null-request',
    'leavesGaps',
    'a new view skips sequence numbers for which nothing was prepared, instead of proposing null requests',
    'bluzelle/swarmDB PR #358 (null pre-prepares signed by each node -> invalid NEWVIEW -> stall)',
    {
      nemesis:
        'packet:kind=loss,links=all,probability=0.4,duration=2s,interval=500ms,kill:target=leader,duration=300ms,interval=600ms',
      options: { viewChangeTimeoutMs: 100, batchesInFlight: 4 },
      load: BUSY,
      noticedBy: 'steps',
    },
  ),
  pbft(
    'pbft-vc-reexecutes-requests',
    'reexecutes',
    'a replica executes a batch again if a new view proposes it again',
    'context: fabric PR #1877',
    { nemesis: 'kill:target=leader', load: SHORT, noticedBy: 'trace' },
  ),
  pbft(
    'pbft-vc-commit-lock-livelock',
    'committedNeverLeaves',
    'a replica that has sent a COMMIT never starts a view change',
    'nspcc-dev/dbft formal-models/README.md (liveness locks of dBFT 2.0); neo-project/neo-modules #792 as referenced there',
    {
      nemesis: 'byzantine:behaviour=silent,nodes=n1,stay=true,packet:kind=loss,links=all,probability=0.4',
      options: { viewChangeTimeoutMs: 150 },
      load: SHORT,
      noticedBy: 'availability',
    },
  ),
  pbft(
    'pbft-vc-lock-without-unlock',
    'locksForEver',
    'a replica that has prepared a batch never accepts a different one from a new view',
    'Consensys quorum issue #305; celo issue #116, PR #200; 0xPolygon/pbft-consensus PRs #19, #82 (test cases); linera-protocol PR #891',
    {
      // A batch must prepare at a replica outside the quorum of the next view change, which puts another batch in its place.
      nemesis: 'power:target=majority,cue=ack,duration=70ms,interval=300ms,partition:duration=110ms,interval=100ms',
      options: { viewChangeTimeoutMs: 50, retryMs: 80, statusMs: 15, batchesInFlight: 4, batchIntervalMs: 4 },
      load: { ...BRIEF, timeLimitMs: 1500, rate: 200 },
      seeds: 20,
      noticedBy: 'steps',
    },
  ),
  pbft(
    'pbft-vc-reproposal-time-check',
    'rejectsOldProposals',
    'backups reject a batch that a new view proposes again, because it is too old',
    'hyperledger-indy/indy-plenum issue #1488 (pause 2 of 4 nodes for 30 min -> perpetual view change)',
    { nemesis: 'pause', load: SHORT, noticedBy: 'steps' },
  ),
  pbft(
    'pbft-vc-certificate-unverified',
    'trustsPreparedClaims',
    'replicas do not verify the prepared certificates in a VIEW-CHANGE',
    'Castro & Liskov 4.4',
    {
      nemesis: 'byzantine:behaviour=usurp,nodes=n3,interval=200ms,kill:target=leader,duration=600ms,interval=500ms',
      options: { viewChangeTimeoutMs: 100, retryMs: 100 },
      load: BRIEF,
      noticedBy: 'steps',
    },
  ),
  pbft(
    'pbft-newview-of-other-views',
    'takesViewChangesOfAnyView',
    'a NEW-VIEW may contain VIEW-CHANGEs for other views, which lack what has prepared since',
    'Castro and Liskov §4.4: the VIEW-CHANGEs must be valid for the new view',
    {
      nemesis:
        'byzantine:behaviour=fuzz,nodes=n2,duration=20s,interval=10ms,partition:shape=isolate-leader,duration=200ms,interval=50ms',
      options: { ...HASTY, checkpointInterval: 5, logWindow: 10 },
      load: BRIEF,
      noticedBy: 'steps',
    },
  ),
  pbft(
    'pbft-vc-timer-ignores-later-views',
    'timesOnlyOwnView',
    'replicas that are already at a later view do not count for the quorum that starts the timer of a view change',
    'Castro and Liskov §4.5.2, read literally, on a network that loses messages',
    {
      nemesis: 'partition:shape=random-links,duration=300ms,interval=10ms,kill:target=leader,duration=1s,interval=50ms',
      options: { ...HASTY, viewChangeTimeoutMs: 20, statusMs: 10 },
      load: BRIEF,
      noticedBy: 'steps',
    },
  ),
  // Checkpoints
  pbft(
    'pbft-ckpt-unstable-not-retransmitted',
    'resendsOnlyStable',
    'a CHECKPOINT is sent again only once it is stable: if too many are lost, the log fills up for ever',
    "Castro's thesis, on the retransmission of messages",
    {
      nemesis: 'packet:kind=loss,links=all,duration=20s,interval=10ms',
      options: { ...HASTY, checkpointInterval: 2, logWindow: 4 },
      load: BRIEF,
      noticedBy: 'steps',
    },
  ),
  pbft(
    'pbft-ckpt-stable-without-certificate',
    'stableAlone',
    'a replica treats its own checkpoint as stable at once, without a quorum',
    "Castro & Liskov 4.3; brief: ''checkpoint certificate missing''",
    { nemesis: 'partition', load: SHORT, noticedBy: 'steps' },
  ),
  pbft(
    'pbft-ckpt-gc-during-view-change',
    'forgetsDuringViewChange',
    'if a checkpoint becomes stable during a view change, the replica also forgets batches that it prepared after that checkpoint',
    'hyperledger-indy/indy-plenum PR #854',
    {
      // The first VIEW-CHANGE still has the batches. So the next view must fail too, or the replica must restart.
      nemesis:
        'partition:shape=isolate-leader,duration=310ms,interval=70ms,power:target=one,cue=message,duration=1ms,interval=25ms,packet:kind=loss,links=all,probability=0.2,duration=5s,interval=1ms',
      options: { ...HASTY, authentication: 'macs', checkpointInterval: 1, batchesInFlight: 4, batchRequests: 1 },
      load: BRIEF,
      noticedBy: 'trace',
    },
  ),
  pbft(
    'pbft-ckpt-state-transfer-unverified',
    'trustsState',
    'a replica installs the state that another one sends without checking that a quorum signed it',
    'FISCO-BCOS PR #5168 (FIB-127); bft-smart commit b63112bf (hasValidProof did not compare values); bft-smart issue #62',
    {
      nemesis:
        'byzantine:behaviour=lying-checkpoint,nodes=n1,duration=20s,interval=10ms,partition:shape=isolate-one,duration=400ms,interval=300ms',
      options: { checkpointInterval: 2, logWindow: 4, statusMs: 30 },
      load: BRIEF,
      noticedBy: 'trace',
    },
  ),
  pbft(
    'pbft-ckpt-laggard-never-recovers',
    'ignoresLaggards',
    'nobody tells a replica that has fallen behind about the latest stable checkpoint',
    'vmware/concord-bft PR #912; hyperledger-labs/SmartBFT issue #350; fabric issue #1857',
    {
      nemesis:
        'byzantine:behaviour=silent,nodes=n4,stay=true,interval=30s,partition:shape=isolate-one,duration=30s,interval=500ms',
      options: { checkpointInterval: 2, logWindow: 4 },
      load: SHORT,
      noticedBy: 'availability',
    },
  ),
  pbft(
    'pbft-ckpt-proof-not-relayed',
    'relaysNoProof',
    'replicas resend only their own CHECKPOINTs: if a traitor withholds its one, a replica that lags never fetches the state',
    'an earlier version of this reference PBFT',
    {
      nemesis: 'byzantine:behaviour=mute,nodes=n1,stay=true,duration=1ms,interval=30s',
      options: { checkpointInterval: 2, logWindow: 4, reads: 'read-only' },
      load: BRIEF,
      noticedBy: 'availability',
    },
  ),
  pbft(
    'pbft-ckpt-reply-cache-not-included',
    'omitsReplies',
    'checkpoints do not include the last replies to clients',
    'bft-smart commit 7c8c0837 (saving replies in DefaultRecoverable)',
    {
      nemesis: 'partition:shape=isolate-one,duration=2s,interval=1s',
      options: { checkpointInterval: 10, logWindow: 20 },
      load: SHORT,
      noticedBy: 'trace',
    },
  ),
];

/** The switches of the core, with the one of the named mutant on. Without a name, all are off. */
export function pbftBugs(name: string | undefined): Bugs {
  return switchesOf(PBFT_MUTANTS, NO_BUGS, name);
}
