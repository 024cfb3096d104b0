import { sizeOfData } from '../../core/history/data-size.js';
import type { RunEvent } from '../../core/history/events.js';

/** The length of a text such as "604 characters" is below this. A whole snapshot is longer. */
const LEAST_SNAPSHOT = 20;

/**
 * Format 1 may have stored a Docker run's snapshot of 604 characters as "14 characters", the length of its placeholder. The
 * answers in such a trace get the offset 0, which the checks do not compare with the snapshot's end.
 */
export async function* withoutLostSnapshotSizes(
  batches: AsyncIterable<readonly RunEvent[]>,
): AsyncGenerator<readonly RunEvent[]> {
  let areLost = false;
  for await (const events of batches) {
    for (const event of events) {
      const { message } = Object('step' in event ? event.step : event);
      if (message?.type === 'InstallSnapshot' && message.done && message.offset === 0)
        areLost ||= sizeOfData(String(message.data)) < LEAST_SNAPSHOT;
      else if (areLost && message?.type === 'InstallSnapshotResponse' && message.installed) message.nextOffset = 0;
    }
    yield events;
  }
}
