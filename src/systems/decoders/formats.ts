import type { PeerDecoder, PeerFormat, PeerMessages } from '../../core/contracts/peer-messages.js';
import { grpcDecoder } from './grpc.js';
import { jsonHttpReader, jsonReader } from './json.js';
import { jsonFrames, jsonValues } from './json-values.js';
import { msgpackDecoder } from './msgpack.js';
import { netRpcReader } from './net-rpc.js';

const DECODERS: Record<PeerFormat, (given: PeerMessages) => PeerDecoder> = {
  'json-lines': () => () => jsonReader(jsonValues()),
  'json-frames': () => () => jsonReader(jsonFrames()),
  'json-http': () => jsonHttpReader,
  grpc: grpcDecoder,
  'net-rpc': () => netRpcReader,
  msgpack: () => msgpackDecoder,
};

/**
 * The decoder that an adapter's `peerMessages` names.
 *
 * @throws AssayError `bad-file` if it needs `.proto` files that cannot be read
 */
export function decoderOf(given: PeerMessages): PeerDecoder {
  const { decoder } = given;
  return typeof decoder === 'function' ? decoder : DECODERS[decoder](given);
}
