import type { Draft } from '../specification.js';
import { planOf, planProblem, quorumForNewView, type SignedNewView, setProblem } from './certificates.js';
import { hasTaken, stabilize } from './checkpoints.js';
import type { NewViewMessage } from './messages.js';
import { accept, byPrimary } from './pre-prepares.js';
import { above, type Beginning, provedBy, type Replica, type SignedViewChange } from './replica.js';
import { primaryIn, type Setting } from './setting.js';
import { multicast, type PbftAction, type PbftGuard, type PbftHandler, type PbftStep } from './step.js';
import { combinations, traitorsViewChanges } from './traitors.js';
import { minSOf } from './view-change.js';

/**
 * A replica remembers the beginnings of this many views. It needs earlier ones because a NEW-VIEW that waits for the
 * disk may be sent after the replica has moved to a later view.
 */
export const REMEMBERED_VIEWS = 16;

/**
 * The parameters of entering a view. `viewChanges` is optional, because a real primary records that it enters the view
 * before it records the NEW-VIEW that contains them.
 */
export interface Entry extends Beginning {
  readonly viewChanges?: readonly SignedViewChange[];
}

export function mayEnter({ defect }: Setting): PbftGuard<{ readonly view: number }> {
  return {
    name: 'NotEnteredYet',
    statement:
      "The new view is later than the replica's current view, or is the view that the replica is waiting to enter.",
    holds: (node, { view }) => (view === node.view ? !node.active : view > node.view || defect === 'view-goes-back'),
    allows: ({ view, active }) => `only views after ${active ? view : view - 1}`,
  };
}

/** The guards that make a NEW-VIEW valid. They all pass for an {@link Entry} without `viewChanges`. */
export function newViewGuards(setting: Setting): PbftGuard<Omit<Entry, 'minS'>>[] {
  const verifying = (
    name: string,
    statement: string,
    problemOf: typeof setProblem,
  ): PbftGuard<Omit<Entry, 'minS'>> => ({
    name,
    statement,
    holds: (_, told) => told.viewChanges === undefined || problemOf(setting, told as SignedNewView) === undefined,
    allows: (_, told) => `only a valid NEW-VIEW; ${problemOf(setting, told as SignedNewView)}`,
  });
  return [
    verifying('ValidViewChanges', 'The NEW-VIEW has valid VIEW-CHANGEs from a quorum for its view.', setProblem),
    verifying('FollowsFromThem', 'The pre-prepares in the NEW-VIEW follow from its VIEW-CHANGEs.', planProblem),
  ];
}

export function newViewAction(setting: Setting): PbftAction<Entry> {
  const { bounds } = setting;
  const collected = ({ viewChanges }: Replica, view: number) => viewChanges.filter((each) => each.view === view);
  return {
    name: 'NewView',
    section: '§4.4',
    statement:
      'Once the primary of a view has VIEW-CHANGEs from a quorum, it multicasts a NEW-VIEW. The NEW-VIEW contains those VIEW-CHANGEs, and a pre-prepare for each sequence number between the latest stable checkpoint and the last prepared request.',
    choices(node, self, facts) {
      const { view, active } = node;
      const own = collected(node, view);
      const missing = Math.max(0, quorumForNewView(setting) - own.length);
      if (active || self !== primaryIn(setting, view) || missing > bounds.traitors.length) return [];
      const lies = traitorsViewChanges(setting, facts, view);
      return distinctEntries(setting, view, combinations(lies, bounds.traitors.slice(0, missing), own));
    },
    label: entryInWords,
    guards: [
      ...[byPrimary(setting), mayEnter(setting)],
      {
        name: 'HasViewChanges',
        statement: 'The primary has VIEW-CHANGEs of a quorum for this view.',
        holds: (node, { view }) => collected(node, view).length + bounds.traitors.length >= quorumForNewView(setting),
        allows: () => `to begin the view only with VIEW-CHANGEs from ${quorumForNewView(setting)} replicas`,
      },
      ...newViewGuards(setting),
    ],
    effect(node, entry, step) {
      const { view, viewChanges, prePrepares } = entry;
      const own = collected(node, view).find(({ replica }) => replica === step.self);
      enter(setting, node, { ...entry, ...(own && !viewChanges && { own }) }, step);
      if (viewChanges) multicast(setting, step, { type: 'NewView', view, viewChanges, prePrepares });
    },
  };
}

export function newViewHandler(setting: Setting): PbftHandler<NewViewMessage> {
  const verified = setting.defect === 'unverified-new-view' ? [] : newViewGuards(setting);
  return {
    name: 'HandleNewView',
    section: '§4.4',
    statement:
      'A backup enters a new view if the VIEW-CHANGEs in its NEW-VIEW are valid and the pre-prepares follow from them. It then multicasts a PREPARE for each pre-prepare.',
    on: ['NewView'],
    guards: [mayEnter(setting), byPrimary(setting), ...verified],
    effect: (node, { view, viewChanges, prePrepares }, step) =>
      enter(setting, node, { view, viewChanges, prePrepares, minS: minSOf(viewChanges) }, step),
  };
}

/**
 * Makes a replica enter a view. Unless the model is stepwise, the replica also adopts the view's checkpoint and accepts
 * its pre-prepares in the same step.
 */
export function enter(setting: Setting, node: Draft<Replica>, entry: Entry, step: PbftStep): void {
  const { viewChanges = [], ...beginning } = entry;
  const { view, minS, prePrepares } = beginning;
  const checkpoint = { sequence: minS, history: viewChanges.find(({ stable }) => stable === minS)?.history ?? [] };
  const { stepwise } = setting.bounds;
  // Make the view's checkpoint stable. A stepwise replica does so only if it already has that checkpoint, so that it
  // cannot vote below it again. In a trace, the replica records this as a separate step instead.
  if (!stepwise || (!setting.isTraced && hasTaken(node, checkpoint))) stabilize(node, checkpoint);
  node.view = view;
  node.active = true;
  node.slots = [];
  node.viewChanges = node.viewChanges.filter((each) => each.view > view);
  if (stepwise) Object.assign(node, begunWith(node, beginning));
  else for (const carried of above(prePrepares, node.low)) accept(setting, node, { view, ...carried }, step);
}

/** The variables in which a stepwise replica remembers how its view began. */
export function begunWith(node: Replica, beginning: Beginning): Pick<Replica, 'begun' | 'proved' | 'assigned'> {
  const { minS, prePrepares } = beginning;
  const sorted = prePrepares.toSorted((left, right) => left.sequence - right.sequence);
  return {
    begun: [...(node.begun ?? []).slice(1 - REMEMBERED_VIEWS), { ...beginning, prePrepares: sorted }],
    proved: Math.max(provedBy(node), minS),
    assigned: Math.max(node.low, minS, sorted.at(-1)?.sequence ?? 0),
  };
}

/**
 * Turns sets of VIEW-CHANGEs into choices for entering a view. Keeps only one set for each resulting plan, because sets
 * with the same plan have the same effect.
 */
export function distinctEntries(setting: Setting, view: number, sets: Iterable<readonly SignedViewChange[]>): Entry[] {
  const byPlan = new Map<string, Entry>();
  for (const viewChanges of sets) {
    const plan = planOf(setting, viewChanges);
    const key = JSON.stringify(plan);
    if (plan && !byPlan.has(key))
      byPlan.set(key, { view, viewChanges, minS: plan.minS, prePrepares: plan.prePrepares });
  }
  return [...byPlan.values()];
}

/**
 * Describes the entry into a view, for counterexamples: "view 1 from 0 to 2". The last two numbers are the view's
 * checkpoint and its last pre-prepare.
 */
export function entryInWords({ view, minS, prePrepares }: Entry): string {
  return `view ${view} from ${minS} to ${prePrepares.at(-1)?.sequence ?? minS}`;
}
