import { LOOPBACK } from '../../../backends/sim/streams/tcp.js';
import type { Address } from '../../../core/ports/requests.js';
import { asBuffer, bytesOfHost, FAMILY } from './addresses.js';

/** The name server, for resolvers that do not read /etc/hosts. Docker has its own at the same address. */
export const RESOLVER_ADDRESS: Address = { host: '127.0.0.11', port: 53 };

const HEAD_BYTES = 12;
const TYPE = { address: 1, name: 12, any: 255 } as const;
/** An authoritative answer from a server that can recurse (RFC 1035 §4.1.1). */
const FLAGS = { answer: 0x8480, wantsRecursion: 0x0100, noSuchName: 3 } as const;
/** A record's start: a pointer to the question's name. */
const SAME_NAME = Buffer.of(0xc0, HEAD_BYTES);
const IN_CLASS_FOR_TEN_MINUTES = Buffer.of(0, 1, 0, 0, 2, 0x58);

/**
 * Answers a question of DNS about the cluster's hosts. Undefined if it is malformed.
 *
 * @param addresses by name
 */
export function answerOfResolver(given: Uint8Array, addresses: ReadonlyMap<string, string>): Buffer | undefined {
  const question = asBuffer(given);
  const labels: string[] = [];
  let at = HEAD_BYTES;
  for (let length = question[at]; length; length = question[at]) {
    labels.push(question.toString('latin1', at + 1, at + 1 + length).toLowerCase());
    at += 1 + length;
  }
  if (at + 5 > question.length) return undefined;
  const type = question.readUInt16BE(at + 1);
  const record = recordOf(labels, new Map([['localhost', LOOPBACK], ...addresses]));
  const isAsked = record && (type === record.type || type === TYPE.any);
  const head = Buffer.alloc(HEAD_BYTES);
  question.copy(head, 0, 0, 2);
  head.writeUInt16BE(
    FLAGS.answer | (question.readUInt16BE(2) & FLAGS.wantsRecursion) | (record ? 0 : FLAGS.noSuchName),
    2,
  );
  head.writeUInt16BE(1, 4);
  head.writeUInt16BE(isAsked ? 1 : 0, 6);
  const answer = isAsked
    ? [SAME_NAME, Buffer.of(0, record.type), IN_CLASS_FOR_TEN_MINUTES, Buffer.of(0, record.data.length), record.data]
    : [];
  return Buffer.concat([head, question.subarray(HEAD_BYTES, at + 5), ...answer]);
}

function recordOf(
  labels: readonly string[],
  addresses: ReadonlyMap<string, string>,
): { type: number; data: Buffer } | undefined {
  const reversed = labels.slice(4).join('.') === 'in-addr.arpa' ? labels.slice(0, 4).reverse().join('.') : undefined;
  for (const [name, address] of addresses) {
    if (name.toLowerCase() === labels.join('.')) return { type: TYPE.address, data: bytesOfHost(address, FAMILY.ipv4) };
    if (address !== reversed) continue;
    const parts = [...name.split('.'), ''].flatMap((label) => [Buffer.of(label.length), Buffer.from(label)]);
    return { type: TYPE.name, data: Buffer.concat(parts) };
  }
  return undefined;
}
