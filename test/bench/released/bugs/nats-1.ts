import type { BugDescription } from '../bug.js';
import { whenLogged } from '../violations.js';
import { isWrongData } from './symptoms.js';

/** Replaying the addition of a peer sets the cluster's size to one. The restarted server can then elect itself. */
export default {
  system: 'nats',
  bad: '2.12.4',
  fixed: '2.15.3',
  firstFixed: '2.12.5',
  source: 'https://github.com/nats-io/nats-server/commit/cfacab288',
  wasKnown: true,
  isShownBy(violation) {
    const { rule, text, fromUs } = violation;
    const [, group = ''] = /in group (\S+?),/.exec(text) ?? [];
    const elections = whenLogged(
      violation,
      /(\[\w+ - \S+\]) Decreasing our clustersize: \d+ -> 1\n((?!\1 Expanding|Starting nats-server).)*\1 Switching to leader/s,
    ).filter((line) => line.text.includes(`${group}] Switching`) && line.timeUs >= fromUs - 60e6);
    // A server that has since forgotten its streams explains wrong data better.
    const forgotUs = Math.max(...whenLogged(violation, /Snapshot corrupt, too short/).map(({ timeUs }) => timeUs));
    if (isWrongData(violation)) return elections.some(({ timeUs }) => timeUs > forgotUs);
    return /^[A-Z]/.test(rule) && elections.length > 0;
  },
} satisfies BugDescription;
