// The route protocol, in which NATS servers pass published messages to each other: a line of text, and for a message its payload.
import { type ConnectionEnd, type Frame, framed } from 'assay/plugin';

/** A message on one of Raft's subjects. */
export interface Published {
  readonly subject: string;
  readonly reply: string | undefined;
  readonly payload: Buffer;
  /** The release of the writer: `2.9.10`. */
  readonly version: string;
}

const OPERATION = /^(?:(R|H|L)MSG |INFO |CONNECT |[RL]S[-+] |PING$|PONG$|\+OK$|-ERR )/;
/** A route that serves only one account leaves out its name. */
const RAFT_SUBJECTS = /^[RH]MSG (?:\S+ )??(\$NRG\.\S+) (?:(\$NRG\.\S+) )?/;
const SIZES = /(?: (\d+))? (\d+)$/;
const VERSION = /"version":"([^"]*)"/;
/** The first byte of a stream that S2 has compressed. */
const COMPRESSED = 0xff;
const NEWLINE = 0x0a;

/** Makes the reader of one route. It skips the messages of all other subjects. */
export function routeReader(): (bytes: Buffer, writer: ConnectionEnd) => Published[] {
  const versions = { opener: '', listener: '' };
  return framed((bytes, writer): Frame<Published> | undefined => {
    if (bytes[0] === COMPRESSED) throw new Error('the route is compressed');
    const start = bytes.indexOf(NEWLINE) + 1;
    if (start === 0) return undefined;
    const line = bytes.toString('latin1', 0, start - 2);
    const [operation, kind] = OPERATION.exec(line) ?? [];
    if (operation === undefined) throw new Error("a line is not in the protocol of NATS's routes");
    if (operation === 'INFO ') versions[writer] ||= VERSION.exec(line)?.[1] ?? '';
    if (kind === undefined) return { size: start };
    const [, headerBytes, totalBytes] = SIZES.exec(line) ?? [];
    const end = start + Number(totalBytes);
    const size = end + 2;
    if (!(size <= bytes.length)) return { size };
    if (bytes[size - 1] !== NEWLINE) throw new Error('a message does not end where its size says');
    const [, subject, reply] = RAFT_SUBJECTS.exec(line) ?? [];
    if (subject === undefined) return { size };
    const payload = bytes.subarray(start + (kind === 'H' ? Number(headerBytes) : 0), end);
    return { size, messages: [{ subject, reply, payload, version: versions[writer] }] };
  });
}
