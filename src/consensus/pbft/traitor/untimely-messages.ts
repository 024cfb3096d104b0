import type { NewView, PbftMessage, Proposal, ViewChange } from '../messages.js';
import type { RecentMessages } from './message-parts.js';
import type { MessageRepairer } from './message-repairer.js';
import type { TraitorTools } from './tools.js';

/** Builds well-formed messages in the traitor's name that are premature or do not fit its role. */
export class UntimelyMessages {
  /** The latest view that {@link nextViewChange} has asked for. */
  private askedView = 0;

  constructor(
    private readonly tools: TraitorTools,
    private readonly parts: RecentMessages,
    private readonly fixer: MessageRepairer,
  ) {}

  /**
   * Repeats any replica's message in the traitor's name: in the same view, the next view, or the next view that the
   * traitor leads.
   */
  echo(): PbftMessage | undefined {
    const { id, random } = this.tools;
    const message = this.parts.any();
    if (message === undefined || !('replica' in message)) return message;
    if (!('view' in message)) return this.fixer.fix({ ...message, replica: id }, 'replica');
    const current = this.tools.view();
    // Do not move a VIEW-CHANGE far ahead: receivers keep only a replica's highest one, so it would mask all lies in
    // lower views.
    const later = message.type === 'ViewChange' ? [] : [this.tools.nextOwnView()];
    const view = random.pick([message.view, current, current + 1, ...later]);
    return this.fixer.fix({ ...message, view, replica: id }, 'view');
  }

  /** A valid VIEW-CHANGE, each time for a later view. */
  nextViewChange(): ViewChange {
    const { id, authenticator } = this.tools;
    this.askedView = Math.max(this.askedView, this.tools.view()) + 1;
    const nothing = { stable: 0, proof: [], prepared: [], prePrepared: [] };
    return authenticator.sign<ViewChange>({ type: 'ViewChange', view: this.askedView, ...nothing, replica: id });
  }

  /**
   * A proposal for a view that has not begun. Its sequence number is usually the first after the NEW-VIEW's
   * pre-prepares, and otherwise one that is already taken.
   */
  proposalBefore({ view, viewChanges, prePrepares }: NewView): Proposal | undefined {
    const { id, random } = this.tools;
    const latest = this.parts.all('PrePrepare').at(-1);
    if (latest === undefined) return undefined;
    const stable = Math.max(...viewChanges.map((change) => change.stable));
    const last = stable + prePrepares.length;
    const sequence = random.chance(0.7) ? last + 1 : random.pick([stable, last]);
    return this.fixer.fix({ ...latest, view, sequence, replica: id }, 'sequence');
  }

  /** Moves the proposal to a later sequence number that is still free, usually between the watermarks. */
  proposalAhead(proposal: Proposal): Proposal {
    const { random, options } = this.tools;
    const sequence = proposal.sequence + random.int(1, Math.ceil(options.logWindow / 2));
    return this.fixer.fix({ ...proposal, sequence }, 'sequence');
  }

  /** The traitor's PREPARE and COMMIT for a proposal, even if it is the primary. */
  votesFor({ view, sequence, digest }: Proposal): PbftMessage[] {
    const { id, authenticator } = this.tools;
    return (['Prepare', 'Commit'] as const).map((type) =>
      authenticator.authenticate<Extract<PbftMessage, { type: typeof type }>>({
        type,
        view,
        sequence,
        digest,
        replica: id,
      }),
    );
  }
}
