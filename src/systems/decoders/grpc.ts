import type { Type } from 'protobufjs';
import type { PeerDecoder, PeerMessages } from '../../core/contracts/peer-messages.js';
import { readGrpcMethods } from '../../core/reading/proto-files.js';
import { grpcMessages } from './grpc-messages.js';
import { namedBody } from './named.js';

/** Numbers of 64 bits become numbers, and enums their names. A missing field gets its default, which is null for a message. */
const AS_PLAIN_VALUES = { longs: Number, enums: String, defaults: true };

/**
 * Reads the gRPC methods that the `.proto` files define. A message's type has the names of its method and of its Protobuf
 * type: `AppendEntries/AppendRequest`. A call of any other method is one message without fields, whose type is its path.
 *
 * @throws AssayError `bad-file`
 */
export function grpcDecoder({ protos = [] }: PeerMessages): PeerDecoder {
  const methods = readGrpcMethods(protos);
  const isDefined = (path: string): boolean => {
    if (methods.has(path) || !/append|replicat|vote/i.test(path)) return methods.has(path);
    throw new Error(`the method ${path} may be Raft's; add its .proto file to the adapter's \`protos\``);
  };
  return () => {
    const read = grpcMessages(isDefined, { reportsSkipped: true });
    return (written, writer) =>
      read(written, writer).map(({ method: path, call, bytes }) => {
        const method = methods.get(path);
        if (method === undefined) return { body: { type: path } };
        const { name, requestStream, responseStream, resolvedRequestType, resolvedResponseType } = method;
        const asks = writer === 'opener';
        const type = (asks ? resolvedRequestType : resolvedResponseType) as Type;
        const body = namedBody(type.toObject(type.decode(bytes), AS_PLAIN_VALUES), `${name}/${type.name}`);
        // In a stream, a request may get several answers or none.
        if (requestStream || responseStream) return { body };
        return asks ? { body, asks: call } : { body, answers: call };
      });
  };
}
