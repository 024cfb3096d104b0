import type { RunEvent } from '../../../core/history/events.js';

/**
 * Earlier releases stored a Docker run's snapshot of 604 characters as "14 characters", the length of its placeholder. The
 * result takes the events of one trace. It gives such a snapshot's answer the offset 0, which the checks do not compare.
 */
export function lostSnapshotSizes(): (event: RunEvent) => void {
  const stored = new Set<unknown>();
  return (event) => {
    const { message } = Object('step' in event ? event.step : event);
    const isWhole = message?.type === 'InstallSnapshot' && message.done && message.offset === 0;
    if (isWhole && /^1\d characters$/.test(message.data)) stored.add(message.data);
    if (message?.type !== 'InstallSnapshotResponse' || !message.installed) return;
    if (stored.has(`${`${message.nextOffset} characters`.length} characters`)) message.nextOffset = 0;
  };
}
