import type { Checkpoint, PbftMessage, Proposal, StableProof, StateChunk } from '../messages.js';
import type { BehaviourHooks } from './hooks.js';
import { ForgedMessageCache } from './memo.js';
import type { TraitorTools } from './tools.js';

/**
 * Fraction of the false CHECKPOINTs that are sent after the true one, not instead of it. Without the traitor's true
 * vote, no checkpoint would become stable while a replica is down, so no replica would ever need a state transfer.
 */
const AFTER_TRUE = 0.75;
/** Fraction of CHECKPOINTs that claim a sequence number that no replica has reached. */
const FAR_AHEAD = 0.25;
/** Fraction of proposals with a sequence number far above the high watermark. */
const ABOVE_WINDOW = 0.1;

/**
 * Lies about checkpoints. It sends CHECKPOINTs with false digests, some for sequence numbers far ahead. It sends false
 * proofs to replicas that lag, and false state to those that fetch state. As primary, it proposes some batches far
 * above the high watermark.
 */
export function lyingCheckpoint(tools: TraitorTools): BehaviourHooks {
  const checkpoints = new ForgedMessageCache<PbftMessage, readonly Checkpoint[]>();
  const chunks = new ForgedMessageCache<PbftMessage, StateChunk>();
  const proposals = new ForgedMessageCache<Proposal, Proposal>();
  const { checkpointInterval, logWindow } = tools.options;
  const ahead = checkpointInterval * Math.ceil(logWindow / checkpointInterval) * 2;

  function farAbove(proposal: Proposal): Proposal {
    if (!tools.random.chance(ABOVE_WINDOW)) return proposal;
    return tools.alter(proposal, { sequence: proposal.sequence + ahead });
  }

  function inPlaceOf(checkpoint: Checkpoint): Checkpoint[] {
    const sequence = checkpoint.sequence + (tools.random.chance(FAR_AHEAD) ? ahead : 0);
    const lie = tools.alter(checkpoint, { sequence, digest: tools.falseDigest(checkpoint.digest) });
    return tools.random.chance(AFTER_TRUE) ? [checkpoint, lie] : [lie];
  }

  /** Corrupts the chunk's data. Its digest either stays the true one or is recomputed to match. */
  function falseChunk(chunk: StateChunk): StateChunk {
    const data = chunk.data.replace(/\d/g, (digit) => String((Number(digit) + 1) % 10));
    return tools.random.chance(0.5) ? { ...chunk, data } : { ...chunk, data, digest: tools.keys.digest(data) };
  }

  /** The proof of a checkpoint far ahead, in which only the traitor's own signature can be right. */
  function falseProof(real: StableProof): StableProof {
    const claim = { sequence: real.sequence + ahead, digest: tools.falseDigest(real.digest) };
    const proof = real.proof.map((vote) =>
      vote.replica === tools.id ? tools.alter(vote, claim) : { ...vote, ...claim },
    );
    return { ...real, ...claim, proof };
  }

  return {
    send(to, message) {
      if (message.type === 'StableProof') return [tools.sendFalse(to, falseProof(message))];
      if (message.type === 'Checkpoint') {
        const told = checkpoints.of(message, () => inPlaceOf(message));
        return told.map((each) => (each === message ? { kind: 'send', to, message } : tools.sendFalse(to, each)));
      }
      if (message.type === 'StateChunk')
        return [
          tools.sendFalse(
            to,
            chunks.of(message, () => falseChunk(message)),
          ),
        ];
      if (message.type === 'PrePrepare') {
        const proposal = proposals.of(message, () => farAbove(message));
        if (proposal !== message) return [tools.sendFalse(to, proposal)];
      }
      return [{ kind: 'send', to, message }];
    },
  };
}
