import type { PrePrepare, Prepare, PreparedClaim, ViewChange } from '../messages.js';
import { primaryOf, quorumsOf } from '../quorums.js';
import type { TraitorTools } from './tools.js';

/**
 * Adds a forged certificate to the VIEW-CHANGE. `heard` are real pre-prepares, which make the forgery more plausible.
 */
export function withFalseClaim(tools: TraitorTools, message: ViewChange, heard: readonly PrePrepare[]): ViewChange {
  const claim = falseClaim(tools, message, heard);
  const { sequence, view, digest } = claim;
  const others = message.prepared.filter((prepared) => prepared.sequence !== sequence);
  const prepared = [...others, claim].sort((a, b) => a.sequence - b.sequence);
  if (tools.options.authentication === 'signatures') return tools.alter(message, { prepared });
  const rest = message.prePrepared.filter((prePrepared) => prePrepared.sequence !== sequence);
  const prePrepared = [...rest, { sequence, view, digest }].sort((a, b) => a.sequence - b.sequence);
  return tools.alter(message, { prepared, prePrepared });
}

/** A false claim that a batch prepared: one that nobody proposed, or one that only this replica voted for. */
function falseClaim(
  tools: TraitorTools,
  { stable, view: next }: ViewChange,
  heard: readonly PrePrepare[],
): PreparedClaim {
  const { logWindow } = tools.options;
  const real = heard.filter(({ sequence, view, auth }) => {
    return sequence > stable && sequence <= stable + logWindow && view < next && 'signature' in auth;
  });
  if (real.length > 0 && tools.random.chance(0.5)) {
    const prePrepare = tools.random.pick(real);
    const { sequence, view, digest } = prePrepare;
    const prepares = ownPrepares(tools, prePrepare, quorumsOf(tools.context.nodes.length).quorum - 1);
    return { sequence, view, digest, proof: { prePrepare, prepares } };
  }
  const sequence = stable + tools.random.int(1, logWindow);
  const digest = tools.falseDigest(String(sequence));
  const view = next - 1;
  return { sequence, view, digest, proof: falseProof(tools, view, sequence, digest) };
}

/** The traitor's own PREPARE, repeated `count` times. */
function ownPrepares(
  { authenticator, id }: TraitorTools,
  { view, sequence, digest }: PrePrepare,
  count: number,
): Prepare[] {
  const prepare = authenticator.sign<Prepare>({ type: 'Prepare', view, sequence, digest, replica: id });
  return Array.from({ length: count }, () => prepare);
}

/**
 * Forges a prepared certificate with the traitor's keys alone. It contains the traitor's own PREPARE several times, or
 * PREPAREs in the names of other replicas.
 */
function falseProof(tools: TraitorTools, view: number, sequence: number, digest: string): PreparedClaim['proof'] {
  if (tools.options.authentication === 'macs') return null;
  const { authenticator, context, random } = tools;
  const votes = quorumsOf(context.nodes.length).quorum - 1;
  const primary = primaryOf(view, context.nodes);
  const prePrepare = authenticator.sign<PrePrepare>({ type: 'PrePrepare', view, sequence, digest, replica: primary });
  const backups = context.nodes.filter((node) => node !== primary);
  const names = random.chance(0.5) ? backups.slice(0, votes) : Array.from({ length: votes }, () => tools.id);
  const prepares = names.map((replica) =>
    authenticator.sign<Prepare>({ type: 'Prepare', view, sequence, digest, replica }),
  );
  return { prePrepare, prepares };
}
