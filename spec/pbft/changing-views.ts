import type { Draft } from '../specification.js';
import { certificateProblem, quorumForNewView } from './certificates.js';
import type { ViewChangeMessage } from './messages.js';
import { byViewAndReplica } from './renaming.js';
import { historyOf, type Replica, type SignedViewChange } from './replica.js';
import { primaryIn, type Setting } from './setting.js';
import { multicast, type PbftAction, type PbftHandler, type PbftStep } from './step.js';

/** §4.4: a replica leaves its view for the next one after a timeout, or joins others (§4.5.2). */
export function viewChangeAction(setting: Setting): PbftAction<{ readonly view: number }> {
  const { bounds, quorums } = setting;
  return {
    name: 'ViewChange',
    section: '§4.4',
    statement:
      'A replica that suspects the primary stops accepting messages of its view and multicasts a VIEW-CHANGE for the next view, with its stable checkpoint and everything that prepared above it.',
    choices({ view: own, viewChanges }) {
      const asked = bounds.stepwise ? viewChanges.map(({ view }) => view) : [];
      return [...new Set([own + 1, ...asked])].filter((view) => view <= bounds.views).map((view) => ({ view }));
    },
    label: ({ view }) => `for view ${view}`,
    guards: [
      {
        name: 'IsLater',
        statement: "The requested view is later than the replica's current view.",
        holds: (node, { view }) => view > node.view,
        allows: ({ view }) => `only views after ${view}`,
      },
      {
        name: 'NextOrJoined',
        statement: 'The requested view is the next view, or f+1 other replicas have asked for at least that view.',
        holds: (node, { view }) => view === node.view + 1 || isAskedFor(setting, node.viewChanges, view),
        allows: ({ view }) =>
          `only view ${view + 1}, or a later view for which it received ${quorums.weak} VIEW-CHANGEs`,
      },
    ],
    effect: (node, { view }, step) => leave(setting, node, view, step),
  };
}

export function viewChangeHandler(setting: Setting): PbftHandler<ViewChangeMessage> {
  const { bounds, defect } = setting;
  const goesBack = (node: Replica, { view }: SignedViewChange): boolean =>
    defect === 'view-goes-back' && view < node.view;
  /** The view that the replica joins immediately on receiving this VIEW-CHANGE, if any. */
  const joined = (node: Replica, content: SignedViewChange): number | undefined => {
    if (bounds.stepwise || content.view <= node.view) return undefined;
    const later = [...node.viewChanges, content].filter(({ view }) => view > node.view);
    const earliest = Math.min(...later.map(({ view }) => view));
    return isAskedFor(setting, later, earliest) ? earliest : undefined;
  };
  return {
    name: 'HandleViewChange',
    section: '§4.4, §4.5.2',
    statement:
      'A replica that has VIEW-CHANGEs for later views from f+1 others joins the earliest of those views. The primary of a view collects them for its NEW-VIEW.',
    on: ['ViewChange'],
    guards: [
      {
        name: 'IsValid',
        statement: 'The certificates in the VIEW-CHANGE prove what it claims.',
        holds: (_, { content }) => certificateProblem(setting, content) === undefined,
      },
      {
        name: 'IsOfUse',
        statement:
          'The VIEW-CHANGE is for a later view, or for a view that this replica is waiting to begin as primary.',
        holds: (node, { content }, self) =>
          content.view > node.view ||
          (content.view === node.view && !node.active && self === primaryIn(setting, node.view)) ||
          goesBack(node, content),
      },
      {
        name: 'IsNew',
        statement: 'The replica has not counted this VIEW-CHANGE yet, and still lacks a quorum for the requested view.',
        holds: (node, { content }) =>
          lacks(setting, node, content) || joined(node, content) !== undefined || goesBack(node, content),
      },
    ],
    effect(node, { content }, step) {
      const view = goesBack(node, content) ? content.view : joined(node, content);
      if (!goesBack(node, content)) collect(setting, node, content);
      if (view !== undefined) leave(setting, node, view, step);
    },
  };
}

/**
 * Whether f+1 other replicas, and so at least one honest one, have sent VIEW-CHANGEs for this view or later ones.
 * Traitors count for every view.
 */
function isAskedFor({ bounds, quorums }: Setting, viewChanges: readonly SignedViewChange[], view: number): boolean {
  const others = new Set(viewChanges.flatMap((each) => (each.view >= view ? each.replica : [])));
  return viewChanges.some((each) => each.view === view) && others.size + bounds.traitors.length >= quorums.weak;
}

/** A replica leaves its view with a VIEW-CHANGE for `view`. */
export function leave(setting: Setting, node: Draft<Replica>, view: number, step: PbftStep): void {
  const { bounds, defect } = setting;
  const { low, prepared, accepted = [] } = node;
  const leads = step.self === primaryIn(setting, view);
  const content: SignedViewChange = {
    view,
    stable: low,
    history: historyOf(node, low),
    prepared: defect === 'drops-prepared' ? [] : prepared,
    replica: step.self,
    ...(bounds.macs && { prePrepared: accepted }),
  };
  node.view = view;
  node.active = false;
  if (defect !== 'votes-after-view-change') node.slots = [];
  // Keep only the VIEW-CHANGEs that the replica still needs: to join others in later views, or for its own NEW-VIEW.
  node.viewChanges = node.viewChanges.filter((each) => each.view > view || (each.view === view && leads));
  if (leads) collect(setting, node, content);
  multicast(setting, step, { type: 'ViewChange', content });
}

function lacks(setting: Setting, { viewChanges }: Replica, content: SignedViewChange): boolean {
  const same = viewChanges.filter(({ view }) => view === content.view);
  // Stop collecting at a quorum, except with MACs or in a trace, where a primary may use more VIEW-CHANGEs.
  const isEnough = !setting.bounds.macs && !setting.isTraced && same.length >= quorumForNewView(setting);
  return !isEnough && !same.some(({ replica }) => replica === content.replica);
}

function collect(setting: Setting, node: Draft<Replica>, content: SignedViewChange): void {
  if (lacks(setting, node, content)) node.viewChanges = byViewAndReplica([...node.viewChanges, content]);
}
