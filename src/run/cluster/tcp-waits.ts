import type { BackoffListener } from '../../backends/sim/streams/backoff-tracker.js';
import { RTO_US } from '../../backends/sim/streams/retransmission.js';
import { showTime } from '../../core/kernel/units.js';
import { type Clock, sleep } from '../../core/ports/clock.js';
import type { RunContext } from '../context/run-context.js';

const POLL_US = 50_000;

/** Records in the history how long TCP keeps connections silent, so that the checks of liveness know. */
export function recordingTcpWaits(run: RunContext): BackoffListener {
  return (tcpWaits, link) => {
    const timeUs = run.cluster?.clock.nowUs() ?? 0;
    const tcpWaitsUntilUs = tcpWaits[0]?.untilUs ?? timeUs;
    const text = link
      ? `TCP has backed off: a connection from ${link.from} to ${link.to} stays silent until ${showTime(link.untilUs)}`
      : 'no connection waits for TCP any more';
    run.recorder.record({ kind: 'note', timeUs, text, tcpWaitsUntilUs, tcpWaits });
  };
}

/**
 * Resolves when the connections that faults have stalled have sent again. Undefined if none waits, because even an idle
 * `await` can change a seed's events.
 */
export function untilTcpResumes({ liveness: { health } }: RunContext, clock: Clock): Promise<void> | undefined {
  // Under a loss that is never healed, some connection may always wait.
  const latestUs = clock.nowUs() + RTO_US.most + POLL_US;
  const waits = (): boolean => clock.nowUs() < Math.min(health.tcp.untilUs, latestUs);
  const wait = async (): Promise<void> => {
    while (waits()) await sleep(clock, POLL_US);
  };
  return waits() ? wait() : undefined;
}
