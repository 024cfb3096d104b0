// The cases of Paxos, Zab and Viewstamped Replication. Most are Raft's, under the rules of `spec/quorum`.
import { type CaseDefinition, serves, some, UNANNOUNCED } from './case.js';

interface Own
  extends Pick<CaseDefinition, 'rule' | 'properties'>,
    Partial<Omit<CaseDefinition, 'rule' | 'properties'>> {
  /** What differs for Zab, which always elects the node with the best log. */
  readonly ofZab?: Partial<CaseDefinition>;
}

/** Each epoch of Zab has connections of its own, so no message arrives in a later one. */
const NOT_ZAB = ['paxos', 'vsr'] as const;

/** A leader's next update must not take the place of a chosen one. */
function takesOver(node: string, voter: string): string {
  return `${node} or ${voter} is elected; ${serves(node, voter).replace(/^.*?;/, '')}`;
}

function row(property: CaseDefinition['properties'][number], mistakes: string, rule: string, more?: Partial<Own>): Own {
  return { rule, properties: [property], mistakes: mistakes.match(/\S+/g) ?? [], ...more };
}

/** S2 is the only node beside S1 that has accepted the update, and does not know that it is chosen. */
const keptBy = (node: string, crash: string) => ({ script: `${UNANNOUNCED}; ${crash}; ${takesOver('S3', node)}` });

/** The same, and a further way for nodes without a disk. They stall the first, unless they take part before they have recovered. */
function keptOrRecoveredBy(node: 'S1' | 'S2', crash: string): Partial<Own> {
  const { script } = keptBy(node, crash);
  const recovery =
    node === 'S2'
      ? `S2 recovers from S1 and S3; ${takesOver('S3', 'S2')}`
      : `S3 or S1 is elected?; S3 commits 1 with S1?; S2 or S3 is elected; S1 recovers from S2 and S3; ${takesOver('S1', 'S3')}`;
  return { script: [script, `${UNANNOUNCED}; ${crash}; ${recovery}`] };
}

/** S3 has promised S2, and accepted nothing from it, when an entry of S1 reaches it. */
const promisedBefore = (crash: string) => ({
  protocols: NOT_ZAB,
  script: `S1 pauses; S2 is elected by S3!; ${crash}; S1 resumes; write 1 at S1; S1 offers its log to S3; S3 has rejected S1
           then; S1 commits 1 with S3; S2 commits 1 with S3; read at S2 with S3`,
});

/** S1 has the longer log, and S3 that of the later epoch. */
const RIVAL_LOGS =
  'write 3 at S1; S2 or S3 is elected; S2 commits 1 with S3; write 1 at S2; S2 replicates to S3; the clients give up!';

const READ_AT_DEPOSED = 'S1 pauses; S2 or S3 is elected; S2 commits 1 with S3; read at S1; S1 resumes!; read at S1';

const LATE_ENTRY = row('PromiseKept', 'accepts-old-ballots', 'A node accepts no proposal of an earlier epoch.', {
  protocols: NOT_ZAB,
});

/** By name. Without a script, a case has that of Raft's case. */
const CASES: Readonly<Record<string, Own>> = {
  'deposed-leader': LATE_ENTRY,
  'late-entries-at-follower': LATE_ENTRY,
  'late-entries-at-leader': LATE_ENTRY,
  'term-after-crash': row(
    'PromiseKept',
    'forgets-promise',
    'A promise survives a crash.',
    promisedBefore('S3 restarts'),
  ),
  'vote-after-power-failure': row(
    'PromiseKept',
    'promise-unsynced',
    'A promise is on disk before it is sent.',
    promisedBefore('S3 loses power; S3 restarts'),
  ),
  'entry-after-crash': row(
    'PromiseComplete',
    'forgets-acceptance',
    'An acceptance survives a crash.',
    keptOrRecoveredBy('S2', 'S2 restarts!'),
  ),
  'entry-after-power-failure': row(
    'PromiseComplete',
    'acceptance-unsynced',
    'A value is on disk before it is accepted.',
    keptOrRecoveredBy('S2', 'S2 loses power!; S2 restarts'),
  ),
  'entry-of-leader-after-crash': row(
    'ChosenKept',
    'forgets-acceptance',
    "A leader's own acceptance survives a crash.",
    keptOrRecoveredBy('S1', 'S1 restarts!'),
  ),
  'entry-during-sync': row(
    'PromiseComplete',
    'acceptance-unsynced',
    'A node accepts no value that it is still syncing.',
  ),
  'shorter-log': row('ChosenKept', 'proposes-own-value', 'A new leader gets a chosen value that it lacks.', {
    script: `${UNANNOUNCED}; ${serves('S3', 'S2')}`,
    ofZab: { rule: 'A node that lacks a chosen value is not elected.', ...keptBy('S2', '') },
  }),
  'new-leader-keeps-entries': row(
    'ChosenKept',
    'ignores-own-acceptances',
    'A new leader keeps what only it has accepted.',
  ),
  'longer-older-log': row('ChosenKept', 'takes-lowest-ballot', 'A new leader takes the value of the latest epoch.', {
    properties: ['ChosenKept', 'Agreement'],
    script: `${RIVAL_LOGS}; ${serves('S1', 'S3')}`,
    ofZab: { script: `${RIVAL_LOGS}; ${takesOver('S1', 'S3')}` },
  }),
  'commit-alone': row('CommitQuorum', 'commits-alone', 'A leader commits nothing that only it has accepted.'),
  'commit-by-half': row(
    'CommitQuorum',
    'half-is-enough',
    'What two of four nodes commit, the other two cannot replace.',
  ),
  'commit-by-minority': row('CommitQuorum', 'counts-acceptances-twice', 'Fewer nodes than a quorum commit nothing.'),
  'late-acknowledgement-at-leader': row(
    'CommitQuorum',
    'counts-old-acceptances',
    'A leader counts no acceptance of an earlier epoch.',
    {
      protocols: NOT_ZAB,
      nodes: 5,
      script({ election, commit }) {
        if (election > 4 || commit < 2) return [];
        const few = some('S4 S5 S3', commit - 2);
        return `write 1 at S1; hold the acknowledgement from S2 to S1; S3 is elected by S4 and S5 and S1
                S1 is elected by ${some('S4 S5 S3', Math.max(2, election - 1))}; release!; ${few && `S1 replicates to ${few}`}
                S1 has committed nothing`;
      },
    },
  ),
  'minority-of-the-votes': row(
    'ElectionQuorum',
    'counts-promises-twice',
    'Fewer nodes than a quorum elect no leader.',
    {
      properties: ['ElectionQuorum', 'OneLeader'],
    },
  ),
  'late-vote-at-candidate': row(
    'ElectionQuorum',
    'counts-old-promises',
    'A node counts no promise for an earlier epoch.',
    { protocols: NOT_ZAB },
  ),
  'read-at-follower': row(
    'Linearizability',
    'follower-reads-locally',
    'A follower answers no read from a state that is behind.',
  ),
  'read-at-deposed-leader': row(
    'Linearizability',
    'reads-locally',
    'A leader confirms that it still leads before it answers a read.',
    {
      script: `${READ_AT_DEPOSED}; S1 still leads`,
      // Zab's pings name no epoch.
      ofZab: { script: `${READ_AT_DEPOSED}; S1 was behind` },
    },
  ),
  'read-with-minority': row('Linearizability', 'reads-locally', 'Fewer nodes than a quorum do not confirm a read.'),
  hole: row('ChosenKept', 'stops-at-hole', 'A new leader keeps the values behind a hole.', {
    protocols: ['paxos'],
    script: `S1 leaves a hole in the log of S2!; S3 or S2 is elected; S3 commits 3 with S2; read at S3 with S2; S3 has answered the read`,
  }),
  'acceptance-without-promise': row(
    'PromiseComplete',
    'accepting-keeps-promise',
    'A node that has accepted a ballot without promising it does not replace that value by one of an earlier ballot.',
    {
      protocols: ['paxos'],
      nodes: 5,
      // S5 may refuse the earlier ballot, or accept it and still report the later one. Neither it nor S1 may help to elect S2.
      script({ election, commit }) {
        if (election > 3 || commit > 4) return [];
        const backers = some('S5 S3 S4', Math.max(1, commit - 1));
        // A node that campaigns promises by itself, so S5 must hear from a leader all the time.
        return `closed links lose their messages; S1 keeps S5 as a follower; S2 is elected by S3 and S4
                S1 loses S5 as a follower; S2 commits 1 with ${backers}; write 1 at S1; S1 sends its log to S5!
                S1 is elected by ${some('S5 S4', Math.max(1, election - 1))}; S1 commits 1 with ${some('S5 S4 S3', Math.max(1, commit - 1))}
                read at S1 with S5 and S4 and S3; S1 has answered the read`;
      },
    },
  ),
  'ballot-after-crash': row(
    'OneValue',
    'reuses-ballot',
    'A restarted leader proposes nothing else in its old ballot.',
    {
      protocols: ['paxos'],
      script: ['hold the syncs of S1; write 1 at S1; S1 loses power!', 'write 1 at S1; S1 crashes!'].map(
        (crash) => `${crash}; S1 restarts; ${serves('S1', 'S3')}`,
      ),
    },
  ),
};

/** The stages of Zab's synchronization, each with the message that ends it. */
const STAGES = {
  'new-epoch': 'LEADERINFO is delivered',
  promise: 'ACKEPOCH is sent',
  history: 'NEWLEADER is delivered',
  acceptance: 'ACK is sent',
  commit: 'UPTODATE is delivered',
};

/** S2 synchronizes a follower that lacks committed values, or that has others. That one then meets the third node. */
const OF_ZAB = Object.entries(STAGES).flatMap(([stage, until]): [string, Own][] => {
  const lacking = `S1 commits 2 with S2; S2 is elected by S3 until ${until}!`;
  const ahead = `write 2 at S1; S2 or S3 is elected; S2 commits 1 with S3; S2 is elected by S1 until ${until}!`;
  const crashing = (start: string, node: string) =>
    ['loses power', 'crashes'].map((how) => `${start}; ${node} ${how}; ${node} restarts`);
  return Object.entries({
    'crash-at': ['a crash of the follower', ...crashing(lacking, 'S3')],
    'new-leader-at': ['a change of the leader', lacking],
    'truncation-until': ['a crash of a follower with other values', ...crashing(ahead, 'S1')],
  }).map(([name, [what, ...ways]]) => [
    `${name}-${stage}`,
    row('ChosenKept', '', `Chosen values survive ${what} once ${until}.`, {
      protocols: ['zab'],
      ...(`${name}-${stage}` === 'crash-at-promise' && { properties: ['ChosenKept', 'PromiseKept'] as const }),
      script: ways.map((way) => `${way}; ${takesOver('S3', 'S1')}`),
    }),
  ]);
});

export function quorumCases(ofRaft: readonly CaseDefinition[]): CaseDefinition[] {
  return [...Object.entries(CASES), ...OF_ZAB].flatMap(([name, { ofZab, ...own }]): CaseDefinition[] => {
    const { script = '', nodes, specifiedBy = [] } = ofRaft.find((each) => each.name === name) ?? {};
    const syncs = specifiedBy.filter((rule) => rule === 'PersistentBeforeAnswer');
    const [section = ''] = own.properties;
    const shared: CaseDefinition = {
      name,
      section,
      script,
      nodes,
      specifiedBy: syncs,
      checkedBy: [section],
      // No message shows what a new leader reports to itself.
      harms: section === 'PromiseComplete' ? ['ChosenKept'] : section === 'Linearizability' ? [section] : [],
      mistakes: [],
      protocols: [...NOT_ZAB, 'zab'],
      ...own,
    };
    return ofZab
      ? [
          { ...shared, protocols: NOT_ZAB },
          { ...shared, protocols: ['zab'], ...ofZab },
        ]
      : [shared];
  });
}
