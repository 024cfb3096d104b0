import { AssayError, type Client, failoverClient } from 'assay/plugin';
import { MemberClient, mayHaveArrived } from './api.js';
import { counterOperations } from './counters.js';
import { defragmentIfDue } from './defragment.js';
import { serviceInstanceOperations } from './leases.js';
import { ledgerOperations } from './ledgers.js';
import { listOperations } from './lists.js';
import { lockOperations } from './locks.js';
import type { EtcdContext, OperationHandlers } from './operations.js';
import { queueOperations } from './queues.js';
import { registerOperations } from './registers.js';
import { txnOperations } from './transactions.js';
import { topicOperations } from './watches.js';

/** A client of etcd's public v3 API. An operation may take several requests, all to the same member. */
export function etcdClient(context: EtcdContext): Client {
  const operations: OperationHandlers = {
    ...registerOperations(context),
    ...serviceInstanceOperations(context),
    ...lockOperations(context),
    ...topicOperations(),
    ...txnOperations(context),
    ...listOperations(),
    ...counterOperations(),
    ...queueOperations(context),
    ...ledgerOperations(),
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
