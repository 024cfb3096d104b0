import type { BugDescription } from '../bug.js';
import { followsWrongState } from './symptoms.js';

/** A watch from a revision that a lagging server has not reached gets earlier notifications or events. */
export default {
  system: 'etcd',
  bad: '3.5.13',
  fixed: '3.7.4',
  firstFixed: '3.5.22',
  source: 'https://github.com/etcd-io/etcd/pull/20290',
  isShownBy(violation) {
    const { rule, text, events, fromUs } = violation;
    const notified = Number(/notified of progress up to revision (\d+)/.exec(text)?.[1]);
    const startsLater = events.some(
      (event) => event.kind === 'invoke' && event.timeUs === fromUs && Object(event.value).from > notified,
    );
    return (rule === 'old-event' || (rule === 'old-progress' && startsLater)) && !followsWrongState(violation);
  },
} satisfies BugDescription;
