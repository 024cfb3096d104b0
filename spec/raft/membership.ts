import { nodeName } from '../specification.js';
import { changing, learnersWithout, withConfigurations } from './configurations.js';
import type { RaftAction, Setting } from './extend.js';
import type { RaftSpecification } from './raft.js';
import { ascending, range } from './server.js';

/**
 * Membership changes, one server at a time (thesis §4.1). A leader may send entries to servers outside its configuration,
 * so a new server can catch up before it is added.
 */
export function membership(base: RaftSpecification, setting: Setting): RaftSpecification {
  const addServer: RaftAction = {
    name: 'AddServer',
    section: 'thesis §4.1',
    statement:
      'A leader appends a configuration with one more server, once it has committed the previous configuration and an entry of its own term.',
    ...changing(setting, (node) =>
      range(0, setting.bounds.servers - 1)
        .filter((server) => !node.configuration.includes(server))
        .map((server) => ({
          configuration: ascending([...node.configuration, server]),
          learners: learnersWithout(node, server),
          label: nodeName(server),
        })),
    ),
  };

  const removeServer: RaftAction = {
    name: 'RemoveServer',
    section: 'thesis §4.1, §4.2.2',
    statement:
      'A leader appends a configuration with one server fewer, once it has committed the previous configuration and an entry of its own term. It may remove itself: then it no longer counts itself, and steps down when the configuration is committed.',
    ...changing(setting, ({ configuration, learners }) =>
      (configuration.length === 1 ? [] : configuration).map((server) => ({
        configuration: configuration.filter((member) => member !== server),
        learners,
        label: nodeName(server),
      })),
    ),
  };

  return withConfigurations(base, setting, [addServer, removeServer]);
}
