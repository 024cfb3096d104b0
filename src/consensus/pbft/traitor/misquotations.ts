import type {
  Checkpoint,
  NewView,
  PbftMessage,
  PrePrepare,
  PreparedClaim,
  StableProof,
  ViewChange,
} from '../messages.js';
import { primaryOf, quorumsOf } from '../quorums.js';
import type { LieGenerator } from './fuzz.js';
import type { MessageRepairer } from './message-repairer.js';
import type { SeenStatements } from './quotes.js';
import type { TraitorTools } from './tools.js';

/** Fraction of the lies in a VIEW-CHANGE that concern its checkpoint, when a lie about a batch is also possible. */
const ABOUT_CHECKPOINTS = 0.25;
/** Fraction of the false proofs of a checkpoint in which the traitor quotes only itself. */
const SELF_QUOTES = 0.25;

/** Builds lies from genuine statements that other replicas made in another view or for another sequence number. */
export class Misquotations implements LieGenerator {
  private readonly quorum: number;

  constructor(
    private readonly tools: TraitorTools,
    private readonly quotes: SeenStatements,
    private readonly fixer: MessageRepairer,
  ) {
    this.quorum = quorumsOf(tools.context.nodes.length).quorum;
  }

  of(message: PbftMessage): PbftMessage {
    switch (message.type) {
      case 'ViewChange':
      case 'NewView':
        return this.ofEvidence(message);
      case 'StableProof':
      case 'StateChunk':
        return { ...message, ...this.checkpoint(), type: message.type } as PbftMessage;
      default:
        return this.replayed() ?? message;
    }
  }

  ofEvidence(message: ViewChange | NewView): PbftMessage {
    if (message.type === 'NewView') return this.newView(message.view);
    const claim = this.claim(message);
    const checkpoint =
      claim === undefined || this.tools.random.chance(ABOUT_CHECKPOINTS) ? this.checkpoint() : undefined;
    if (checkpoint !== undefined) {
      const { sequence: stable, proof } = checkpoint;
      return this.fixer.fix({ ...message, stable, proof, prepared: [], prePrepared: [] }, 'stable');
    }
    if (claim === undefined) return message;
    const others = message.prepared.filter(({ sequence }) => sequence !== claim.sequence);
    const prepared = [...others, claim].sort((left, right) => left.sequence - right.sequence);
    return this.fixer.fix({ ...message, prepared }, 'prepared');
  }

  /**
   * Replays another replica's message, either unchanged or with a new view or sequence number and the old
   * authentication.
   */
  replayed(): PbftMessage | undefined {
    const { random, context, options } = this.tools;
    const quote = this.quotes.any();
    if (quote === undefined) return undefined;
    const view = this.tools.view();
    const views = 'view' in quote ? [view, view + 1, quote.view + context.nodes.length] : [];
    const sequences = 'sequence' in quote ? [quote.sequence + 1, quote.sequence + options.checkpointInterval] : [];
    const changes = [{}, ...views.map((each) => ({ view: each })), ...sequences.map((sequence) => ({ sequence }))];
    return { ...quote, ...random.pick(changes) } as PbftMessage;
  }

  /** Forges a NEW-VIEW from VIEW-CHANGEs that other replicas sent for other views. */
  newView(view: number): NewView {
    const { id, peers, random, authenticator } = this.tools;
    const viewChanges = this.quotes
      .votesFor('ViewChange', { view }, [id, ...random.shuffle(peers)])
      .slice(0, this.quorum);
    const empty = authenticator.sign<NewView>({ type: 'NewView', view, viewChanges, prePrepares: [], replica: id });
    return this.fixer.fix(empty, 'viewChanges');
  }

  /** A false proof of a later checkpoint, made from the CHECKPOINTs for an earlier one. */
  checkpoint(): StableProof | undefined {
    const { id, peers, random, options } = this.tools;
    const latest = this.quotes.by('Checkpoint', id).at(-1);
    if (latest === undefined) return undefined;
    const { checkpointInterval, logWindow } = options;
    const ahead = checkpointInterval * random.pick([1, 3 * Math.ceil(logWindow / checkpointInterval)]);
    const place = { sequence: latest.sequence + ahead, digest: latest.digest };
    const authors = random.chance(SELF_QUOTES) ? peers.map(() => id) : [id, ...random.shuffle(peers)];
    const proof: Checkpoint[] = this.quotes.votesFor('Checkpoint', place, authors).slice(0, this.quorum);
    return { type: 'StableProof', ...place, proof };
  }

  /**
   * A prepared certificate that is moved to the next free sequence number or to a later view, or that has another
   * certificate's PREPAREs.
   */
  private claim({ view: next, stable, prepared }: ViewChange): PreparedClaim | undefined {
    const { random, context, options } = this.tools;
    const free = (prepared.at(-1)?.sequence ?? stable) + 1;
    if (prepared.length === 0) return undefined;
    const real = random.pick(prepared);
    const views = [real.view + context.nodes.length, next - 1].filter((view) => view < next);
    const sequences = free <= stable + options.logWindow ? [free] : [];
    const moves = [{}, {}, ...views.map((view) => ({ view })), ...sequences.map((sequence) => ({ sequence }))];
    const { proof, ...place } = { ...real, ...random.pick(moves) };
    // No view comes before 0, for which a traitor may send a VIEW-CHANGE too.
    if (proof === null || place.view < 0) return undefined;
    for (const vote of proof.prepares) this.quotes.record(vote);
    const primary = primaryOf(place.view, context.nodes);
    const backups = random.shuffle(context.nodes.filter((node) => node !== primary));
    const prepares = this.quotes.votesFor('Prepare', place, backups).slice(0, this.quorum - 1);
    const moved: PrePrepare = this.fixer.fix({ ...proof.prePrepare, ...place, replica: primary }, 'view');
    return { ...place, proof: { prePrepare: random.pick([moved, proof.prePrepare]), prepares } };
  }
}
