import { entriesOf } from '../log.js';
import { nodeName } from '../specification.js';
import { appending } from './actions.js';
import { each, extend, type RaftAction, type Setting } from './extend.js';
import type { NewEntry } from './guards.js';
import { COMMIT_NEVER_FALLS } from './handlers.js';
import type { RaftSpecification } from './raft.js';
import { appliedIndex, type Entry, firstLacking, type Server, snapshotIndexOf } from './server.js';
import { valueName } from './words.js';

export interface StateMachineVariables {
  readonly lastApplied: number;
  /** The state of the state machine: the values that it executed, in order. */
  readonly executed: readonly number[];
  /** Sessions whose request was executed, in ascending order. Each value is the only request of its own session. */
  readonly sessions: readonly number[];
  /**
   * In a trace, a hash of the state replaces `executed` and `sessions`. Undefined if the trace has shown no hash since
   * the state last changed.
   */
  readonly stateHash: number | undefined;
}

/** Entries that a server applies in one step. */
interface Applied {
  readonly from: number;
  readonly entries: readonly Entry[];
  readonly stateHash?: number | undefined;
}

export interface SessionsBookkeeping {
  /** Number of retries by clients so far. */
  readonly retries: number;
}

type StateMachine = Pick<StateMachineVariables, 'executed' | 'sessions'>;

const EMPTY: StateMachine = { executed: [], sessions: [] };

/** Client sessions (thesis §6.3): the state machine remembers executed requests, and executes a retry only once. */
export function sessions(base: RaftSpecification, { bounds, defect }: Setting): RaftSpecification {
  const { retries = 1, stateHashes = false } = bounds;
  const deduplicates = defect !== 'no-deduplication' && defect !== 'deduplicates-on-append';

  const execute = ({ executed, sessions }: StateMachine, { value }: Entry): StateMachine => {
    if (value === null) return { executed, sessions };
    if (sessions.includes(value))
      return deduplicates ? { executed, sessions } : { executed: [...executed, value], sessions };
    return { executed: [...executed, value], sessions: [...sessions, value].sort((left, right) => left - right) };
  };

  /** The state machine after it was restored from the server's snapshot. */
  const restored = (node: Server): StateMachineVariables => {
    const lastApplied = snapshotIndexOf(node);
    const { executed, sessions } = stateHashes ? EMPTY : entriesOf(node.log, 1, lastApplied).reduce(execute, EMPTY);
    return {
      lastApplied,
      executed,
      sessions: defect === 'snapshot-omits-sessions' ? [] : sessions,
      stateHash: undefined,
    };
  };

  const allowed = (node: Server): string =>
    appliedIndex(node) < node.commitIndex
      ? `to apply the entries of its log from index ${appliedIndex(node) + 1} up to ${node.commitIndex}`
      : 'to apply nothing, because it has applied everything up to its commit index';

  const apply: RaftAction<Applied> = {
    name: 'Apply',
    section: 'Figure 2, §5.3',
    statement: 'If commitIndex > lastApplied: increment lastApplied, apply log[lastApplied] to the state machine.',
    choices({ log, lastApplied = 0 }) {
      const from = lastApplied + 1;
      return from > log.length ? [] : [{ from, entries: entriesOf(log, from, from) }];
    },
    guards: [
      {
        name: 'NextCommitted',
        statement: 'The entries follow the last one that was applied, and are committed.',
        holds: (node, { from, entries }) =>
          from === appliedIndex(node) + 1 && from + entries.length - 1 <= node.commitIndex,
        allows: allowed,
      },
      {
        name: 'AppliesOwnLog',
        statement: "The entries are those of the server's log.",
        holds: ({ log }, { from, entries }) => firstLacking(log, from, entries) === undefined,
        allows: allowed,
      },
    ],
    effect(node, { from, entries, stateHash }) {
      node.lastApplied = from + entries.length - 1;
      node.stateHash = stateHash;
      if (!stateHashes) Object.assign(node, entries.reduce(execute, machineOf(node)));
    },
  };

  const requested = appending((known) => known !== null);
  const clientRetry: RaftAction<NewEntry> = {
    name: 'ClientRetry',
    section: '§8, thesis §6.3',
    statement: 'A leader appends a value again, because a client that received no answer has retried its request.',
    ...requested,
    choices(node, self, shared) {
      const executed = defect === 'deduplicates-on-append' ? machineOf(node).sessions : [];
      const offered = (shared.retries ?? 0) < retries ? requested.choices(node, self, shared) : [];
      return offered.filter(({ entry }) => !executed.includes(entry.value as number));
    },
    note: (shared) => ({ ...shared, retries: (shared.retries ?? 0) + 1 }),
  };

  return extend(base, {
    restarted: restored,
    shared: { retries: 0 },
    actions: [apply, clientRetry],
    changes: {
      AcceptAppendEntriesRequest: COMMIT_NEVER_FALLS,
      ...each(base, ['InstallSnapshot'], {
        effect(node, _, { unmet }) {
          if (!unmet) Object.assign(node, restored(node));
        },
      }),
    },
    invariants: [
      {
        name: 'ExactlyOnce',
        section: 'thesis §6.3',
        statement: 'No state machine executes a request twice, even if the log contains it twice.',
        violation({ nodes }) {
          for (const [server, { executed = [] }] of nodes.entries()) {
            const twice = executed.find((value, position) => executed.indexOf(value) < position);
            if (twice !== undefined) return `${nodeName(server)} executed ${valueName(twice)} twice`;
          }
          return undefined;
        },
      },
      {
        name: 'AppliedStatesAgree',
        section: '§5.4.3',
        statement: 'State machines that have applied the same number of entries are in the same state.',
        violation({ nodes }) {
          for (const [server, node] of nodes.entries()) {
            const other = nodes.findIndex(
              (each) =>
                each.lastApplied === node.lastApplied &&
                (`${each.executed}` !== `${node.executed}` ||
                  `${each.sessions}` !== `${node.sessions}` ||
                  (each.stateHash ?? node.stateHash) !== (node.stateHash ?? each.stateHash)),
            );
            if (other < 0) continue;
            return `${nodeName(server)} and ${nodeName(other)} have both applied ${node.lastApplied} entries, but are in different states`;
          }
          return undefined;
        },
      },
    ],
    words: {
      node: ({ lastApplied, executed = [], sessions = [] }) => ({
        lastApplied: `${lastApplied}`,
        executed: executed.map(valueName).join(' ') || 'nothing',
        sessions: sessions.map(valueName).join(' ') || 'none',
      }),
    },
  });
}

function machineOf({ executed = [], sessions = [] }: Server): StateMachine {
  return { executed, sessions };
}
