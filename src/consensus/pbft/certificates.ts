import type { NodeId } from '../../core/kernel/ids.js';
import { type Authenticator, NULL_DIGEST } from './authentication.js';
import type { Checkpoint, Digest, NewView, PreparedClaim, ViewChange } from './messages.js';
import type { PbftOptions } from './options.js';
import { primaryOf, type Quorums } from './quorums.js';

/** The contents of a new view: min-s, and the proposals of O without signatures (§4.4). */
export interface Selection {
  /** Sequence number of the latest stable checkpoint that any of the VIEW-CHANGEs proves: min-s. */
  readonly stable: number;
  readonly proof: readonly Checkpoint[];
  readonly proposals: readonly { readonly sequence: number; readonly digest: Digest }[];
}

/** Checks the certificates in messages, and derives the contents of a new view from VIEW-CHANGEs. */
export class Certificates {
  constructor(
    private readonly nodes: readonly NodeId[],
    private readonly quorums: Quorums,
    private readonly options: PbftOptions,
    private readonly authenticator: Authenticator,
  ) {}

  primaryOf(view: number): NodeId {
    return primaryOf(view, this.nodes);
  }

  /** Whether a quorum of different replicas signed that their state after `sequence` has this digest (§4.3). */
  isStable(sequence: number, digest: Digest, proof: readonly Checkpoint[]): boolean {
    return (
      this.areQuorum(proof, this.quorums.quorum) &&
      proof.every((message) => {
        return message.sequence === sequence && message.digest === digest && this.authenticator.isSigned(message);
      })
    );
  }

  /** Whether a VIEW-CHANGE is signed, and its checkpoint and its prepared batches are proved (§4.4). */
  isValidViewChange(message: ViewChange): boolean {
    const { stable, proof, prepared, prePrepared, view } = message;
    const { logWindow, authentication } = this.options;
    if (!this.authenticator.isSigned(message)) return false;
    const digest = proof[0]?.digest;
    if (stable > 0 && (digest === undefined || !this.isStable(stable, digest, proof))) return false;
    if (authentication === 'signatures' && prePrepared.length > 0) return false;
    let last = stable;
    for (const claim of prepared) {
      if (claim.sequence <= last || claim.sequence > stable + logWindow || claim.view >= view) return false;
      if (authentication === 'signatures' && !this.isPrepared(claim)) return false;
      last = claim.sequence;
    }
    return prePrepared.every((claim) => {
      return claim.sequence > stable && claim.sequence <= stable + logWindow && claim.view < view;
    });
  }

  /**
   * Whether a NEW-VIEW comes from the primary, has valid VIEW-CHANGEs of a quorum, and has the proposals that follow
   * from them.
   */
  isValidNewView({ view, viewChanges, prePrepares, replica }: NewView): boolean {
    if (replica !== this.primaryOf(view) || !this.areQuorum(viewChanges, this.quorums.quorum)) return false;
    if (viewChanges.some((change) => change.view !== view)) return false;
    if (!viewChanges.every((change) => this.isValidViewChange(change))) return false;
    const selection = this.select(viewChanges);
    return (
      selection?.proposals.length === prePrepares.length &&
      selection.proposals.every(({ sequence, digest }, index) => {
        const header = prePrepares[index];
        return (
          header?.sequence === sequence &&
          header.digest === digest &&
          header.view === view &&
          header.replica === replica &&
          this.authenticator.isSigned(header)
        );
      })
    );
  }

  /**
   * Derives the new view's contents from at least a quorum of valid VIEW-CHANGEs. Undefined if more are needed to
   * decide.
   */
  select(viewChanges: readonly ViewChange[]): Selection | undefined {
    let base: ViewChange | undefined;
    let last = 0;
    for (const change of viewChanges) {
      if (base === undefined || change.stable > base.stable) base = change;
      last = Math.max(last, change.prepared.at(-1)?.sequence ?? 0);
    }
    if (base === undefined) return undefined;
    const { stable, proof } = base;
    const proposals: { sequence: number; digest: Digest }[] = [];
    for (let sequence = stable + 1; sequence <= last; sequence++) {
      const digest =
        this.options.authentication === 'signatures'
          ? this.selectByProof(viewChanges, sequence)
          : this.selectByClaims(viewChanges, sequence);
      if (digest === undefined) return undefined;
      proposals.push({ sequence, digest });
    }
    return { stable, proof, proposals };
  }

  /**
   * Selects the digest that prepared in the highest view, because that one may have committed (§4.4). Selects the null
   * request if none prepared.
   */
  private selectByProof(viewChanges: readonly ViewChange[], sequence: number): Digest {
    let best: PreparedClaim | undefined;
    for (const { prepared } of viewChanges) {
      const claim = prepared.find((each) => each.sequence === sequence);
      if (claim !== undefined && (best === undefined || claim.view > best.view)) best = claim;
    }
    return best?.digest ?? NULL_DIGEST;
  }

  /**
   * Selects the digest for a sequence number when replicas use MACs, and so can only claim what prepared (thesis
   * §3.2.4).
   * - A digest that some replica claims as prepared is selected if the claims of a quorum are compatible with it
   *   (A1), and f+1 replicas claim to have pre-prepared it (A2).
   * - The null request is selected if a quorum prepared nothing (B).
   * - Otherwise the result is undefined: more VIEW-CHANGEs are needed.
   */
  private selectByClaims(viewChanges: readonly ViewChange[], sequence: number): Digest | undefined {
    const { quorum, weak } = this.quorums;
    const claims = viewChanges.map(({ prepared }) => prepared.find((claim) => claim.sequence === sequence));
    const counted = viewChanges.map(({ stable }) => stable < sequence);
    for (const claim of claims) {
      if (claim === undefined) continue;
      const agreeing = claims.filter((other, index) => {
        const fits =
          other === undefined ||
          other.view < claim.view ||
          (other.view === claim.view && other.digest === claim.digest);
        return fits && counted[index];
      }).length;
      const proposed = viewChanges.filter(({ prePrepared }) =>
        prePrepared.some((each) => {
          return each.sequence === sequence && each.digest === claim.digest && each.view >= claim.view;
        }),
      ).length;
      if (agreeing >= quorum && proposed >= weak) return claim.digest;
    }
    const unprepared = claims.filter((claim, index) => claim === undefined && counted[index]).length;
    return unprepared >= quorum ? NULL_DIGEST : undefined;
  }

  /** Whether the claim has a valid prepared certificate (§4.2). */
  private isPrepared({ sequence, view, digest, proof }: PreparedClaim): boolean {
    if (proof === null) return false;
    const { prePrepare, prepares } = proof;
    const primary = this.primaryOf(view);
    const matches = (vote: { view: number; sequence: number; digest: Digest }) =>
      vote.view === view && vote.sequence === sequence && vote.digest === digest;
    return (
      matches(prePrepare) &&
      prePrepare.replica === primary &&
      this.authenticator.isSigned(prePrepare) &&
      this.areQuorum(prepares, this.quorums.quorum - 1) &&
      prepares.every((prepare) => {
        return matches(prepare) && prepare.replica !== primary && this.authenticator.isSigned(prepare);
      })
    );
  }

  private areQuorum(statements: readonly { readonly replica: NodeId }[], size: number): boolean {
    if (statements.length < size) return false;
    return new Set(statements.map(({ replica }) => replica)).size === statements.length;
  }
}
