import { AssayError, type Client, failoverClient } from 'assay/plugin';
import { MemberClient, mayHaveArrived } from './api.js';
import { counters } from './counters.js';
import { defragmentIfDue } from './defragment.js';
import { serviceInstanceOperations } from './leases.js';
import { ledgers } from './ledgers.js';
import { lists } from './lists.js';
import { locks } from './locks.js';
import type { EtcdContext, Operations } from './operations.js';
import { queues } from './queues.js';
import { registers } from './registers.js';
import { transactions } from './transactions.js';
import { topicOperations } from './watches.js';

/** A client of etcd's public v3 API. An operation may take several requests, all to the same member. */
export function etcdClient(context: EtcdContext): Client {
  const operations: Operations = {
    ...registers(context),
    ...serviceInstanceOperations(context),
    ...locks(context),
    ...topicOperations(),
    ...transactions(context),
    ...lists(),
    ...counters(),
    ...queues(context),
    ...ledgers(),
  };
  /** Whether a request of the current operation got no clear answer. */
  let wasLost = false;
  const client = failoverClient(context, async (node, operation, deadlines) => {
    const { f, key } = operation;
    const perform = operations[f];
    if (perform === undefined) throw new AssayError('plugin', `etcd does not know the operation ${f}`);
    if (key === undefined && f !== 'txn') throw new AssayError('plugin', `etcd's ${f} needs a key`);
    const member = new MemberClient(node, context, deadlines);
    try {
      return { kind: 'answered', outcome: await perform(member, { ...operation, key: key ?? '' }) };
    } catch (error) {
      wasLost ||= mayHaveArrived(error);
      return member.replyTo(error);
    }
  });
  return {
    async invoke(operation) {
      defragmentIfDue(context, context.options.defragment);
      wasLost = false;
      const answer = await client.invoke(operation);
      // A renewal is retried on other members like a read. But if an answer was lost, it may have extended the lease,
      // so the outcome is unknown.
      return operation.f === 'renew' && wasLost && answer.type === 'fail' ? { ...answer, type: 'info' } : answer;
    },
  };
}
