import type { Micros } from '../../core/kernel/units.js';
import type { Selection } from './certificates.js';
import type { NewView, PrePrepare, Request, ViewChange } from './messages.js';
import type { Pbft } from './pbft.js';
import { VIEW_CHANGE_TIMER } from './timers.js';

/**
 * Maximum number of times that the view-change timeout doubles. Without a limit, a minute of faults could cost hours of
 * waiting.
 */
const MAX_DOUBLINGS = 6;

/** View changes (§4.4), and the timers that make them live (§4.5.2). */
export class ViewChanging {
  /** The latest view for which the timer was started to wait for the NEW-VIEW. */
  private timedView = 0;
  /** The request that must be executed before the view-change timer fires. */
  private timedRequest: Request | undefined;

  constructor(private readonly node: Pbft) {}

  /** Runs the timer for the oldest pending request. It restarts only when that request has been executed. */
  updateViewChangeTimer(): void {
    const { node } = this;
    if (!node.active) return;
    if (this.timedRequest !== undefined && node.requests.has(this.timedRequest)) return;
    this.timedRequest = node.requests.oldest();
    if (this.timedRequest === undefined) node.emit({ kind: 'clear-timer', timer: VIEW_CHANGE_TIMER });
    else node.setTimer(VIEW_CHANGE_TIMER, this.currentTimeoutUs());
  }

  private currentTimeoutUs(): Micros {
    const { node } = this;
    return node.timeoutUs * 2 ** Math.min(node.viewChangesWithoutProgress, MAX_DOUBLINGS);
  }

  viewChangeTimerFired(): void {
    this.startViewChange(this.node.view + 1);
  }

  private startViewChange(view: number): void {
    const { node } = this;
    node.view = view;
    node.active = false;
    node.viewChangesWithoutProgress++;
    node.counters.viewChanges++;
    this.timedRequest = undefined;
    node.emit({ kind: 'clear-timer', timer: VIEW_CHANGE_TIMER });
    node.trace({ name: 'StartViewChange', view, timeoutUs: this.currentTimeoutUs() });
    node.persistence.write({ kind: 'view', view });
    node.viewsByToken.set(node.persistence.nextToken, view);
    const message = this.ownViewChange();
    node.viewChanges.set(node.id, message);
    node.broadcastWhenDurable(message);
    this.considerViewChanges();
  }

  ownViewChange(): ViewChange {
    const { node } = this;
    const { authentication } = node.options;
    const { sequence: stable, proof } = node.checkpointing.provenCheckpoint;
    const above = [...node.slots.values()].filter(({ sequence }) => sequence > stable);
    const slots = above.sort((left, right) => left.sequence - right.sequence);
    const prepared = slots.flatMap((slot) => slot.prepared ?? []);
    const prePrepared =
      authentication === 'macs'
        ? slots.flatMap(({ sequence, prePrepared: views }) =>
            [...views].map(([digest, view]) => ({ sequence, digest, view })),
          )
        : [];
    return node.statement<ViewChange>({
      type: 'ViewChange',
      view: node.view,
      stable,
      proof,
      prepared,
      prePrepared,
    });
  }

  handleViewChange(message: ViewChange): void {
    const { node } = this;
    const { view, replica } = message;
    if (view < node.view || (view === node.view && node.active)) return;
    const known = node.viewChanges.get(replica);
    if (known !== undefined && known.view >= view) return;
    if (!node.certificates.isValidViewChange(message)) {
      node.reject();
      return;
    }
    node.viewChanges.set(replica, message);
    this.considerViewChanges();
  }

  /**
   * Acts on the VIEW-CHANGEs received so far: joins a later view change, starts the new view as its primary, or starts
   * the timer that waits for the new primary.
   */
  private considerViewChanges(): void {
    const { node } = this;
    const ahead = [...node.viewChanges.values()].filter(({ view }) => view > node.view).map(({ view }) => view);
    if (ahead.length >= node.quorums.weak) {
      // §4.5.2: one of these f+1 replicas is honest, and asks for the smallest of their views or a later one.
      this.startViewChange(Math.min(...ahead));
      return;
    }
    if (node.active) return;
    const changes = [...node.viewChanges.values()].filter(({ view }) => view === node.view);
    const { quorum } = node.quorums;
    if (changes.length >= quorum && node.primary === node.id && this.beginView(changes)) return;
    // §4.5.2: start the timer once a quorum has left the earlier views. Count replicas that are already at a later view
    // too: they no longer send a VIEW-CHANGE for this view, so without them this replica could wait forever.
    const left = [...node.viewChanges.values()].filter(({ view }) => view >= node.view).length;
    if (left < quorum || this.timedView === node.view) return;
    this.timedView = node.view;
    node.setTimer(VIEW_CHANGE_TIMER, this.currentTimeoutUs());
  }

  /** Starts the view as its primary. False if more VIEW-CHANGEs are needed to decide what to propose. */
  private beginView(viewChanges: readonly ViewChange[]): boolean {
    const { node } = this;
    const selection = node.certificates.select(viewChanges);
    if (selection === undefined) return false;
    const { view } = node;
    const prePrepares = selection.proposals.map(({ sequence, digest }) =>
      node.authenticator.sign<PrePrepare>({ type: 'PrePrepare', view, sequence, digest, replica: node.id }),
    );
    const newView = node.statement<NewView>({ type: 'NewView', view, viewChanges, prePrepares });
    node.broadcastWhenDurable(newView);
    this.enterView(newView, selection);
    return true;
  }

  handleNewView(newView: NewView): void {
    const { node } = this;
    const { view, replica } = newView;
    if (view === node.view && node.active) return;
    if (view < node.view) return;
    if (replica !== node.certificates.primaryOf(view)) {
      node.reject();
      return;
    }
    if (!node.certificates.isValidNewView(newView)) {
      node.reject();
      return;
    }
    const selection = node.certificates.select(newView.viewChanges);
    if (selection !== undefined) this.enterView(newView, selection);
  }

  private enterView(newView: NewView, { stable, proof }: Selection): void {
    const { node } = this;
    const { view, prePrepares } = newView;
    node.view = view;
    node.active = true;
    node.newView = newView;
    for (const [replica, change] of node.viewChanges) if (change.view <= view) node.viewChanges.delete(replica);
    node.persistence.write({ kind: 'new-view', newView });
    node.viewsByToken.set(node.persistence.nextToken, view);
    const proposals = prePrepares.map(({ sequence, digest }) => ({ sequence, digest }));
    node.trace({ name: 'EnterView', view, stable, proposals });
    node.requests.forgetProposed();
    // As primary, this replica continues after the batches that the NEW-VIEW proposes.
    node.lastSequence = Math.max(node.stable.sequence, stable, proposals.at(-1)?.sequence ?? 0);
    const digest = proof[0]?.digest;
    if (digest !== undefined) node.checkpointing.learnStable({ sequence: stable, digest, proof });
    this.timedRequest = undefined;
    for (const header of prePrepares) this.acceptFromNewView(header);
    for (const { early } of node.slots.values()) if (early?.view === view) node.normalCase.handlePrePrepare(early);
    node.retransmission.fetchMissing();
    if (node.primary !== node.id) for (const request of node.requests.all()) node.send(node.primary, request);
    node.normalCase.executeCommitted();
  }

  /**
   * Accepts a pre-prepare of a NEW-VIEW. Its batch may have committed at this sequence number in an earlier view
   * (§4.4).
   */
  acceptFromNewView(header: PrePrepare): void {
    const { node } = this;
    if (header.sequence <= node.stable.sequence) return;
    const batch = node.batches.of(header.digest);
    for (const request of batch ?? []) node.requests.markProposed(request);
    node.normalCase.accept(node.slot(header.sequence), header);
  }
}
