import type { NodeId } from '../../../core/kernel/ids.js';
import { allLinks } from '../../../core/ports/faults.js';
import { fits, isCampaign, type MessagePattern } from '../../../core/ports/message-patterns.js';
import type { WireEvent } from '../../context/trackers/cluster-view.js';
import { type Actor, electionUs, linger, REACTION_US, requireQuorum, type StepTable } from './actor.js';
import { between, MissingFeature, type Opening, type Stage, Stall, stallOf } from './stage.js';

/**
 * Counts of the timeouts of a candidate and its voters. After `beforePause`, the voters are paused. After `most` for each
 * voter, the step gives up.
 */
const TIMEOUTS = { beforePause: 5, most: 24 } as const;

/** By its third pre-vote, no voter still counts on the former leader. */
const PRE_VOTES = 3;

const MOST_REFUSALS = 2;

const REQUEST = { kind: 'RequestVote' } as const;
const VOTE = { kind: 'RequestVoteResponse' } as const;
const REJECTION = { kind: 'AppendEntriesResponse', maxIndex: 0 } as const;
const PRE_VOTE_ANSWER = { kind: 'PreVoteResponse' } as const;

type Goal = (event: WireEvent) => boolean;

/** Whether a message shows that its sender has won an election that comes before the promises. */
const hasWon = ({ view }: Stage, { kind }: WireEvent) => view.traits.electsBestLog && kind === 'RequestVote';

/** Counts each campaign of some nodes once, although it has a message for each peer, and may repeat them. */
function campaignCounter(nodes: readonly NodeId[]): (event: WireEvent | undefined) => number {
  const firstPeer = new Map<string, NodeId>();
  let count = 0;
  return (event) => {
    if (event?.phase !== 'sent' || !isCampaign(event) || !nodes.includes(event.from)) return count;
    const key = `${event.from} ${event.kind} ${event.message.term}`;
    // The pre-votes of many campaigns have one term.
    if (!firstPeer.has(key) || (event.kind === 'PreVote' && firstPeer.get(key) === event.to)) count++;
    if (!firstPeer.has(key)) firstPeer.set(key, event.to);
    return count;
  };
}

/**
 * Lets only the candidate collect votes, until the goal is reached. The voters' timers race with its timer. If they keep
 * winning, the voters are paused until the candidate is two terms ahead: each may still time out once as it resumes.
 *
 * @param options.isPreVote whether only the voters' pre-votes are wanted: they learn no later term, and nobody else is asked
 */
async function canvass(
  actor: Actor,
  candidate: NodeId,
  voters: readonly NodeId[],
  goal: Goal,
  { isPreVote = false } = {},
): Promise<void> {
  const { stage, processes } = actor;
  const own = stage.view.of(candidate);
  const highest = () => Math.max(...voters.map((voter) => stage.view.of(voter).term));
  const openings = (): Opening[] => {
    // A deposed leader campaigns only once a voter has turned it away.
    const deposed = own.role === 'leader' && own.term < highest() ? [{ term: own.term }] : [];
    const refusals = [VOTE, PRE_VOTE_ANSWER].map((answer) => ({ ...answer, granted: false }));
    const back = [REQUEST, VOTE, PRE_VOTE_ANSWER, REJECTION];
    // A voter that leads may refuse every candidate until it is turned away itself.
    const stale = voters.some((voter) => stage.view.of(voter).role === 'leader') ? [{ belowTerm: own.term }] : [];
    const out = isPreVote && own.term > highest() ? [] : [REQUEST, REJECTION, ...refusals, ...deposed];
    // Where nobody campaigns alone, a voter promises only once a quorum has asked for the epoch.
    const seconding = stage.view.traits.campaignsAlone || stage.view.traits.electsBestLog ? [] : allLinks(voters);
    const ofVoters = [
      ...between(candidate, voters, out, [...back, ...stale]),
      ...seconding.map((link) => ({ ...link, passes: [REQUEST] })),
    ];
    const areEnough = voters.length + 1 >= stage.context.quorums.election;
    return areEnough || isPreVote ? ofVoters : [...ofVoters, ...preVoting(actor, candidate)()];
  };
  const campaigns = campaignCounter([candidate, ...voters]);
  const missed = `${candidate} did not campaign, or got no answer`;
  for (let isDone = false, pausedAt = 0; !isDone; ) {
    const before = campaigns(undefined);
    const isRoundOver = (event: WireEvent | undefined): boolean => {
      isDone ||= event !== undefined && goal(event);
      if (event && hasWon(stage, event) && voters.includes(event.from) && event.message.term > own.term)
        throw new Stall(`${event.from} has won the election`);
      return isDone || campaigns(event) > before;
    };
    await stage.until({ openings, goal: isRoundOver, missed });
    if (isDone) return;
    if (before >= TIMEOUTS.most * voters.length)
      throw new Stall(`${candidate} and its voters campaigned ${before} times in vain`);
    const rivals = voters.filter((voter) => processes.isFree(voter) && stage.view.of(voter).term >= own.term);
    const isDue = before >= pausedAt + TIMEOUTS.beforePause && own.role !== 'leader' && !stage.view.hasPreVotes;
    if (!stage.view.traits.campaignsAlone) continue;
    if (!isDue || rivals.length === 0 || !processes.faults.kinds.includes('pause')) continue;
    const paused = voters.filter((voter) => processes.isFree(voter));
    for (const voter of paused) await processes.stop(voter, 'pause');
    try {
      await reachTerm(actor, candidate, () => highest() + 2, openings);
    } finally {
      for (const voter of paused) await processes.bringBack(voter);
    }
    pausedAt = before;
  }
}

/** Opens the links that a node needs for its pre-votes. Its requests for votes are lost. */
function preVoting({ stage }: Actor, node: NodeId): () => Opening[] {
  const others = stage.context.nodes.filter((other) => other !== node && !stage.isHeld(node, other));
  return () => (stage.view.hasPreVotes ? between(node, others, [], [PRE_VOTE_ANSWER]) : []);
}

async function reachTerm(
  actor: Actor,
  node: NodeId,
  wanted: () => number,
  openings = preVoting(actor, node),
): Promise<void> {
  const own = actor.stage.view.of(node);
  const campaigns = campaignCounter([node]);
  const from = own.term;
  while (own.term < wanted()) {
    const before = campaigns(undefined);
    if (actor.stage.view.hasPreVotes && before - (own.term - from) * 2 >= PRE_VOTES)
      throw new Stall(`pre-votes keep ${node} in its term`, 'surely');
    if (before >= TIMEOUTS.most) throw new Stall(`${node} is too many terms behind`);
    await actor.stage.until({
      openings,
      goal: (event) => campaigns(event) > before,
      missed: `${node} did not time out`,
    });
  }
}

/** Reached when the voters have answered one campaign in which each was free to vote for the candidate. */
function verdicts({ stage }: Actor, candidate: NodeId, voters: readonly NodeId[]): Goal {
  const answered = new Map<NodeId, number>();
  const preVotes = new Map<NodeId, number>();
  const free = new Map<NodeId, number>();
  return ({ phase, from, to, kind, message: { term } }) => {
    const voter = stage.view.of(from);
    const hasOtherVote = voter.vote?.term === term && voter.vote.candidate !== candidate;
    if (kind === 'RequestVote' && from === candidate && stage.view.hasPreVotes) preVotes.clear();
    if (to !== candidate || !voters.includes(from)) return false;
    if (phase === 'sent' && kind === 'RequestVoteResponse' && !hasOtherVote) free.set(from, term);
    if (phase === 'sent') return false;
    if (kind === 'RequestVoteResponse' && free.get(from) === term) answered.set(from, term);
    // Some voters refuse without taking the candidate's term, as all do with a pre-vote.
    const keepsTerm = kind === 'RequestVoteResponse' && term === voter.term && term < stage.view.of(candidate).term;
    if ((kind === 'PreVoteResponse' || keepsTerm) && voter.role !== 'leader')
      preVotes.set(from, (preVotes.get(from) ?? 0) + 1);
    const { vote } = stage.view.of(candidate);
    const hasVerdict = (each: NodeId) => vote?.candidate === candidate && answered.get(each) === vote.term;
    return voters.every(hasVerdict) || voters.every((each) => (preVotes.get(each) ?? 0) >= PRE_VOTES);
  };
}

/** The goal, unless the voters keep refusing. A candidate with enough votes would not campaign again. */
function unlessRefused(actor: Actor, candidate: NodeId, voters: readonly NodeId[], goal: Goal): Goal {
  let isAnswered = verdicts(actor, candidate, voters);
  let refusals = 0;
  return (event) => {
    if (goal(event)) return true;
    if (refusals >= MOST_REFUSALS && event.from === candidate && isCampaign(event) && event.phase === 'sent')
      throw new Stall(`${candidate} is refused`);
    if (!isAnswered(event)) return false;
    refusals++;
    isAnswered = verdicts(actor, candidate, voters);
    return false;
  };
}

async function elect(actor: Actor, node: NodeId, voters: readonly NodeId[]): Promise<void> {
  const { view } = actor.stage;
  const leads = () => view.leader === node && voters.every((voter) => view.of(voter).term === view.of(node).term);
  if (leads()) return;
  requireQuorum(actor, 'election', voters.length + 1);
  await canvass(actor, node, voters, unlessRefused(actor, node, voters, leads));
}

/** Lets all messages pass among some nodes. */
function among(nodes: readonly NodeId[]): () => Opening[] {
  return () => allLinks(nodes).map((link) => ({ ...link, passes: [{}] }));
}

/** Ends early if the candidate leads: it may have had enough votes before the last answer. */
async function ask(actor: Actor, candidate: NodeId, voters: readonly NodeId[]): Promise<void> {
  const { view } = actor.stage;
  const [isAnswered, elections] = [verdicts(actor, candidate, voters), view.elections];
  const leads = () => view.elections > elections && view.of(candidate).role === 'leader';
  const { clock, quorums } = actor.stage.context;
  // Where an election comes before the promises, too few nodes never get as far as a request.
  const areFew = view.protocol && voters.length + 1 < quorums.election;
  const untilUs = areFew ? clock.nowUs() + 3 * electionUs(actor) : Infinity;
  let hasPrepared = false;
  const hasWaited: Goal = ({ phase, from, to, kind }) => {
    hasPrepared ||= view.traits.campaignsAlone === true && kind === 'RequestVote' && from === candidate;
    return !hasPrepared && clock.nowUs() > untilUs && phase === 'delivered' && to === candidate;
  };
  await canvass(actor, candidate, voters, (event) => isAnswered(event) || leads() || hasWaited(event));
  await linger(actor, leads);
}

/**
 * The stall of a step that needs a pre-vote, after a candidate has asked for a vote without one. Assay may only have missed it.
 * But with pre-votes, a node that nobody answers never gets two terms further.
 */
async function whyNoPreVote(actor: Actor, candidate: NodeId): Promise<Stall> {
  const { view } = actor.stage;
  const { term } = view.of(candidate);
  view.raisesTermsAlone ||= !(await stallOf(() => reachTerm(actor, candidate, () => term + 2)));
  return view.raisesTermsAlone
    ? new MissingFeature('the server has no pre-votes')
    : new Stall(
        `${candidate} does not raise its term alone, so it may have pre-votes that the mapping lacks`,
        'likely',
      );
}

/** Holds the first message of a kind that answers or belongs to a campaign. */
async function hold(
  { stage }: Actor,
  link: { from: NodeId; to: NodeId },
  pattern: MessagePattern,
  play: (goal: Goal) => Promise<unknown>,
): Promise<void> {
  const held = { ...link, pattern };
  stage.held.push(held);
  await play(({ phase, from, to, message }) => {
    if (phase !== 'sent' || from !== link.from || to !== link.to || !fits(message, [pattern])) return false;
    held.pattern = { ...pattern, term: message.term };
    return true;
  });
}

export const ELECTION_STEPS = {
  async timeOut(actor, [node]) {
    const own = actor.stage.view.of(node);
    const { term } = own;
    await reachTerm(actor, node, () => term + 1);
  },

  async giveUp(actor, [node]) {
    const { stage } = actor;
    const fromUs = stage.context.clock.nowUs();
    await stage.until({ goal: () => stage.view.of(node).role === 'candidate', missed: `${node} did not time out` });
    actor.timeoutUs = stage.context.clock.nowUs() - fromUs;
  },

  async wait(actor) {
    await actor.stage.until({ goal: () => false, withinUs: electionUs(actor) });
  },

  async campaignAmong(actor, [node, ...voters]) {
    const { view } = actor.stage;
    const [campaigns, isAnswered] = [campaignCounter([node]), verdicts(actor, node, voters)];
    const leads = () => view.of(node).role === 'leader';
    if (leads()) throw new Stall(`${node} leads`);
    await canvass(actor, node, voters, (event) => isAnswered(event) || leads() || campaigns(event) > PRE_VOTES);
  },

  async campaignAtOnce(actor, [node]) {
    const { stage, releasedTo } = actor;
    if (!releasedTo) throw new Stall('no message has been released', 'surely');
    const hasCampaigned = () => (stage.view.of(node).vote?.term ?? 0) > releasedTo.term;
    await linger(actor, hasCampaigned);
    // Without pre-votes, a node that is cut off campaigns by itself, and leaves the term of the transfer.
    if (releasedTo.role !== 'follower' && !stage.view.hasPreVotes) throw await whyNoPreVote(actor, node);
    if (!hasCampaigned()) throw new Stall(`${node} has not obeyed the transfer`, 'likely');
  },

  async campaignAgain(actor, [node]) {
    const campaigns = campaignCounter([node]);
    await actor.stage.until({ goal: (event) => campaigns(event) > 0, missed: `${node} did not time out` });
    await linger(actor, () => false);
  },

  async reachTerm(actor, [node, other]) {
    await reachTerm(actor, node, () => actor.stage.view.of(other).term);
  },

  async reachTermBefore(actor, [node, other]) {
    const { term } = actor.stage.view.of(other);
    await reachTerm(actor, node, () => term - 1);
  },

  elect: (actor, [node, ...voters]) => elect(actor, node, voters),

  async electAny(actor, nodes) {
    const { view } = actor.stage;
    const { ledTerm } = view;
    // A failure detector may insist on its choice.
    if (!view.traits.electsBestLog && !(await stallOf(() => elect(actor, nodes[0], nodes.slice(1))))) return;
    const goal = () => view.ledTerm > ledTerm && nodes.includes(view.leader ?? '');
    await actor.stage.until({ openings: among(nodes), goal, missed: 'neither was elected' });
    actor.isExchanged = view.leader === nodes[1];
  },

  async electUntil({ stage }, [node, voter], { message: type, phase }) {
    const { term } = stage.view.of(voter);
    const goal = (event: WireEvent | undefined): boolean => {
      if (
        !event ||
        event.message.term <= term ||
        ![event.from, event.to].every((each) => each === node || each === voter)
      )
        return false;
      if (hasWon(stage, event) && event.from === voter) throw new Stall(`${voter} has won the election`);
      return event.phase === phase && event.message.type === type;
    };
    await stage.until({ openings: among([node, voter]), goal, missed: `no ${type} was ${phase}` });
  },

  async electWithShorterLog(actor, [node, ...voters]) {
    await elect(actor, node, voters);
    const { electedAt, formerlyAcknowledged } = actor.stage.view.of(node);
    if (electedAt >= formerlyAcknowledged) throw new Stall(`the log of ${node} has grown again`);
  },

  ask: (actor, [node, ...voters]) => ask(actor, node, voters),

  async askAny(actor, [node, other]) {
    const { view } = actor.stage;
    const { term } = view.of(other);
    const before = view.of(node).vote;
    const stall = await stallOf(() => ask(actor, node, [other]));
    // A failure detector may insist on its choice.
    const hasAsked = view.of(node).vote !== before && view.of(node).vote?.candidate === node;
    const { vote } = view.of(other);
    if (view.protocol && !hasAsked && vote?.candidate === other && vote.term >= term) actor.isExchanged = true;
    else if (stall) throw stall;
    if (actor.isExchanged) await ask(actor, other, [node]);
  },

  async askAtOnce({ stage, timeoutUs = 0 }, [node, voter]) {
    await stage.until({
      openings: () => between(node, [voter], [REQUEST], [VOTE, PRE_VOTE_ANSWER]),
      goal: (event) => event?.phase === 'delivered' && event.from === node && isCampaign(event),
      missed: `no request of ${node} reached ${voter}`,
      withinUs: Math.max(2 * REACTION_US, Math.round(timeoutUs / 2)),
    });
  },

  async askOnce(actor, [node, voter]) {
    const { view } = actor.stage;
    const campaigns = campaignCounter([node]);
    // Without pre-votes, the voter may still count on its leader during the first campaign.
    await canvass(actor, node, [voter], (event) => {
      const isLate = campaigns(event) > 1 || view.hasPreVotes;
      const { phase, from, kind, message } = event;
      return (
        isLate && phase === 'delivered' && from === node && kind === 'RequestVote' && message.term > view.of(voter).term
      );
    });
    await linger(actor, () => view.leader === node);
  },

  async askWithLongerLog(actor, [node, voter]) {
    const { view } = actor.stage;
    await ask(actor, node, [voter]);
    if (view.of(node).lastIndex <= view.of(voter).lastIndex && view.of(node).role !== 'leader')
      throw new Stall(`the log of ${node} was not longer`);
  },

  async askAfterPreVote(actor, [node, voter]) {
    const [own, voters] = [actor.stage.view.of(node), actor.stage.view.of(voter)];
    await ask(actor, node, [voter]);
    const wasFree = voters.vote?.term !== voters.term || voters.vote.candidate === node;
    if (own.vote?.candidate !== node || own.vote.term !== voters.term || !wasFree)
      throw new Stall(`${voter} got no request of ${node} in a term in which it was free to vote`);
  },

  async askInTerm(actor, [node, voter, rival]) {
    const { stage } = actor;
    if (actor.whyNoRivals) throw new Stall(actor.whyNoRivals, 'surely');
    const [own, voters] = [stage.view.of(node), stage.view.of(voter)];
    const { term } = stage.view.of(rival);
    const passes = [{ belowTerm: term }, { ...REQUEST, term }, { ...VOTE, term }, PRE_VOTE_ANSWER];
    // An earlier answer would tell the node the term, and it would campaign in the next one. The voter must get no pre-vote.
    const back = () =>
      stage.view.hasPreVotes
        ? [
            {
              from: voter,
              to: node,
              passes: [PRE_VOTE_ANSWER, { belowTerm: own.term + 1, kind: 'AppendEntries' } as const],
              isExact: true,
            },
          ]
        : [];
    const [campaigns, campaignsOfVoter] = [campaignCounter([node]), campaignCounter([voter])];
    let isAsked = false;
    const goal = (event: WireEvent | undefined): boolean => {
      const isOwn = event?.from === node && event.to === voter && event.phase === 'delivered';
      if (isOwn && event.kind === 'RequestVote' && event.message.term === term) {
        if ((event.message.lastIndex ?? Infinity) < voters.lastIndex)
          throw new Stall(`the log of ${voter} is ahead, which refuses the vote by itself`, 'surely');
        isAsked = true;
      }
      const hasMovedOn = voters.term > term || own.term > term;
      // The voter may have begun one campaign before the request came.
      if (isAsked && (hasMovedOn || campaignsOfVoter(event) > 1))
        throw new Stall(`${voter} has not answered the request`, 'likely');
      if (voters.term > term) throw new Stall(`${voter} has moved on to a later term`);
      if (isAsked && event?.from === voter && event.to === node && event.kind === 'RequestVoteResponse') return true;
      const tries = campaigns(event);
      if (stage.view.hasPreVotes && own.vote?.term !== term && (tries >= PRE_VOTES || own.term >= term))
        throw new Stall(
          `pre-votes keep ${node} from campaigning in that term`,
          actor.releasedTo ? undefined : 'likely',
        );
      if (own.term > term && tries > 0) throw new Stall(`${node} has moved on to a later term`);
      return false;
    };
    const openings = () => [{ from: node, to: voter, passes }, ...back()];
    await stage.until({ openings, goal, missed: `${voter} got no such request, or gave no answer` });
    // The voter's own requests for pre-votes may wait in front of its answer.
    const answers = [...passes, { kind: 'PreVote' } as const];
    await linger(actor, () => own.role === 'leader', [{ from: voter, to: node, passes: answers, isExact: true }]);
  },

  async holdPreVote(actor, [from, to]) {
    const { view } = actor.stage;
    let candidate: NodeId | undefined;
    const orCampaign = (goal: Goal, event: WireEvent): boolean => {
      if (event.phase === 'sent' && event.kind === 'RequestVote' && !view.hasPreVotes) candidate ??= event.from;
      return candidate !== undefined || goal(event);
    };
    await hold(actor, { from, to }, { ...PRE_VOTE_ANSWER, granted: true }, (goal) =>
      canvass(actor, to, [from], (event) => orCampaign(goal, event), { isPreVote: true }),
    );
    if (candidate !== undefined) throw await whyNoPreVote(actor, candidate);
  },

  async holdRequest(actor, [from, to]) {
    const openings = preVoting(actor, from);
    const campaigns = campaignCounter([from]);
    await hold(actor, { from, to }, REQUEST, (goal) =>
      actor.stage.until({
        openings: () => [...openings(), { from, to, passes: [] }],
        goal: (event) => {
          if (event && goal(event)) return true;
          if (campaigns(event) > PRE_VOTES + 1) throw new Stall(`${from} gets too few pre-votes`);
          return false;
        },
        missed: `${from} did not campaign`,
      }),
    );
  },

  holdVote: (actor, [from, to]) =>
    hold(actor, { from, to }, { ...VOTE, granted: true }, (goal) =>
      canvass(actor, to, [from], unlessRefused(actor, to, [from], goal)),
    ),
} satisfies Partial<StepTable>;
