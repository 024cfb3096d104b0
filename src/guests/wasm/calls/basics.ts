import { ERRNO, MAX_CLOCK_ID, WALL_CLOCK, type WasiCalls, WOULD_BLOCK } from './abi.js';
import type { CallContext } from './context.js';

/** Arguments, environment, clocks, randomness and the end of the process. */
export function basicCalls({ machine, memory, moved, exit }: CallContext) {
  const args = machine.args.map(terminated);
  const env = Object.entries({ ...machine.env, PWD: machine.folder }).map(([name, value]) =>
    terminated(`${name}=${value}`),
  );

  function writeSizes(texts: readonly Uint8Array[], countAt: number, sizeAt: number): void {
    memory.write32(countAt, texts.length);
    memory.write32(sizeAt, Buffer.concat(texts).length);
  }

  function writeTexts(texts: readonly Uint8Array[], pointersAt: number, textsAt: number): void {
    let at = textsAt;
    for (const [index, text] of texts.entries()) {
      memory.write32(pointersAt + 4 * index, at);
      memory.write(at, text);
      at += text.length;
    }
  }

  return {
    args_sizes_get: (countAt, sizeAt) => writeSizes(args, countAt, sizeAt),
    args_get: (pointersAt, textsAt) => writeTexts(args, pointersAt, textsAt),
    environ_sizes_get: (countAt, sizeAt) => writeSizes(env, countAt, sizeAt),
    environ_get: (pointersAt, textsAt) => writeTexts(env, pointersAt, textsAt),
    clock_res_get: (clock, resultAt) => (clock > MAX_CLOCK_ID ? ERRNO.EINVAL : memory.write64(resultAt, 1000n)),
    clock_time_get(clock, _precision, resultAt) {
      if (clock > MAX_CLOCK_ID) return ERRNO.EINVAL;
      return memory.write64(resultAt, nanosOf(clock === WALL_CLOCK ? machine.wallUs() : machine.nowUs()));
    },
    random_get(at, length) {
      memory.check(at, length);
      moved(length);
      const words = new DataView(new ArrayBuffer(length + 3));
      for (let index = 0; index < length; index += 4) words.setUint32(index, machine.random.uint32(), true);
      memory.write(at, new Uint8Array(words.buffer, 0, length));
    },
    sched_yield() {},
    proc_raise: () => ERRNO.ENOSYS,
    proc_exit(code) {
      exit(code & 0xff);
      return WOULD_BLOCK;
    },
  } satisfies Partial<WasiCalls>;
}

export function nanosOf(us: number): bigint {
  return BigInt(Math.max(0, Math.floor(us))) * 1000n;
}

function terminated(text: string): Uint8Array {
  return Buffer.from(`${text}\0`);
}
