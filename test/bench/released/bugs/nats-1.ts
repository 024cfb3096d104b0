import type { BugDescription } from '../bug.js';
import { wasLogged } from '../violations.js';
import { isWrongData } from './symptoms.js';

/** Replaying the addition of a peer sets the cluster's size to one. The restarted server can then elect itself. */
export default {
  system: 'nats',
  bad: '2.12.4',
  fixed: '2.15.3',
  firstFixed: '2.12.5',
  source: 'https://github.com/nats-io/nats-server/commit/cfacab288',
  wasKnown: true,
  isShownBy: (violation) =>
    (/^[A-Z]/.test(violation.rule) || isWrongData(violation)) &&
    wasLogged(
      violation,
      /(\[\w+ - \S+\]) Decreasing our clustersize: \d+ -> 1\n((?!\1 Expanding|Starting nats-server).)*\1 Switching to leader/s,
    ),
} satisfies BugDescription;
