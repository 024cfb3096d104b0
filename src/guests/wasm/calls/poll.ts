import type { Micros } from '../../../core/kernel/units.js';
import { CallError, ERRNO, MAX_CLOCK_ID, WALL_CLOCK, type WasiCalls, WOULD_BLOCK } from './abi.js';
import type { CallContext } from './context.js';

const SUBSCRIPTION_BYTES = 48;
const EVENT_BYTES = 32;
const KIND = { clock: 0, read: 1, write: 2 } as const;
const IS_ABSOLUTE = 1;
/** A deadline beyond this, over a hundred years away, counts as no timeout. */
const NEVER_US = 2 ** 52;

/** `poll_oneoff`, in which a guest sleeps and waits for its descriptors. */
export function pollCalls({ machine, memory, descriptors, moved, wakeAt, foundNothing }: CallContext) {
  /** When the call was first made, if it has had to wait. Relative timeouts count from there. */
  let waitsSinceUs: Micros | undefined;

  function deadlineOf(subscriptions: DataView, at: number, sinceUs: Micros, nowUs: Micros): Micros {
    const timeUs = Number((subscriptions.getBigUint64(at + 24, true) + 999n) / 1000n);
    if (!(subscriptions.getUint16(at + 40, true) & IS_ABSOLUTE)) return sinceUs + timeUs;
    return subscriptions.getUint32(at + 16, true) === WALL_CLOCK ? nowUs + timeUs - machine.wallUs() : timeUs;
  }

  return {
    poll_oneoff(subscriptionsAt, eventsAt, count, resultAt) {
      if (count === 0) return ERRNO.EINVAL;
      const subscriptions = memory.view(subscriptionsAt, count * SUBSCRIPTION_BYTES);
      memory.check(eventsAt, count * EVENT_BYTES);
      moved(subscriptions.byteLength);
      const nowUs = machine.nowUs();
      const isFirstTry = waitsSinceUs === undefined;
      const sinceUs = waitsSinceUs ?? nowUs;
      waitsSinceUs = undefined;
      let earliestUs = NEVER_US;
      const ready: { at: number; errno: number; bytes?: number }[] = [];
      for (let at = 0; at < subscriptions.byteLength; at += SUBSCRIPTION_BYTES) {
        const kind = subscriptions.getUint8(at + 8);
        const subject = subscriptions.getUint32(at + 16, true);
        if (kind > KIND.write) throw new CallError('EINVAL');
        if (kind !== KIND.clock) {
          const descriptor = descriptors.find(subject);
          if (descriptor === undefined) ready.push({ at, errno: ERRNO.EBADF });
          else if (kind === KIND.read && descriptor.isReadable)
            ready.push({ at, errno: 0, bytes: descriptor.readableBytes });
          else if (kind === KIND.write && descriptor.isWritable) ready.push({ at, errno: 0 });
        } else if (subject > MAX_CLOCK_ID) ready.push({ at, errno: ERRNO.EINVAL });
        else {
          const deadlineUs = deadlineOf(subscriptions, at, sinceUs, nowUs);
          if (deadlineUs <= nowUs) ready.push({ at, errno: 0 });
          earliestUs = Math.min(earliestUs, deadlineUs);
        }
      }
      if (ready.length === 0) {
        waitsSinceUs = sinceUs;
        if (earliestUs < NEVER_US) wakeAt(earliestUs);
        return WOULD_BLOCK;
      }
      if (isFirstTry && ready.every(({ at }) => subscriptions.getUint8(at + 8) === KIND.clock)) foundNothing();
      const events = Buffer.allocUnsafe(ready.length * EVENT_BYTES).fill(0);
      for (const [index, { at, errno, bytes = 1 }] of ready.entries()) {
        const to = index * EVENT_BYTES;
        events.writeUInt32LE(subscriptions.getUint32(at, true), to);
        events.writeUInt32LE(subscriptions.getUint32(at + 4, true), to + 4);
        events.writeUInt16LE(errno, to + 8);
        events.writeUInt8(subscriptions.getUint8(at + 8), to + 10);
        events.writeUInt32LE(bytes, to + 16);
      }
      memory.write(eventsAt, events);
      return memory.write32(resultAt, ready.length);
    },
  } satisfies Partial<WasiCalls>;
}
