import type { BugDescription } from '../bug.js';
import { wasLogged } from '../violations.js';

/** Adding a member is refused while another is down, although a quorum would remain. */
export default {
  system: 'etcd',
  bad: '3.6.4',
  fixed: '3.7.4',
  firstFixed: '3.6.11',
  source: 'https://github.com/etcd-io/etcd/pull/21667',
  wasKnown: true,
  trigger: { line: /rejecting member add request .*connected to all peers/ },
  isShownBy: (violation) =>
    violation.rule === 'change-refused' &&
    wasLogged(violation, /rejecting member add request.*connected to all peers/, { withinS: 1 }),
} satisfies BugDescription;
