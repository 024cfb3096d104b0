import { entryAt, firstKnown } from '../log.js';
import { nodeName } from '../specification.js';
import type { NewViewMessage, PbftMessage } from './messages.js';
import { newViewGuards, REMEMBERED_VIEWS } from './new-views.js';
import { byPrimary } from './pre-prepares.js';
import {
  above,
  type Beginning,
  beginningOf,
  type Certificate,
  hasRestarted,
  itemAt,
  type Replica,
  type SignedViewChange,
  takenAt,
} from './replica.js';
import { primaryIn, type Setting } from './setting.js';
import type { PbftAction, PbftGuard } from './step.js';
import { minSOf } from './view-change.js';
import { historyInWords } from './words.js';

// The rules in this file are for traces only, where a replica may send a message late or again. A model needs neither:
// it sends each message in the step that produces it, and its network never loses a message permanently.

/**
 * Whether the VIEW-CHANGE that a real replica sent (`told`) matches the specification's (`own`). `told` may name a
 * later checkpoint, and omit what that checkpoint covers. After a restart, it may also list more accepted digests (Q)
 * than the trace showed on disk.
 */
export function isSameViewChange(own: SignedViewChange, told: SignedViewChange, isRestarted: boolean): boolean {
  const { view, stable, prepared, prePrepared = [] } = told;
  const isSame = (one: Certificate, other: Certificate | undefined, isLaterEnough = false): boolean =>
    one.sequence === other?.sequence &&
    one.digest === other.digest &&
    (isLaterEnough ? other.view >= one.view : other.view === one.view);
  const due = above(own.prepared, stable);
  const accepted = own.prePrepared ?? [];
  return (
    view === own.view &&
    stable >= own.stable &&
    due.length === prepared.length &&
    due.every((one, position) => isSame(one, prepared[position])) &&
    above(accepted, stable).every((one) => prePrepared.some((other) => isSame(one, other, isRestarted))) &&
    ((isRestarted && own.prePrepared !== undefined) ||
      prePrepared.every((one) => itemAt(accepted, one.sequence, ({ digest }) => digest === one.digest)))
  );
}

/** Whether a view began as this NEW-VIEW says. */
export function beganWith(beginning: Beginning, { view, viewChanges, prePrepares }: NewViewMessage): boolean {
  return (
    beginning.view === view &&
    beginning.minS === minSOf(viewChanges) &&
    beginning.prePrepares.length === prePrepares.length &&
    prePrepares.every(({ sequence, digest }) =>
      beginning.prePrepares.some((own) => own.sequence === sequence && own.digest === digest),
    )
  );
}

export function announceViewAction(setting: Setting): PbftAction<NewViewMessage> {
  return {
    name: 'AnnounceView',
    section: '§4.4',
    statement:
      'A primary that has begun its view sends the NEW-VIEW, with the VIEW-CHANGEs that justify how the view begins.',
    guards: [
      byPrimary(setting),
      {
        name: 'AsItBegan',
        statement:
          'The NEW-VIEW has the checkpoint and the pre-prepares with which the primary began its current view.',
        holds(node, message) {
          const beginning = beginningOf(node);
          return node.active && (beginning ? beganWith(beginning, message) : hasRestarted(node));
        },
        allows: (node, { view }) =>
          node.active && node.view === view
            ? `only a NEW-VIEW with the checkpoint and pre-prepares that began view ${view}`
            : 'only a NEW-VIEW of the view that it has begun',
      },
      {
        name: 'OwnViewChange',
        statement:
          'If the primary includes its own VIEW-CHANGE in the NEW-VIEW, it includes the VIEW-CHANGE that it made when it left its previous view.',
        holds(node, { viewChanges }, self) {
          const [own, told] = [beginningOf(node)?.own, viewChanges.find(({ replica }) => replica === self)];
          return told === undefined || hasRestarted(node) || (own !== undefined && isSameViewChange(own, told, false));
        },
        allows: (_, __, self) => `only a NEW-VIEW with the VIEW-CHANGE that ${nodeName(self)} itself made`,
      },
      ...newViewGuards(setting),
    ],
    effect: (_, message, { sends }) => void sends.push(message),
  };
}

type Of<Type> = Extract<PbftMessage, { readonly type: Type }>;

/**
 * Restricts a guard to messages of one type, and either to the replica's own messages or to those that it forwards. All
 * other messages pass.
 */
function sending<Type extends PbftMessage['type']>(
  whose: 'own' | 'forwarded',
  type: Type,
  guard: PbftGuard<Of<Type>>,
): PbftGuard<PbftMessage> {
  return {
    ...(guard as PbftGuard<PbftMessage>),
    holds(node, message, self) {
      if (message.type !== type || (message.from === self) !== (whose === 'own')) return true;
      // Allow a message whose sequence number the stable checkpoint covers. It may have waited for the disk while the
      // replica discarded the state that justified it.
      const isCovered = 'sequence' in message && message.sequence < node.low + (type === 'Checkpoint' ? 0 : 1);
      return isCovered || guard.holds(node, message as Of<Type>, self);
    },
  };
}

function isAmong(own: readonly Certificate[] | undefined, { sequence, view, digest }: Certificate): boolean {
  return itemAt(own ?? [], sequence, (each) => each.digest === digest && each.view >= view) !== undefined;
}

export function sendAgainAction(setting: Setting): PbftAction<PbftMessage> {
  const vote = (name: string, what: string, isPrimary: boolean): PbftGuard<Certificate> => {
    const hasRole = (view: number, self: number): boolean => (self === primaryIn(setting, view)) === isPrimary;
    return {
      name,
      statement: `A ${what} is sent only by ${isPrimary ? 'the primary' : 'a backup'}, and only for a request that the sender has accepted.`,
      holds: ({ accepted }, own, self) => hasRole(own.view, self) && isAmong(accepted, own),
      allows: (_, { view }, self) =>
        hasRole(view, self)
          ? 'only votes for what it had accepted at that sequence number and view'
          : `no ${what} from ${nodeName(self)} in view ${view}, whose primary is ${nodeName(primaryIn(setting, view))}`,
    };
  };
  const hadEntered = (node: Replica, message: NewViewMessage): boolean => {
    const { begun = [] } = node;
    const isForgotten = begun.length === REMEMBERED_VIEWS && message.view < (begun[0] as Beginning).view;
    // After a restart, allow any NEW-VIEW: the replica may have read an earlier one from its disk.
    return isForgotten || hasRestarted(node) || begun.some((beginning) => beganWith(beginning, message));
  };
  const ofItsViews = { holds: hadEntered, allows: () => 'only NEW-VIEWs of views that it had entered' };
  return {
    name: 'SendAgain',
    section: 'thesis §4.5',
    statement: 'At any time, a replica may send a message that its state justifies. Sending does not change the state.',
    guards: [
      sending('own', 'PrePrepare', vote('ProposesAccepted', 'pre-prepare', true)),
      sending('own', 'Prepare', vote('PreparesAccepted', 'PREPARE', false)),
      sending('own', 'Commit', {
        name: 'CommitsPrepared',
        statement: 'A replica sends a COMMIT only for a request that it has prepared.',
        holds: ({ prepared }, own) => isAmong(prepared, own),
        allows: () => 'only votes for what it had prepared at that sequence number and view',
      }),
      sending('own', 'Checkpoint', {
        name: 'SignsTaken',
        statement: 'A CHECKPOINT is for a checkpoint that the replica has taken or installed.',
        holds: (node, { sequence, history }) => takenAt(node, sequence)?.history === history,
        allows(node, { sequence }) {
          const own = takenAt(node, sequence);
          return own
            ? `only digest ${historyInWords(own.history)} for checkpoint ${sequence}`
            : 'only CHECKPOINTs for checkpoints that it has';
        },
      }),
      sending('own', 'Decided', {
        name: 'ReportsExecuted',
        statement: 'A replica sends a DECIDED message only for a request that it has executed.',
        holds: ({ executed }, { sequence, digest }) =>
          sequence < firstKnown(executed) || entryAt(executed, sequence)?.digest === digest,
        allows: () => 'only decisions that it had executed',
      }),
      sending('own', 'NewView', {
        name: 'AnnouncesBegun',
        statement: 'A NEW-VIEW is for a view that the primary began.',
        ...ofItsViews,
      }),
      sending('forwarded', 'NewView', {
        name: 'ForwardsEntered',
        statement: 'A replica forwards a NEW-VIEW only if it entered a view with that NEW-VIEW.',
        ...ofItsViews,
      }),
      sending('forwarded', 'PrePrepare', {
        name: 'ForwardsAccepted',
        statement: 'A replica forwards only pre-prepares that it has accepted.',
        holds: ({ accepted }, proposal) => isAmong(accepted, proposal),
        allows: () => 'only pre-prepares that it had accepted',
      }),
    ],
    effect() {},
  };
}
