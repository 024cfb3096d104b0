import { nodeTraitsOf } from '../../../core/contracts/node-traits.js';
import { enumerated } from '../../../core/kernel/count.js';
import type { DigestPoller } from '../../cluster/digest-poller.js';
import type { Testbed } from '../../cluster/testbed.js';
import type { RunContext } from '../../context/run-context.js';
import { LastContactTimes, TwinClientGate } from '../../faults/twin-client-gate.js';
import type { Clients } from '../../load/clients.js';

/** Records who becomes a traitor. If a nemesis gives guests traitors, it returns who speaks with whom. */
export function addTraitors({ plan, hooks, hasGuests, recorder }: RunContext): LastContactTimes | undefined {
  // Hosted nodes record themselves when they turn.
  if (nodeTraitsOf(plan.system).hosted) return undefined;
  const hasTraitors = plan.nemeses.some(({ kinds }) => kinds.includes('byzantine'));
  const contacts = hasTraitors && hasGuests ? new LastContactTimes() : undefined;
  hooks.add({
    onSend: contacts?.onSend,
    onFaultBegun: (_, fault, timeUs) => {
      const traitors =
        fault.kind === 'byzantine' ? fault.nodes.filter((node) => !recorder.timeline.isCopied(node)) : [];
      if (traitors.length === 0) return;
      const text = `${enumerated(traitors)} ${traitors.length > 1 ? 'are traitors' : 'is a traitor'} from now on, and not judged`;
      recorder.record({ kind: 'note', timeUs, text, traitors });
    },
  });
  return contacts;
}

/** Compares the replicas while twins split them, and keeps the clients waiting while a twin meets the cluster. */
export function addTwins(
  { run, clock, injector, poller }: Testbed,
  { load }: Clients,
  replicas: DigestPoller,
  contacts: LastContactTimes | undefined,
): TwinClientGate | undefined {
  run.hooks.add({ onOutcome: (_, { type }) => type === 'ok' && replicas.afterSuccess() });
  if (!contacts) return undefined;
  const meetings = new TwinClientGate({
    ...run.plan.options,
    clock,
    contacts,
    load,
    signal: run.signal,
    isAway: (node) => injector.isAway(node, []),
    isUpSince: (node, timeUs) => poller.isUpSince(node, timeUs),
  });
  run.hooks.add({ waitedUs: () => meetings.waitedUs, prolongsLoad: () => meetings.waitedUs > 0 });
  return meetings;
}
