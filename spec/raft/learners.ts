import { nodeName } from '../specification.js';
import { changing, learnersWithout, membersOf, withConfigurations } from './configurations.js';
import { each, extend, type RaftAction, type RaftGuard, type Setting } from './extend.js';
import { isVoter } from './quorums.js';
import type { RaftSpecification } from './raft.js';
import { ascending, range } from './server.js';
import { configurationInWords } from './words.js';

/**
 * Stops learners from campaigning. A removed server may still campaign, because its log may be the only one from which
 * the others can learn of its removal (thesis §4.2.2).
 */
const IS_NO_LEARNER: RaftGuard = {
  name: 'IsNoLearner',
  statement: 'The server is not a learner, or the leader has told it to campaign.',
  holds: (node, _, self) => !node.learners?.includes(self) || isVoter(node, self) || node.toldToCampaign === true,
  allows: (node) =>
    `to stay a follower, because it is a learner; the latest configuration in its log is ${configurationInWords(node)}`,
};

/**
 * Learners (thesis §4.2.1): a new server gets all entries before it votes, so that the cluster does not wait for it. A
 * learner does not campaign. It may vote, because it may not know yet that it has become a voter.
 */
export function learners(base: RaftSpecification, setting: Setting): RaftSpecification {
  const addLearner: RaftAction = {
    name: 'AddLearner',
    section: 'thesis §4.2.1',
    statement:
      'A leader appends a configuration with one more learner, which gets entries but does not count toward a quorum.',
    ...changing(setting, ({ configuration, learners = [] }) =>
      range(0, setting.bounds.servers - 1)
        .filter((server) => !membersOf({ configuration, learners }).includes(server))
        .map((server) => ({ configuration, learners: ascending([...learners, server]), label: nodeName(server) })),
    ),
  };

  const promoteLearner: RaftAction = {
    name: 'PromoteLearner',
    section: 'thesis §4.2.1',
    statement: 'A leader makes a learner a voter. To stay available, it waits until the learner has caught up.',
    ...changing(setting, (node) =>
      (node.learners ?? [])
        .filter((server) => (node.matchIndex[server] as number) >= node.commitIndex)
        .map((server) => ({
          configuration: ascending([...node.configuration, server]),
          learners: learnersWithout(node, server),
          label: nodeName(server),
        })),
    ),
  };

  return extend(withConfigurations(base, setting, [addLearner, promoteLearner]), {
    changes: each(base, ['PreVote', 'RequestVote'], { guards: [IS_NO_LEARNER] }),
  });
}
