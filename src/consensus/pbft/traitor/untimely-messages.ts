import type { NewView, PbftMessage, Proposal, ViewChange } from '../messages.js';
import type { Mender } from './mender.js';
import type { MessageParts } from './message-parts.js';
import type { TraitorTools } from './tools.js';

/** Well-formed messages in the traitor's name that are not its to send, or not yet. */
export class UntimelyMessages {
  /** The latest view that {@link nextViewChange} has asked for. */
  private askedView = 0;

  constructor(
    private readonly tools: TraitorTools,
    private readonly parts: MessageParts,
    private readonly mender: Mender,
  ) {}

  /** Says what anybody has said, in the same view, in the next one, or in the next one that the traitor leads. */
  echo(): PbftMessage | undefined {
    const { id, random } = this.tools;
    const message = this.parts.any();
    if (message === undefined || !('replica' in message)) return message;
    if (!('view' in message)) return this.mender.mend({ ...message, replica: id }, 'replica');
    const current = this.tools.view();
    // Receivers keep only the latest VIEW-CHANGE of a replica. One far ahead would hide all lies in those before it.
    const later = message.type === 'ViewChange' ? [] : [this.tools.nextOwnView()];
    const view = random.pick([message.view, current, current + 1, ...later]);
    return this.mender.mend({ ...message, view, replica: id }, 'view');
  }

  /** A valid VIEW-CHANGE, each time for a later view. */
  nextViewChange(): ViewChange {
    const { id, authenticator } = this.tools;
    this.askedView = Math.max(this.askedView, this.tools.view()) + 1;
    const nothing = { stable: 0, proof: [], prepared: [], prePrepared: [] };
    return authenticator.sign<ViewChange>({ type: 'ViewChange', view: this.askedView, ...nothing, replica: id });
  }

  /** A proposal for a view that has not begun: mostly the first after those of its NEW-VIEW, otherwise one below them. */
  proposalBefore({ view, viewChanges, prePrepares }: NewView): Proposal | undefined {
    const { id, random } = this.tools;
    const latest = this.parts.all('PrePrepare').at(-1);
    if (latest === undefined) return undefined;
    const stable = Math.max(...viewChanges.map((change) => change.stable));
    const last = stable + prePrepares.length;
    const sequence = random.chance(0.7) ? last + 1 : random.pick([stable, last]);
    return this.mender.mend({ ...latest, view, sequence, replica: id }, 'sequence');
  }

  /** The same proposal for a sequence number that is still free, and mostly between the watermarks. */
  proposalAhead(proposal: Proposal): Proposal {
    const { random, options } = this.tools;
    const sequence = proposal.sequence + random.int(1, Math.ceil(options.logWindow / 2));
    return this.mender.mend({ ...proposal, sequence }, 'sequence');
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
