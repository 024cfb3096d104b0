import type { PeerDecoder, PeerFormat, PeerMessages } from '../../core/contracts/peer-messages.js';
import { jsonHttpReader, jsonReader } from './json.js';
import { jsonFrames, jsonValues } from './json-values.js';
import { netRpcReader } from './net-rpc.js';

const DECODERS: Partial<Record<PeerFormat, (given: PeerMessages) => PeerDecoder>> = {
  'json-lines': () => () => jsonReader(jsonValues()),
  'json-frames': () => () => jsonReader(jsonFrames()),
  'json-http': () => jsonHttpReader,
  'net-rpc': () => netRpcReader,
};

/** The decoder that an adapter's `peerMessages` names. */
export function decoderOf(given: PeerMessages): PeerDecoder {
  const { decoder } = given;
  if (typeof decoder === 'function') return decoder;
  const create = DECODERS[decoder];
  if (create === undefined) throw new Error(`no decoder reads ${decoder}`);
  return create(given);
}
