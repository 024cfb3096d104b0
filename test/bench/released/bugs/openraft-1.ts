import type { BugDescription } from '../bug.js';
import { timelineOf, type Violation } from '../violations.js';
import { isStall, isWrongData } from './symptoms.js';

/** Whether half of the nodes lacked an entry after its commit, or another entry was applied in its place. */
function hasCommitWithoutQuorum(violation: Violation): boolean {
  const { events, options, fromUs } = violation;
  const timeline = timelineOf(violation);
  const reports = events.filter((event) => event.kind === 'status');
  const states = reports.flatMap(({ status }) => status.applied ?? []);
  const digests = new Map(states.map(({ index, digest }) => [index, digest]));
  if (states.some(({ index, digest }) => digests.get(index) !== digest)) return true;
  // A node that was removed rightly lacks entries.
  const ofMembers = reports.filter(({ node, timeUs }) => !timeline.had({ node, kind: 'remove-member', toUs: timeUs }));
  return reports.some(({ timeUs, status: { commitIndex = 0 } }) => {
    if (timeUs < fromUs - 120e6) return false;
    // The answers to one poll arrive in any order.
    const lacking = ofMembers.filter(
      (each) => each.timeUs > timeUs + 50_000 && (each.status.lastIndex ?? commitIndex) < commitIndex,
    );
    return 2 * new Set(lacking.map(({ node }) => node)).size >= options.nodes;
  });
}

/**
 * A leader commits what only a minority holds. If one follower overtakes another above the commit index, their order is
 * not restored, and the slower one is counted too. That takes a quorum of at least four.
 */
export default {
  system: 'openraft',
  bad: '0.9.24',
  fixed: '0.9.26',
  firstFixed: '0.9.25',
  source: 'https://github.com/databendlabs/openraft/commit/7d8bf714',
  wasKnown: true,
  isShownBy: (violation) =>
    violation.options.nodes >= 6 &&
    // Nodes that disagree on the members also commit without a quorum.
    !violation.others.some(({ rule, fromUs }) => rule === 'members-differ' && fromUs <= violation.provenUs) &&
    // The nodes' messages show the commit itself, before any client is hurt.
    (violation.rule === 'CommitQuorum' ||
      ((isWrongData(violation) || isStall(violation) || /panic|exit/.test(violation.rule)) &&
        hasCommitWithoutQuorum(violation))),
} satisfies BugDescription;
