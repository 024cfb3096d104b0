import type { ViewChangeRef } from '../message.js';

/** Number of different VIEW-CHANGEs of one sender that are kept. */
const REMEMBERED = 16;

interface Heard {
  readonly view: number;
  readonly content: string;
  readonly change: ViewChangeRef;
}

/**
 * The VIEW-CHANGEs that a replica received from one sender. A traitor may send many different ones. The first are kept,
 * because a NEW-VIEW may contain them. If there were too many to keep, any other one may have been received as well.
 */
export class HeardViewChanges {
  private kept: Heard[] = [];
  /** The latest view of a VIEW-CHANGE that was not kept; -1 if all were kept. */
  private forgottenView = -1;

  /** The latest view of the VIEW-CHANGEs that were kept; -1 if there is none. */
  get latest(): number {
    return Math.max(-1, ...this.kept.map(({ view }) => view));
  }

  /** @param current the receiver's view: VIEW-CHANGEs for earlier views may be forgotten */
  hear(change: ViewChangeRef, current: number): void {
    const { view } = change;
    const content = contentText(change);
    if (this.kept.some((known) => known.content === content)) return;
    if (this.kept.length === REMEMBERED) this.kept = this.kept.filter((known) => known.view >= current);
    if (this.kept.length === REMEMBERED) this.forgottenView = Math.max(this.forgottenView, view);
    else this.kept.push({ view, content, change });
  }

  /** The VIEW-CHANGE for this view, if certainly no other one was received for it or for a later view. */
  only(view: number): ViewChangeRef | undefined {
    const [first, second] = this.kept.filter((known) => known.view >= view);
    return first?.view === view && second === undefined && this.forgottenView < view ? first.change : undefined;
  }

  /** Whether this VIEW-CHANGE may have been received. */
  mayHold(change: ViewChangeRef): boolean {
    if (change.view <= this.forgottenView) return true;
    const content = contentText(change);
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

/** The part of a VIEW-CHANGE that is compared with others. */
export function contentOf({ view, stable, prepared, prePrepared }: ViewChangeRef): unknown {
  return [
    view,
    stable,
    prepared.map((claim) => [claim.sequence, claim.view, claim.digest]),
    prePrepared.map((claim) => [claim.sequence, claim.view, claim.digest]),
  ];
}

function contentText(change: ViewChangeRef): string {
  return JSON.stringify(contentOf(change));
}
