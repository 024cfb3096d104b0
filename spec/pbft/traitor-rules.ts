import { failedGuard } from '../steps.js';
import { quorumForNewView } from './certificates.js';
import type { Facts } from './facts.js';
import { distinctEntries, type Entry, enter, entryInWords, mayEnter } from './new-views.js';
import { accept, acceptGuards, type Proposal } from './pre-prepares.js';
import type { SignedViewChange } from './replica.js';
import { isTraitor, primaryIn, type Setting, upTo } from './setting.js';
import type { PbftAction } from './step.js';
import { combinations, traitorsViewChanges } from './traitors.js';
import { votingView } from './votes.js';
import { assignmentLabel } from './words.js';

/**
 * Steps of honest replicas that use messages of traitors. The model does not send these messages: it assumes that a
 * traitor has sent each replica every message that it can make.
 *
 * @param counting the actions that count votes, which the traitors' votes can enable
 */
export function traitorActions(setting: Setting, counting: readonly PbftAction[]): PbftAction[] {
  const { bounds, defect, requests } = setting;
  const known = defect === 'accepts-unsigned-requests' ? [...requests, requests.length] : requests;

  const prePrepare: PbftAction<Proposal> = {
    name: 'TraitorPrePrepare',
    section: '§4.2',
    statement:
      'A backup accepts a pre-prepare from a primary that is a traitor. The traitor may send a different pre-prepare to other backups.',
    choices(node) {
      const view = votingView(setting, node);
      if (view === undefined || !isTraitor(setting, primaryIn(setting, node.view))) return [];
      return upTo(bounds.sequences).flatMap((sequence) => known.map((digest) => ({ view, sequence, digest })));
    },
    label: assignmentLabel,
    guards: acceptGuards(setting),
    effect: (node, proposal, step) => accept(setting, node, proposal, step),
  };

  const votes: PbftAction<{ readonly action: PbftAction; readonly parameters: unknown }> = {
    name: 'TraitorVotes',
    section: '§4.2, §4.3',
    statement: 'Traitors send a replica the PREPAREs, COMMITs or CHECKPOINTs that it still needs for a quorum.',
    choices: (node, self, facts) =>
      counting.flatMap((action) =>
        (action.choices?.(node, self, facts) ?? []).map((parameters) => ({ action, parameters })),
      ),
    label: ({ action, parameters }) => action.label?.(parameters) ?? '',
    guards: [
      {
        name: 'Complete',
        statement: 'With the votes of all traitors, the replica has enough votes.',
        holds: (node, { action, parameters }, self) => !failedGuard(action.guards, node, parameters, self),
      },
    ],
    effect: (node, { action, parameters }, step) => action.effect(node, parameters, step),
  };

  const mayStillEnter = mayEnter(setting);
  const newView: PbftAction<Entry> = {
    name: 'TraitorNewView',
    section: '§4.4',
    statement:
      'A backup enters a view whose primary is a traitor, with a NEW-VIEW that is valid given what others have signed.',
    choices: (node, self, facts) =>
      upTo(bounds.views)
        .filter((view) => isTraitor(setting, primaryIn(setting, view)) && mayStillEnter.holds(node, { view }, self))
        .flatMap((view) => distinctEntries(setting, view, traitorsSets(setting, facts, view))),
    label: entryInWords,
    guards: [mayStillEnter],
    effect: (node, entry, step) => enter(setting, node, entry, step),
  };

  return bounds.traitors.length === 0 ? [] : [prePrepare, ...(bounds.stepwise ? [] : [votes]), newView];
}

/**
 * The action by which a replica becomes a traitor. Used only for traces; in a model, the traitors are fixed from the
 * start.
 */
export const TURN: PbftAction = {
  name: 'Turn',
  section: '§2',
  statement: 'A replica becomes a traitor. From then on it may do anything, but it cannot forge signatures.',
  guards: [],
  effect(node) {
    node.turned = true;
  },
};

/**
 * The sets of VIEW-CHANGEs that a traitorous primary can put in its NEW-VIEW. To reach a quorum, each set also needs
 * VIEW-CHANGEs that honest replicas have signed.
 */
function traitorsSets(setting: Setting, facts: Facts, view: number): SignedViewChange[][] {
  const { bounds, defect } = setting;
  const lies = traitorsViewChanges(setting, facts, view);
  const needed = defect === 'unverified-new-view' ? 0 : quorumForNewView(setting) - bounds.traitors.length;
  const signed = facts.viewChanges.filter((each) => each.view === view);
  return subsets(signed, Math.max(0, needed)).flatMap((set) => combinations(lies, bounds.traitors, set));
}

function subsets<Item>(items: readonly Item[], size: number): Item[][] {
  if (size === 0) return [[]];
  return items.flatMap((item, index) => subsets(items.slice(index + 1), size - 1).map((rest) => [item, ...rest]));
}
