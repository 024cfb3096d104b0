import { defineSystem } from 'assay/plugin';
import { etcd } from 'assay/systems';

/** The built-in adapter of etcd, with its changes of members and its logs, on the etcd of this machine. */
export default defineSystem({
  ...etcd,
  name: 'etcd-members',
  node: {
    kind: 'guest',
    program: 'etcd',
    command(context) {
      if (etcd.node.kind !== 'container') throw new Error('the built-in etcd has no command');
      const launch = etcd.node.command(context);
      return { ...launch, command: ['etcd', ...launch.command.slice(1)] };
    },
    clientPort: 2379,
    packages: Object(etcd.node).packages,
  },
});
