import { formatDuration, type Micros, msFromUs, usFromMs } from '../../core/kernel/units.js';
import { type Clock, sleep } from '../../core/ports/clock.js';
import { type Reply, type Requests, withDefaults } from '../../core/ports/requests.js';
import type { Transport } from '../../core/ports/transport.js';
import type { RequestDelays } from './request-delays.js';

/**
 * Wraps the clients' requests so that a fault can delay some of them. A delayed request still reaches its node, even if
 * its client has timed out by then.
 */
export function delayableRequests(requests: Requests, late: RequestDelays, clock: Clock): Requests {
  const { connect } = requests;
  return {
    connect: connect && ((node, ...rest) => lateWrites(connect(node, ...rest), () => late.drawUs(node), clock)),
    request(node, request): Promise<Reply> {
      const lateUs = late.drawUs(node);
      if (lateUs === 0) return requests.request(node, request);
      const timeoutUs = usFromMs(withDefaults(request).timeoutMs);
      const leftMs = Math.max(1, Math.ceil(msFromUs(timeoutUs - lateUs)));
      const reply = sleep(clock, lateUs).then(() => requests.request(node, { ...request, timeoutMs: leftMs }));
      if (lateUs < timeoutUs) return reply;
      const lost: Reply = { kind: 'lost', error: `no answer within ${formatDuration(timeoutUs)}` };
      return Promise.race([sleep(clock, timeoutUs).then(() => lost), reply]);
    },
  };
}

/** A late write holds back all that follows it on its connection, also the close. */
function lateWrites(transport: Transport, drawUs: () => Micros, clock: Clock): Transport {
  const held: (() => void)[] = [];
  const release = () => {
    for (const step of held.splice(0)) step();
  };
  return {
    ...transport,
    write(bytes) {
      if (held.push(() => transport.write(bytes)) > 1) return;
      const lateUs = drawUs();
      if (lateUs === 0) release();
      else clock.setTimer(lateUs, release);
    },
    close() {
      if (held.push(() => transport.close()) === 1) release();
    },
  };
}
