import type * as Msgpack from '@msgpack/msgpack';
import { loadPackage } from '../../core/modules/load-package.js';

/**
 * For each first byte from 0xc0 to 0xdf: the bytes of the length that follows it, the further bytes of a fixed size, and
 * how many values each unit of the length stands for. With 0, the length counts bytes.
 */
// biome-ignore format: a row for each family of types
const LAYOUTS: readonly (readonly [length: number, fixed: number, values?: number])[] = [
  [0, 0], [0, 0], [0, 0], [0, 0], // nil, unused, false, true
  [1, 0], [2, 0], [4, 0], // bin
  [1, 1], [2, 1], [4, 1], // ext
  [0, 4], [0, 8], // float
  [0, 1], [0, 2], [0, 4], [0, 8], [0, 1], [0, 2], [0, 4], [0, 8], // uint, int
  [0, 2], [0, 3], [0, 5], [0, 9], [0, 17], // fixext
  [1, 0], [2, 0], [4, 0], // str
  [2, 0, 1], [4, 0, 1], [2, 0, 2], [4, 0, 2], // array, map
];

/**
 * Where the `missing` MessagePack values end that begin `at` a byte. If that is beyond the bytes, they end there or later,
 * and a later call with the same `scan` resumes. The library cannot tell where a value ends.
 */
export function msgpackEnd(bytes: Buffer, scan: { at: number; missing: number }): number {
  let { at, missing } = scan;
  while (missing > 0 && at < bytes.length) {
    // The scan resumes before the last value, whose length may be cut off.
    scan.at = at;
    scan.missing = missing;
    const first = bytes[at++] as number;
    missing--;
    if (first < 0x80 || first >= 0xe0) continue;
    if (first < 0xa0) missing += (first & 0xf) * (first < 0x90 ? 2 : 1);
    else if (first < 0xc0) at += first & 0x1f;
    else {
      const [width, fixed, values = 0] = LAYOUTS[first - 0xc0] ?? [0, 0];
      const length = width > 0 && at + width <= bytes.length ? bytes.readUIntBE(at, width) : 0;
      at += width + fixed + (values === 0 ? length : 0);
      missing += values * length;
    }
  }
  return at + missing;
}

const decoders = new Map<boolean, Msgpack.Decoder>();

/**
 * Decodes all MessagePack values in some bytes. An extension, such as a time, stays bytes.
 *
 * @param rawStrings whether strings stay bytes too. Older encoders write bytes as strings.
 */
export function msgpackValues(bytes: Buffer, { rawStrings = false } = {}): unknown[] {
  // The library allocates an array of any length that the bytes claim.
  for (let end = 0; end !== bytes.length; end = msgpackEnd(bytes, { at: end, missing: 1 }))
    if (end > bytes.length) throw new Error('a MessagePack value is cut off');
  const extensionCodec = { tryToEncode: () => null, decode: (data: Uint8Array) => data };
  const decoder =
    decoders.get(rawStrings) ??
    new (loadPackage<typeof Msgpack>('@msgpack/msgpack').Decoder)({ rawStrings, extensionCodec });
  decoders.set(rawStrings, decoder);
  return [...decoder.decodeMulti(bytes)];
}
