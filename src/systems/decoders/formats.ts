import type { PeerDecoder, PeerFormat, PeerMessages } from '../../core/contracts/peer-messages.js';

const DECODERS: Partial<Record<PeerFormat, (given: PeerMessages) => PeerDecoder>> = {};

/** The decoder that an adapter's `peerMessages` names. */
export function decoderOf(given: PeerMessages): PeerDecoder {
  const { decoder } = given;
  if (typeof decoder === 'function') return decoder;
  const create = DECODERS[decoder];
  if (create === undefined) throw new Error(`no decoder reads ${decoder}`);
  return create(given);
}
