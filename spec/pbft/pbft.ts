import type { Action, Handler, Specification } from '../specification.js';
import { viewChangeAction, viewChangeHandler } from './changing-views.js';
import { checkpointRules } from './checkpoints.js';
import type { Defect } from './defects.js';
import { ACCEPT_BATCH, executeAction, learnDecisionAction } from './execution.js';
import { type Facts, NO_FACTS, withMessage } from './facts.js';
import { pbftInvariants } from './invariants.js';
import type { PbftMessage } from './messages.js';
import { newViewAction, newViewHandler } from './new-views.js';
import { prePrepareRules } from './pre-prepares.js';
import { PBFT_RENAMED } from './renaming.js';
import { NEW_REPLICA, type Node, type Replica } from './replica.js';
import { recoverAction } from './restarts.js';
import { announceViewAction, sendAgainAction } from './sending.js';
import { isTraitor, type PbftBounds, primaryIn, type Setting, settingOf } from './setting.js';
import type { PbftAction } from './step.js';
import { pbftStepInvariants } from './step-invariants.js';
import { TURN, traitorActions } from './traitor-rules.js';
import { voteRules } from './votes.js';
import { PBFT_WORDS } from './words.js';

export type PbftSpecification = Specification<Node, PbftMessage, Facts>;

/**
 * PBFT as in Castro and Liskov's paper of 1999: requests, checkpoints and view changes. The network delays, reorders,
 * repeats and loses messages. Traitors can send each replica a different message, but cannot forge signatures.
 *
 * @param defect a bug to switch on in the specification
 */
export function pbft(given: PbftBounds, defect?: Defect): PbftSpecification {
  const setting = settingOf(given, defect);
  const { bounds, isTraced } = setting;
  const { prePrepare, acceptCarried, acceptPrePrepare } = prePrepareRules(setting);
  const { prepared, committedLocal, handlers: voteHandlers } = voteRules(setting);
  const { takeCheckpoint, stabilizeCheckpoint, installState, handleCheckpoint } = checkpointRules(setting);
  const counting = [prepared, committedLocal, stabilizeCheckpoint];
  const actions: PbftAction[] = [
    prePrepare,
    executeAction(setting, takeCheckpoint),
    ...(bounds.decisions ? [learnDecisionAction(setting)] : []),
    viewChangeAction(setting),
    newViewAction(setting),
    ...(bounds.stepwise ? [acceptCarried, ...counting, takeCheckpoint, installState] : []),
    ...(bounds.restarts > 0 ? [recoverAction(setting)] : []),
    ...(isTraced ? [ACCEPT_BATCH, announceViewAction(setting), sendAgainAction(setting), TURN] : []),
    ...traitorActions(setting, counting),
  ];
  const handlers = [
    acceptPrePrepare,
    ...voteHandlers,
    handleCheckpoint,
    viewChangeHandler(setting),
    newViewHandler(setting),
  ];
  const isTreacherous = (view: number): boolean => isTraitor(setting, primaryIn(setting, view));
  return {
    name: 'pbft',
    initial: {
      nodes: Array.from({ length: bounds.replicas }, (_, self) =>
        isTraitor(setting, self) ? null : newReplica(setting),
      ),
      shared: NO_FACTS,
    },
    // Give a traitor no choices. In a model, its node is null: it takes no steps and receives no messages.
    actions: actions.map(
      (action) =>
        ({
          ...action,
          choices: (node, self, facts) => (node === null ? [] : (action.choices?.(node, self, facts) ?? [])),
        }) as Action<Node, PbftMessage, Facts>,
    ),
    // No handler consumes its message, so each message may be delivered again at any time.
    handlers: handlers.map((handler) => ({ ...handler, consumes: false }) as Handler<Node, PbftMessage>),
    sentOnce: () => false,
    // Track honest replicas' signatures only in a model, to know what traitors could send. A trace records what they
    // did send.
    ...(!isTraced && { overhear: (facts, message) => withMessage(facts, message, isTreacherous) }),
    // Replica i first becomes primary in view i, so only replicas beyond the last view are interchangeable.
    alike: (one, other) => Math.min(one, other) > bounds.views && isTraitor(setting, one) === isTraitor(setting, other),
    invariants: pbftInvariants(setting),
    stepInvariants: pbftStepInvariants(setting),
    renamed: PBFT_RENAMED,
    words: PBFT_WORDS,
  };
}

function newReplica({ bounds, isTraced }: Setting): Replica {
  return {
    ...NEW_REPLICA,
    ...((bounds.stepwise || bounds.macs) && { accepted: [] }),
    ...(bounds.stepwise && { proved: 0, taken: [], begun: [], assigned: 0 }),
    ...(bounds.restarts > 0 && { starts: isTraced ? 0 : 1 }),
    ...(isTraced && { batches: [], turned: false }),
  };
}
