import { enumerated } from '../../../core/kernel/count.js';
import { hash53 } from '../../../core/kernel/hash.js';
import { type NodeId, sortNodeIds } from '../../../core/kernel/ids.js';
import type { Micros } from '../../../core/kernel/units.js';
import type { FaultHit } from '../../../core/ports/probe.js';
import { twinOf } from '../../../core/ports/traitors.js';
import type { World } from '../world.js';

/** Once a twin has said this many different things, no more are compared. The other may need many seconds to connect. */
const MOST_THINGS = 250_000;

const TLS = { firstType: 20, handshake: 22, data: 23, major: 3, headerBytes: 5 } as const;

/** A handshake of TLS 1.3 has no more records that look like data. */
const RECORDS_OF_HANDSHAKE = 8;

class Speech {
  /** How many records of TLS it has sent. */
  records = 0;
  handshakes = 0;
  /** When those had become more than its handshakes explain. */
  encryptedUs: Micros | undefined;
  readonly hearers = new Set<NodeId>();
  /** When it first said each thing, by the thing's hash. */
  readonly things = new Map<number, Micros>();

  /** When it first said something that the other has not said. */
  firstBeyond(other: Speech): Micros | undefined {
    for (const [thing, timeUs] of this.things) if (!other.things.has(thing)) return timeUs;
    return undefined;
  }
}

/** What the two twins of a traitor say to the honest nodes while their sides stay the same. */
export class TwinMessageLog {
  private readonly ofOriginal = new Speech();
  private readonly ofTwin = new Speech();

  constructor(
    private readonly traitor: NodeId,
    private readonly world: Pick<World, 'nowUs'>,
  ) {}

  /** @param message a message without its address, or the bytes of one write */
  add(from: string, to: NodeId, message: string | Uint8Array): void {
    const { ofOriginal, ofTwin } = this;
    const isFull = Math.max(ofOriginal.things.size, ofTwin.things.size) >= MOST_THINGS;
    const speech = from === this.traitor ? ofOriginal : ofTwin;
    const { hearers, things } = speech;
    const bytes =
      typeof message === 'string' ? undefined : Buffer.from(message.buffer, message.byteOffset, message.length);
    const records = bytes && recordsIn(bytes);
    if (records && bytes[0] === TLS.handshake) speech.handshakes++;
    for (const thing of records ?? [bytes?.toString('latin1') ?? String(message)]) {
      hearers.add(to);
      if (records && ++speech.records > RECORDS_OF_HANDSHAKE * Math.max(hearers.size, speech.handshakes))
        speech.encryptedUs ??= this.world.nowUs;
      if (isFull) return;
      const hash = hash53(thing);
      if (!things.has(hash)) things.set(hash, this.world.nowUs);
    }
  }

  /** Each twin must have said something that the other has not. A twin that only says less tells no lie. */
  conclude(): { readonly detail: string; readonly hits: readonly FaultHit[] } {
    const { traitor, ofOriginal, ofTwin } = this;
    const twin = twinOf(traitor);
    const silent = [ofOriginal.hearers.size === 0 ? [traitor] : [], ofTwin.hearers.size === 0 ? [twin] : []].flat();
    if (silent.length > 0) return { detail: `${enumerated(silent)} spoke to no honest node`, hits: [] };
    const [originalUs, twinUs] = [ofOriginal.firstBeyond(ofTwin), ofTwin.firstBeyond(ofOriginal)];
    const [first, second] = [ofOriginal, ofTwin].map(({ hearers }) => enumerated(sortNodeIds(hearers)));
    const hit = (text: string, ...timesUs: Micros[]) => ({
      detail: text,
      hits: [{ timeUs: Math.max(...timesUs), node: traitor, text }],
    });
    if (originalUs !== undefined && twinUs !== undefined)
      return hit(`${traitor} tells ${first} one thing, and ${twin} tells ${second} another`, originalUs, twinUs);
    // Two votes have one length, whatever they are for. So no run could show more than this.
    if (ofOriginal.encryptedUs !== undefined && ofTwin.encryptedUs !== undefined)
      return hit(
        `${traitor} speaks to ${first}, and ${twin} to ${second}, and TLS hides whether they differ`,
        ofOriginal.encryptedUs,
        ofTwin.encryptedUs,
      );
    return { detail: `${traitor} spoke to ${first}, and ${twin} to ${second}, but they did not differ`, hits: [] };
  }
}

/** Any two encrypted messages differ. So of TLS, only the lengths of the data are compared, and no handshake. Undefined for other bytes. */
function recordsIn(bytes: Buffer): string[] | undefined {
  const lengths: string[] = [];
  let at = 0;
  while (at + TLS.headerBytes <= bytes.length && isTlsRecord(bytes, at)) {
    const length = bytes.readUInt16BE(at + 3);
    if (bytes[at] === TLS.data) lengths.push(`${length} encrypted bytes`);
    at += TLS.headerBytes + length;
  }
  return at >= bytes.length ? lengths : undefined;
}

function isTlsRecord(bytes: Buffer, at: number): boolean {
  const type = bytes[at] as number;
  return type >= TLS.firstType && type <= TLS.data && bytes[at + 1] === TLS.major;
}
