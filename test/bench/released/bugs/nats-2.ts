import type { BugDescription } from '../bug.js';
import { wasLogged } from '../violations.js';
import { isStall, isWrongData } from './symptoms.js';

/**
 * After a crash, a server takes an unfinished temporary file for its latest snapshot, and deletes the real one. It
 * forgets its streams.
 */
export default {
  system: 'nats',
  bad: '2.12.4',
  fixed: '2.15.3',
  firstFixed: '2.12.9',
  source: 'https://github.com/nats-io/nats-server/commit/1566537c1',
  trigger: { line: /Snapshot corrupt too short/ },
  isShownBy: (violation) =>
    (isStall(violation) || isWrongData(violation)) &&
    wasLogged(
      violation,
      /Removing old snapshot.*\n.*Snapshot corrupt, too short/,
      violation.rule === 'left-behind' ? { by: violation.nodes } : {},
    ),
} satisfies BugDescription;
