import type { Quorums } from './quorums.js';
import { shortened } from './words.js';

/** The digest of a request, or `null` for the null request, which does nothing. */
export type DigestOrNull<Digest> = Digest | null;

/** Assigns a request to a sequence number. Both a pre-prepare and an element of a NEW-VIEW's O do this. */
export interface Assignment<Digest = string> {
  readonly sequence: number;
  readonly digest: DigestOrNull<Digest>;
}

/**
 * Proof that a request prepared (an element of P in the paper): a pre-prepare of this view with matching PREPAREs of
 * {@link Quorums.prepares} backups.
 */
export interface PreparedCertificate<Digest = string> extends Assignment<Digest> {
  readonly view: number;
}

/** ⟨VIEW-CHANGE, v+1, n, C, P, i⟩ (§4.4), with the fields that a NEW-VIEW depends on. */
export interface ViewChange<Digest = string> {
  /** v+1: the view that the sender wants to enter. */
  readonly view: number;
  /** n: the sequence number of the sender's last stable checkpoint, which C proves. 0 if there is none yet. */
  readonly stable: number;
  /** P: the requests that prepared at the sender above that checkpoint, in any order. */
  readonly prepared: readonly PreparedCertificate<Digest>[];
  /** i: the sender. */
  readonly replica: number;
}

/** How a view must begin, given a set V of VIEW-CHANGEs. */
export interface NewViewPlan<Digest = string> {
  /** The latest stable checkpoint in V. */
  readonly minS: number;
  /** The highest sequence number that prepared in V; `minS` if nothing prepared above it. */
  readonly maxS: number;
  /** O: an assignment for each sequence number above `minS` up to `maxS`, in order. */
  readonly prePrepares: readonly Assignment<Digest>[];
}

/** ⟨NEW-VIEW, v+1, V, O⟩ (§4.4). */
export interface NewView<Digest = string> {
  readonly view: number;
  readonly viewChanges: readonly ViewChange<Digest>[];
  readonly prePrepares: readonly Assignment<Digest>[];
}

/**
 * §4.4: what the primary of a new view must propose again. Backups compute the same to verify it. For each sequence
 * number, it is the request that prepared in the highest view, or the null request if none prepared.
 *
 * @param viewChanges V, at least one. If two certificates of one view differ, the first one counts. That can only
 * happen with more than f traitors.
 */
export function newViewOf<Digest>(viewChanges: readonly ViewChange<Digest>[]): NewViewPlan<Digest> {
  const minS = minSOf(viewChanges);
  const highest = new Map<number, PreparedCertificate<Digest>>();
  for (const certificate of viewChanges.flatMap(({ prepared }) => prepared)) {
    const known = highest.get(certificate.sequence);
    if (known === undefined || certificate.view > known.view) highest.set(certificate.sequence, certificate);
  }
  const maxS = Math.max(minS, ...highest.keys());
  const prePrepares = Array.from({ length: maxS - minS }, (_, index) => {
    const sequence = minS + 1 + index;
    return { sequence, digest: highest.get(sequence)?.digest ?? null };
  });
  return { minS, maxS, prePrepares };
}

/** min-s of the paper: the latest stable checkpoint in V. */
export function minSOf(viewChanges: readonly { readonly stable: number }[]): number {
  return Math.max(0, ...viewChanges.map(({ stable }) => stable));
}

/**
 * What is wrong with a VIEW-CHANGE by itself (§4.4). The caller must verify the signatures in its certificates.
 *
 * @param window L: the distance between the watermarks
 */
export function viewChangeProblem<Digest>(
  { view, stable, prepared }: ViewChange<Digest>,
  window: number,
): string | undefined {
  if (view < 1) return `view ${view} is not after the first view`;
  if (stable < 0) return `its checkpoint ${stable} is negative`;
  const isAscending = prepared.every(({ sequence }, index) => sequence > (prepared[index - 1]?.sequence ?? stable));
  for (const [index, certificate] of prepared.entries()) {
    const { sequence } = certificate;
    if (certificate.view < 0 || certificate.view >= view) {
      return `sequence number ${sequence} prepared in view ${certificate.view}, which is not before view ${view}`;
    }
    if (sequence <= stable || sequence > stable + window) {
      return `sequence number ${sequence} is not between its watermarks ${stable} and ${stable + window}`;
    }
    if (isAscending) continue;
    const same = prepared.findIndex((other) => other.sequence === sequence && other.view === certificate.view);
    if (same < index) return `sequence number ${sequence} prepared twice in view ${certificate.view}`;
  }
  return undefined;
}

/**
 * Describes what is wrong with a NEW-VIEW on its own (§4.4); undefined if it is valid. Its VIEW-CHANGEs (V) must be
 * valid, and its pre-prepares (O) must follow from them.
 */
export function newViewProblem<Digest>(
  newView: NewView<Digest>,
  { quorum }: Pick<Quorums, 'quorum'>,
  window: number,
): string | undefined {
  const { viewChanges, prePrepares } = newView;
  const problem = viewChanges.map((each) => viewChangeProblem(each, window)).find((found) => found !== undefined);
  return (
    viewChangesProblem(newView, quorum) ??
    (problem && `in one of its VIEW-CHANGEs, ${problem}`) ??
    prePreparesProblem(prePrepares, newViewOf(viewChanges).prePrepares)
  );
}

/** Describes why the NEW-VIEW's VIEW-CHANGEs are not a quorum for its view. Undefined if they are. */
export function viewChangesProblem({ view, viewChanges }: NewView<unknown>, quorum: number): string | undefined {
  const senders = new Set(viewChanges.map(({ replica }) => replica));
  if (senders.size < viewChanges.length) return 'two of its VIEW-CHANGEs are from one replica';
  if (senders.size < quorum) return `it has ${senders.size} VIEW-CHANGEs and needs ${quorum}`;
  const other = viewChanges.find((each) => each.view !== view);
  return other && `one of its VIEW-CHANGEs is for view ${other.view}, not ${view}`;
}

/** Describes how the pre-prepares differ from the expected ones, ignoring their order. Undefined if they match. */
export function prePreparesProblem<Digest>(
  prePrepares: readonly Assignment<Digest>[],
  expected: readonly Assignment<Digest>[],
): string | undefined {
  const told = [...prePrepares].sort((left, right) => left.sequence - right.sequence);
  if (told.length !== expected.length) return `it has ${told.length} pre-prepares instead of ${expected.length}`;
  for (const [index, { sequence, digest }] of expected.entries()) {
    const { sequence: position, digest: proposed } = told[index] as Assignment<Digest>;
    if (position !== sequence) return `it has a pre-prepare for sequence number ${position} instead of ${sequence}`;
    if (proposed !== digest)
      return `it proposes ${inWords(proposed)} at sequence number ${sequence} instead of ${inWords(digest)}`;
  }
  return undefined;
}

function inWords(digest: unknown): string {
  return digest === null ? 'the null request' : shortened(`${digest}`);
}
