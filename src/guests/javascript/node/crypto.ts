import type * as Crypto from 'node:crypto';
import { type AnyFunction, withCallback, withPromise } from './callbacks.js';
import { withErrorCode } from './errors.js';
import { nodeModule } from './globals-snapshot.js';
import type { EventLoop } from './loop.js';
import { restrictedModule, withUnsupportedStubs } from './refusals.js';
import type { SyscallClient } from './system.js';

/** The members of `node:crypto` that guests get unchanged, because they need neither randomness nor threads. */
const PURE =
  /^(create(Hash|Hmac|Cipheriv|Decipheriv|(Secret|Public|Private)Key|Verify)|hash|Hash|Hmac|KeyObject|timingSafeEqual|get(Hashes|Ciphers|Curves|Fips)|(pbkdf2|scrypt|hkdf)Sync)$/;

/** `node:crypto`, with random bytes from the seed. */
export function createCrypto(system: SyscallClient, loop: EventLoop): object {
  const real = nodeModule<typeof Crypto>('crypto');
  const random = system.random.fork('crypto');
  const randomFillSync = <T extends ArrayBufferView | ArrayBuffer>(target: T, offset = 0, size?: number): T => {
    const width = (target as Partial<Uint8Array>).BYTES_PER_ELEMENT ?? 1;
    const bytes = bytesOf(target).subarray(offset * width, size === undefined ? undefined : (offset + size) * width);
    for (let at = 0; at < bytes.length; at++) bytes[at] = random.uint32();
    return target;
  };
  const bytes = (size: number) => randomFillSync(Buffer.alloc(size));
  const integer = (...bounds: number[]) => {
    const [least = 0, limit = 0] = bounds.length > 1 ? bounds : [0, ...bounds];
    if (!(limit > least))
      throw withErrorCode(new RangeError('The value of "max" is out of range.'), 'ERR_OUT_OF_RANGE');
    return least + Number(bytes(8).readBigUInt64BE() % BigInt(limit - least));
  };
  const randomUUID = () => {
    const id = bytes(16);
    id.writeUInt8(0x40 | (id.readUInt8(6) & 0x0f), 6);
    id.writeUInt8(0x80 | (id.readUInt8(8) & 0x3f), 8);
    return id.toString('hex').replace(/(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
  };
  const either =
    (work: AnyFunction) =>
    (...args: unknown[]) =>
      (typeof args.at(-1) === 'function' ? withCallback(loop, work) : work)(...args);
  const digest = (algorithm: string | { name: string }, data: ArrayBufferView | ArrayBuffer) => {
    const name = typeof algorithm === 'string' ? algorithm : algorithm.name;
    return new Uint8Array(real.createHash(name.replace('-', '')).update(bytesOf(data)).digest()).buffer;
  };
  const subtle = withUnsupportedStubs(system, 'crypto.subtle', real.subtle, { digest: withPromise(loop, digest) });
  const webcrypto = { getRandomValues: (target: ArrayBufferView) => randomFillSync(target), randomUUID, subtle };
  const offered = {
    ...webcrypto,
    webcrypto,
    randomFillSync,
    randomFill: withCallback(loop, randomFillSync),
    randomBytes: either(bytes),
    pseudoRandomBytes: either(bytes),
    randomInt: either(integer),
    pbkdf2: withCallback(loop, real.pbkdf2Sync),
    scrypt: withCallback(loop, real.scryptSync),
    hkdf: withCallback(loop, real.hkdfSync),
  };
  return restrictedModule(system, 'crypto', offered, PURE);
}

/** `node:zlib`, without its streams, which work on other threads. */
export function createZlib(system: SyscallClient, loop: EventLoop): object {
  const real = nodeModule<Record<string, AnyFunction>>('zlib');
  const names = Object.keys(real).filter((name) => name.endsWith('Sync'));
  const offered = names.map((name) => [name.slice(0, -4), withCallback(loop, real[name] as AnyFunction)]);
  return restrictedModule(system, 'zlib', Object.fromEntries(offered), /Sync$|^(crc32|codes)$/);
}

function bytesOf(data: ArrayBufferView | ArrayBuffer): Uint8Array {
  return ArrayBuffer.isView(data)
    ? new Uint8Array(data.buffer, data.byteOffset, data.byteLength)
    : new Uint8Array(data);
}
