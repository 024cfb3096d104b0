import { nodeName } from '../specification.js';
import { CHANGES } from './configurations.js';
import {
  type Change,
  each,
  extend,
  type RaftAction,
  type RaftGuard,
  type RaftHandler,
  type Setting,
} from './extend.js';
import { CURRENT_TERM, IS_LEADER, TERM_ENTERED, UP_TO_DATE } from './guards.js';
import type { Envelope, RaftMessage, RequestVoteRequest } from './messages.js';
import { isVoter } from './quorums.js';
import type { RaftSpecification } from './raft.js';
import { peersOf, type Server } from './server.js';
import { configurationInWords } from './words.js';

export interface TransferVariables {
  /** Only for a leader: the target of the transfer in progress; null while the leader accepts requests. */
  readonly transferTo: number | null;
  /** Only for a leader: whether it has told a server to campaign. If so, it holds no lease for the rest of the term. */
  readonly leaseGivenUp: boolean;
  /** Whether the leader of the current term has told the server to campaign. */
  readonly toldToCampaign: boolean;
}

export interface TimeoutNow extends Envelope {
  readonly type: 'TimeoutNow';
}

const NONE: TransferVariables = { transferTo: null, leaseGivenUp: false, toldToCampaign: false };

/**
 * The rules by which a leader accepts a client's request, all of which a transfer blocks. Some exist only with other
 * features.
 */
const REQUESTS = ['ClientRequest', 'ClientRetry', 'ReadRequest', ...CHANGES];

/**
 * Leadership transfer (thesis §3.10): the leader brings another server up to date and tells it to campaign at once. That
 * server needs no pre-votes, and the others vote for it although they hear from a leader (thesis §4.2.3). So the leader
 * gives up its lease first (thesis §6.4.1).
 */
export function transfer(base: RaftSpecification, { bounds, defect }: Setting): RaftSpecification {
  const noTransfer: RaftGuard = {
    name: 'NoTransfer',
    statement: 'The leader is not handing its leadership over.',
    holds: ({ transferTo }) => transferTo === null,
    allows: ({ transferTo }) =>
      `to take no requests while it hands its leadership over to ${nodeName(transferTo ?? 0)}`,
  };

  const transferLeadership: RaftAction<{ readonly to: number }> = {
    name: 'TransferLeadership',
    section: 'thesis §3.10',
    statement: 'A leader chooses the server that is to lead next, and takes no more requests.',
    choices: (node, self, { elections }) =>
      elections < bounds.elections ? peersOf(node, self).map((to) => ({ to })) : [],
    label: ({ to }) => `to ${nodeName(to)}`,
    guards: [
      IS_LEADER,
      {
        ...noTransfer,
        name: 'OneAtATime',
        allows: ({ transferTo }) => `to hand its leadership over to ${nodeName(transferTo ?? 0)} first`,
      },
      {
        name: 'ToOtherVoter',
        statement: 'The chosen server is another voter.',
        holds: (node, { to }, self) => to !== self && isVoter(node, to),
        allows: (node) => `to choose another voter of its configuration ${configurationInWords(node)}`,
      },
    ],
    effect(node, { to }) {
      node.transferTo = to;
    },
  };

  const timeoutNow: RaftAction<TimeoutNow> = {
    name: 'TimeoutNow',
    section: 'thesis §3.10',
    statement:
      'A leader that transfers its leadership tells the chosen server to campaign, once that server has its whole log. From then on it serves no reads by lease.',
    choices: (node, from, { elections }) =>
      elections < bounds.elections
        ? peersOf(node, from).map((to) => ({ type: 'TimeoutNow', from, to, term: node.currentTerm }))
        : [],
    guards: [
      IS_LEADER,
      CURRENT_TERM,
      {
        name: 'ToChosen',
        statement: 'The leader is handing its leadership over to the receiver.',
        holds: ({ transferTo }, { to }) => transferTo === to,
        allows: ({ transferTo = null }) =>
          transferTo === null
            ? 'to tell nobody to campaign, because it was not handing its leadership over'
            : `to tell only ${nodeName(transferTo)} to campaign`,
      },
      {
        name: 'HasWholeLog',
        statement: "The receiver has acknowledged the leader's whole log.",
        holds: (node, { to }) => !lacksEntries(node, to),
        allows: ({ log, matchIndex }, { to }) =>
          `to tell ${nodeName(to)} to campaign only once that node has acknowledged index ${log.length}; it had acknowledged ${matchIndex[to]}`,
      },
    ],
    effect(node, message, { sends }) {
      node.leaseGivenUp = defect !== 'keeps-lease-in-transfer';
      sends.push(message);
    },
  };

  const resumeLeadership: RaftAction = {
    name: 'ResumeLeadership',
    section: 'thesis §3.10',
    statement: 'A leader takes requests again if the transfer has not succeeded within about an election timeout.',
    guards: [
      IS_LEADER,
      {
        name: 'InTransfer',
        statement: 'The leader is handing its leadership over.',
        holds: ({ transferTo }) => transferTo !== null,
        allows: () => 'to stay leader, because it was not handing its leadership over',
      },
    ],
    effect(node) {
      node.transferTo = null;
      if (defect === 'lease-back-after-transfer') node.leaseGivenUp = false;
    },
  };

  const handleTimeoutNow: RaftHandler<TimeoutNow> = {
    name: 'HandleTimeoutNow',
    section: 'thesis §3.10',
    statement:
      'When the current leader tells a server to campaign, the server need not wait for an election timeout or for pre-votes.',
    on: ['TimeoutNow'],
    guards: [TERM_ENTERED],
    conditions: [CURRENT_TERM],
    effect(node, _, { unmet }) {
      if (unmet || node.state === 'Leader') return;
      node.state = 'Follower';
      node.toldToCampaign = true;
    },
  };

  const keepsLease: RaftGuard = {
    name: 'LeaseNotGivenUp',
    statement: 'The leader has told no server to campaign in this term.',
    holds: ({ leaseGivenUp }) => !leaseGivenUp,
    allows: () => 'to serve no more reads by lease in this term, because it told another node to campaign',
  };
  const notTold: RaftGuard<RaftMessage> = {
    name: 'NotTold',
    statement: 'The leader has not told the candidate to campaign.',
    holds: (_, message) => !isTold(message),
  };
  const blindly: Change<RequestVoteRequest> = {
    conditions: [
      { ...UP_TO_DATE, holds: (node, request, self) => isTold(request) || UP_TO_DATE.holds(node, request, self) },
    ],
  };

  return extend(base, {
    restarted: () => NONE,
    actions: [transferLeadership, timeoutNow, resumeLeadership],
    handlers: [handleTimeoutNow],
    changes: {
      ...each(base, REQUESTS, { guards: [noTransfer] }),
      ...each(base, ['LeaseRead'], { guards: [noTransfer, keepsLease] }),
      ...each(base, ['IgnoreVoteRequest'], { guards: [notTold] }),
      ...(defect === 'votes-for-target-blindly' && { HandleRequestVoteRequest: blindly }),
      // Reset the transfer on election as well as in `UpdateTerm`, because a leader can become a follower without
      // entering a later term.
      BecomeLeader: { effect: (node) => Object.assign(node, { transferTo: null, leaseGivenUp: false }) },
      UpdateTerm: { effect: (node) => Object.assign(node, NONE) },
      RequestVote: {
        effect(node, _, step) {
          if (node.toldToCampaign) step.sends = step.sends.map((request) => ({ ...request, transfer: true }));
          node.toldToCampaign = false;
        },
      },
    },
    sentOnce: ({ type }) => type === 'TimeoutNow',
    stepInvariants: [
      {
        name: 'NoRequestsInTransfer',
        section: 'thesis §3.10',
        statement: 'A leader that transfers its leadership appends no requests.',
        violation(before, after, self) {
          const { transferTo: to = null } = before;
          if (
            to === null ||
            after.state !== 'Leader' ||
            after.transferTo !== to ||
            after.log.length <= before.log.length
          )
            return undefined;
          return `${nodeName(self)} appended a request while it transferred its leadership to ${nodeName(to)}`;
        },
      },
      {
        name: 'SuccessorHasWholeLog',
        section: 'thesis §3.10',
        statement: "A leader tells a server to campaign only if that server has the leader's whole log.",
        violation(before, _, self, sent) {
          const early = sent.find((message) => message.type === 'TimeoutNow' && lacksEntries(before, message.to));
          return (
            early &&
            `${nodeName(self)} told ${nodeName(early.to)} to campaign, although ${nodeName(early.to)} may lack entries`
          );
        },
      },
    ],
    renamed: {
      node: ({ transferTo = null }, to) => ({ transferTo: transferTo === null ? null : (to[transferTo] as number) }),
    },
    words: {
      node: ({ transferTo = null, leaseGivenUp, toldToCampaign }) => ({
        transferTo: transferTo === null ? 'none' : nodeName(transferTo),
        leaseGivenUp: leaseGivenUp ? 'yes' : 'no',
        toldToCampaign: toldToCampaign ? 'yes' : 'no',
      }),
      message: (message) => (isTold(message) ? 'told to campaign by the leader' : undefined),
    },
  });
}

/** Whether the sender asks for votes because its leader told it to. */
function isTold(message: RaftMessage): boolean {
  return message.type === 'RequestVoteRequest' && message.transfer === true;
}

function lacksEntries({ matchIndex, log }: Server, server: number): boolean {
  return (matchIndex[server] as number) < log.length;
}
