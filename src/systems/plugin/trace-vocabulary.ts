import type { CheckResult } from '../../core/contracts/checker.js';
import type { TraceEvent } from '../../core/history/trace.js';

/**
 * Words that a complete trace must contain. With `given`, they are required only if the trace contains one of the words
 * in `given`.
 *
 * A word is a step (`Vote`), a sent or received message (`Send Commit`), a field of either (`Commit.view`), a flag
 * (`RequestVote.preVote=true`), or a broken rule (`refused SendAgain`).
 */
interface Expected {
  readonly given?: readonly string[];
  readonly words: readonly string[];
}

const message = (type: string, fields = ''): string[] => [
  ...[`Send ${type}`, `Receive ${type}`],
  ...fields.split(' ').flatMap((field) => (field === '' ? [] : `${type}.${field}`)),
];

/** Words of a protocol part that not every run reaches: if one of them occurs, all must. */
const together = (...words: string[]): Expected => ({ given: words, words });

const ROLES = ['UpdateTerm', 'BecomeFollower', 'BecomeCandidate', 'BecomeLeader'];
const VOTE = 'view sequence digest replica';

const EXPECTED = {
  raft: [
    {
      words: [
        ...ROLES,
        ...['RequestVote', 'AppendEntries'].flatMap((type) => [...message(type), ...message(`${type}Response`)]),
      ],
    },
    together('BecomePreCandidate', 'RequestVote.preVote=true'),
    { given: ['BecomePreCandidate'], words: ['RequestVoteResponse.preVote'] },
    {
      given: ['AppendEntriesResponse.success=false'],
      words: message('AppendEntriesResponse', 'prevLogIndex conflictTerm conflictIndex'),
    },
    together(
      'InstallSnapshot',
      ...message('InstallSnapshot', 'lastIncludedIndex lastIncludedTerm offset data done'),
      ...message('InstallSnapshotResponse', 'lastIncludedIndex nextOffset installed'),
    ),
    { given: ['refused ReadIndex'], words: ['ReadRequest'] },
    together(...message('TimeoutNow')),
    { given: ['refused NoRequestsInTransfer'], words: ['ResumeLeadership'] },
  ],
  pbft: [
    { words: ['PrePrepare', 'Prepare', 'Commit'].flatMap((type) => message(type, VOTE)) },
    together('TakeCheckpoint', 'StabilizeCheckpoint', ...message('Checkpoint', 'sequence digest replica')),
    together('StartViewChange', ...message('ViewChange', 'view stable proof prepared prePrepared replica')),
    together('EnterView', ...message('NewView', 'view viewChanges prePrepares replica')),
    { given: ['EnterView'], words: ['StartViewChange'] },
    together('InstallState', ...message('StateChunk')),
    together('LearnDecision', 'Receive Decided'),
    { given: ['refused SendAgain'], words: message('Status') },
  ],
  'parallel-raft': [
    {
      words: [
        ...[...ROLES, 'AdoptLog', 'ExecuteEntries.stateHash'],
        ...message('AskForVote', 'term mergeTerm completeTo'),
        ...message('AnswerVote', 'term granted mergeTerm executedTo placed'),
        ...message('SendLog', 'term from placed snapshot committedTo committedBeyond'),
        ...message('SendEntries', 'term placed committedTo committedBeyond'),
        ...message('ReportEntries', 'term merged completeTo beyond'),
      ],
    },
    { given: ['refused Replicate'], words: ['TakeSnapshot'] },
  ],
} satisfies Record<string, readonly Expected[]>;
export type SurveyedProtocol = keyof typeof EXPECTED;

/**
 * The kinds of steps, messages and fields that occur in a trace. A kind that never occurs may be one that the nodes do
 * not record.
 */
export class TraceVocabulary {
  private readonly seen = new Set<string>();

  note(event: TraceEvent): void {
    const fields: Readonly<Record<string, unknown>> = 'message' in event ? Object(event.message) : event;
    const owner = 'message' in event ? fields.type : event.name;
    this.seen.add('message' in event ? `${event.name} ${owner}` : event.name);
    for (const [field, value] of Object.entries(fields)) {
      this.seen.add(`${owner}.${field}`);
      if (typeof value === 'boolean') this.seen.add(`${owner}.${field}=${value}`);
    }
  }

  /** The words that a complete trace would contain but this one lacks. Their absence may explain these anomalies. */
  missing(protocol: SurveyedProtocol, anomalies: CheckResult['anomalies']): string[] {
    const has = (word: string) => this.seen.has(word) || anomalies.some(({ kind }) => word === `refused ${kind}`);
    const expected: readonly Expected[] = EXPECTED[protocol];
    const words = expected.flatMap(({ given, words }) => (given?.some(has) === false ? [] : words));
    return [...new Set(words)].filter((word) => !has(word));
  }
}
