import { entriesOf } from '../log.js';
import { type Draft, nodeName } from '../specification.js';
import type { PrePrepare } from './messages.js';
import {
  beginningOf,
  type Certificate,
  hasRestarted,
  itemAt,
  provedBy,
  type Replica,
  type Request,
  withItem,
} from './replica.js';
import { primaryIn, type Setting } from './setting.js';
import { multicastVote, type PbftAction, type PbftGuard, type PbftHandler, type PbftStep } from './step.js';
import { inItsView } from './votes.js';
import { assignmentLabel, requestName } from './words.js';

/** The parameters of a pre-prepare. In a trace, `requests` is its batch, or null if the batch has not arrived. */
export interface Proposal extends Certificate {
  readonly requests?: readonly Request[] | null;
}

/**
 * A view decides nothing up to its checkpoint. A vote there could replace a committed request in the next view, if the
 * replica's VIEW-CHANGE names an earlier checkpoint. In a trace it may name the view's, so there only the invariants judge.
 */
function lowWatermark({ isTraced }: Setting, node: Replica): number {
  return isTraced ? node.low : Math.max(node.low, beginningOf(node)?.minS ?? 0);
}

export function highWatermark({ bounds, defect }: Setting, node: Replica): number {
  return defect === 'no-watermarks' ? bounds.sequences : Math.min(provedBy(node) + bounds.window, bounds.sequences);
}

/** The pre-prepare for this sequence number in the NEW-VIEW that began the replica's current view. */
export function carriedAt(node: Replica, sequence: number): Omit<Certificate, 'view'> | undefined {
  return itemAt(beginningOf(node)?.prePrepares ?? [], sequence);
}

/** The guards that every replica checks before it accepts a pre-prepare. */
export function acceptGuards(setting: Setting): PbftGuard<Proposal>[] {
  const { defect, isTraced } = setting;
  return [
    inItsView(setting),
    {
      name: 'BetweenWatermarks',
      statement: 'The sequence number is between the watermarks.',
      holds: (node, { sequence }) => lowWatermark(setting, node) < sequence && sequence <= highWatermark(setting, node),
      allows: (node) =>
        `only sequence numbers from ${lowWatermark(setting, node) + 1} to ${highWatermark(setting, node)}`,
    },
    {
      name: 'OneDigest',
      statement: 'The replica has accepted no other pre-prepare for this view and sequence number.',
      holds({ slots }, { sequence, digest }) {
        const slot = itemAt(slots, sequence);
        // The same digest again is allowed only in a trace, because a real replica may record a pre-prepare twice.
        return slot === undefined || (slot.digest === digest ? isTraced : defect === 'accepts-second-pre-prepare');
      },
      allows: ({ slots }, { sequence }) =>
        `only digest ${requestName(itemAt(slots, sequence)?.digest ?? null)}, which it had already accepted at that sequence number`,
    },
    {
      name: 'AsViewBegan',
      statement:
        'If the view began with a pre-prepare for this sequence number, the replica accepts only that pre-prepare.',
      holds: (node, proposal) => (carriedAt(node, proposal.sequence) ?? proposal).digest === proposal.digest,
      allows: (node, { sequence }) =>
        `only digest ${requestName(carriedAt(node, sequence)?.digest ?? null)}, which the NEW-VIEW for view ${node.view} assigns to that sequence number`,
    },
  ];
}

/** Makes the replica accept a pre-prepare. If it is a backup, it also multicasts its PREPARE. */
export function accept(setting: Setting, node: Draft<Replica>, proposal: Proposal, step: PbftStep): void {
  const { view, sequence, digest, requests } = proposal;
  const { slots, accepted, assigned, batches } = node;
  if (itemAt(slots, sequence)?.digest !== digest)
    node.slots = withItem(slots, { sequence, digest, phase: 'pre-prepared', votes: [] });
  if (accepted) node.accepted = withAccepted(accepted, proposal);
  if (assigned !== undefined) node.assigned = Math.max(assigned, sequence);
  if (batches && requests) node.batches = [...batches, { sequence, digest, requests }];
  if (step.self !== primaryIn(setting, view)) multicastVote(setting, step, 'Prepare', proposal);
}

export function withAccepted(
  accepted: readonly Certificate[],
  { sequence, view, digest }: Certificate,
): readonly Certificate[] {
  const isSame = (other: Certificate): boolean => other.digest === digest;
  const known = itemAt(accepted, sequence, isSame);
  return known && known.view >= view ? accepted : withItem(accepted, { sequence, view, digest }, isSame);
}

export function byPrimary(setting: Setting): PbftGuard<{ readonly view: number; readonly from?: number }> {
  return {
    name: 'ByPrimary',
    statement: 'The pre-prepare comes from the primary of the view.',
    holds: (_, { view, from }, self) => (from ?? self) === primaryIn(setting, view),
    allows: (_, { view, from }, self) =>
      `only a pre-prepare from ${nodeName(primaryIn(setting, view))}, the primary of view ${view}; this one is from ${nodeName(from ?? self)}`,
  };
}

function nextSequence({ assigned, low, slots }: Replica): number {
  return 1 + (assigned ?? Math.max(low, slots.at(-1)?.sequence ?? 0));
}

export interface PrePrepareRules {
  readonly prePrepare: PbftAction<Proposal>;
  readonly acceptCarried: PbftAction<Proposal>;
  readonly acceptPrePrepare: PbftHandler<PrePrepare>;
}

/** The rules of §4.2 by which the primary assigns sequence numbers to requests, and the replicas accept them. */
export function prePrepareRules(setting: Setting): PrePrepareRules {
  const guards = acceptGuards(setting);
  const effect = (node: Draft<Replica>, proposal: Proposal, step: PbftStep): void =>
    accept(setting, node, proposal, step);

  const prePrepare: PbftAction<Proposal> = {
    name: 'PrePrepare',
    section: '§4.2',
    statement:
      'The primary assigns the next sequence number between the watermarks to a request and multicasts a PRE-PREPARE.',
    choices(node) {
      const known = [...node.slots, ...node.committed, ...entriesOf(node.executed)].map(({ digest }) => digest);
      const fresh = setting.requests.filter((digest) => !known.includes(digest));
      return fresh.map((digest) => ({ view: node.view, sequence: nextSequence(node), digest }));
    },
    label: assignmentLabel,
    guards: [
      byPrimary(setting),
      ...guards,
      {
        name: 'NextSequence',
        statement: 'The sequence number is the next free one.',
        holds(node, { sequence }) {
          // Allow a higher sequence number if the primary has restarted and the trace does not show how its view began.
          // It may then know of numbers that the specification does not.
          const mayKnowMore = hasRestarted(node) && node.view > 0 && beginningOf(node) === undefined;
          return mayKnowMore ? sequence >= nextSequence(node) : sequence === nextSequence(node);
        },
        allows: (node) => `only the next sequence number, ${nextSequence(node)}, because it is the primary`,
      },
      {
        name: 'OfClient',
        statement: 'The request is not the null request.',
        holds: (_, { digest }) => digest !== null,
        allows: () => 'only requests from clients',
      },
    ],
    effect(node, proposal, step) {
      accept(setting, node, proposal, step);
      multicastVote(setting, step, 'PrePrepare', proposal);
    },
  };

  const acceptCarried: PbftAction<Proposal> = {
    name: 'AcceptCarried',
    section: '§4.4',
    statement:
      'A replica accepts a pre-prepare from the NEW-VIEW that began its view. A backup multicasts a PREPARE for it.',
    choices: (node) => (beginningOf(node)?.prePrepares ?? []).map((carried) => ({ view: node.view, ...carried })),
    label: assignmentLabel,
    guards: [
      ...guards,
      {
        name: 'IsCarried',
        statement: 'The view began with a pre-prepare for this sequence number.',
        holds: (node, { sequence }) => carriedAt(node, sequence) !== undefined,
      },
    ],
    effect,
  };

  const acceptPrePrepare: PbftHandler<PrePrepare> = {
    name: 'AcceptPrePrepare',
    section: '§4.2',
    statement:
      'A backup accepts a pre-prepare of its view with a sequence number between the watermarks, unless it has accepted another digest for the same view and sequence number. Then it multicasts a PREPARE.',
    on: ['PrePrepare'],
    guards: [...guards, byPrimary(setting)],
    effect,
  };

  return { prePrepare, acceptCarried, acceptPrePrepare };
}
