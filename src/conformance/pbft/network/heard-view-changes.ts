import type { SignedViewChange } from '../../../../spec/pbft/replica.js';
import { contentHash } from './messages.js';

/** Number of different VIEW-CHANGEs of one sender that are kept. */
const REMEMBERED = 16;

interface Heard {
  readonly view: number;
  readonly content: number;
  readonly change: SignedViewChange;
}

/**
 * The VIEW-CHANGEs that a replica received from one sender. A traitor may send any number of different ones, so only
 * the first {@link REMEMBERED} are kept: a NEW-VIEW may contain those. Once one is dropped, the check assumes that any
 * VIEW-CHANGE up to its view may have been received.
 */
export class HeardViewChanges {
  private kept: Heard[] = [];
  /** The latest view of a VIEW-CHANGE that was not kept; -1 if all were kept. */
  private forgottenView = -1;

  /** The latest view of the VIEW-CHANGEs that were kept; -1 if there is none. */
  get latest(): number {
    return Math.max(-1, ...this.kept.map(({ view }) => view));
  }

  /**
   * Records a received VIEW-CHANGE.
   *
   * @param current the receiver's view: VIEW-CHANGEs for earlier views may be forgotten
   */
  hear(change: SignedViewChange, current: number): void {
    const { view } = change;
    const content = contentHash(change);
    if (this.kept.some((known) => known.content === content)) return;
    if (this.kept.length === REMEMBERED) this.kept = this.kept.filter((known) => known.view >= current);
    if (this.kept.length === REMEMBERED) this.forgottenView = Math.max(this.forgottenView, view);
    else this.kept.push({ view, content, change });
  }

  /** The VIEW-CHANGE for this view, if it is certain that no other one was received for this view or a later one. */
  only(view: number): SignedViewChange | undefined {
    const [first, second] = this.kept.filter((known) => known.view >= view);
    return first?.view === view && second === undefined && this.forgottenView < view ? first.change : undefined;
  }

  /**
   * Returns a VIEW-CHANGE of the sender for this view, or else one for a later view. If the one for this view may have
   * been dropped, returns an empty placeholder.
   */
  since(view: number, replica: number): SignedViewChange | undefined {
    const known = this.kept.find((each) => each.view === view)?.change;
    if (known === undefined && view <= this.forgottenView)
      return { view, stable: 0, history: '', prepared: [], replica };
    return known ?? this.kept.find((each) => each.view > view)?.change;
  }

  /** Whether this VIEW-CHANGE may have been received. */
  mayHold(change: SignedViewChange): boolean {
    if (change.view <= this.forgottenView) return true;
    const content = contentHash(change);
    return this.kept.some((known) => known.content === content);
  }

  /** Whether a VIEW-CHANGE for this view may have been received. */
  mayAskFor(view: number): boolean {
    return view <= this.forgottenView || this.kept.some((known) => known.view === view);
  }

  /** Whether a VIEW-CHANGE for this view or a later one may have been received. */
  mayHaveLeftFor(view: number): boolean {
    return Math.max(this.latest, this.forgottenView) >= view;
  }
}
