import { readOrUpdateOf } from '../../../checkers/liveness/availability.js';
import type { CheckResult } from '../../../core/contracts/checker.js';
import { type RaftMessage, raftFieldsOf } from '../../../core/history/raft/facts.js';
import { operationName } from '../../../core/ports/file-operations.js';
import type { RunContext } from '../../context/run-context.js';
import type { CueWaiter } from '../../context/trackers/cues.js';
import { type Cue, DISK_CUES } from '../../plan/round-options.js';

/** Gives the cues that come from the nodes. Watching these costs time, so it is done only for a nemesis that waits. */
export function addNodeCues({ plan, hooks, cues, commands, avoided }: RunContext): void {
  const awaits = (...some: readonly Cue[]): boolean => plan.nemeses.some(({ cue }) => cue && some.includes(cue));
  if (awaits('message', 'join', ...DISK_CUES)) hooks.add({ onSend: (_, link, sent) => cues.sent(link, sent) });
  if (plan.nemeses.some(({ type }) => type !== undefined)) {
    const given = plan.system.peerMessages?.(plan.systemOptions);
    if (given)
      hooks.add({
        onPeerMessage: (sent) => cues.sentTyped(sent.from, given.facts ? sent : raftFieldsOf(sent as RaftMessage)),
      });
    else hooks.add({ onSend: (_, { from }, sent) => cues.sentTyped(from, sent) });
    hooks.add({ explain: (checks) => checks.map((check) => withMissedTypes(check, cues)) });
  }
  if (awaits(...DISK_CUES))
    hooks.add({
      onDiskStep: (_, node, step, path, isStarting) => {
        if (!plan.options.avoids || !avoided.hasOperation(operationName(step, path, isStarting)))
          cues.stepped(node, step, path);
      },
    });
  if (awaits('rare')) hooks.add({ onSend: (_, { from }, sent) => cues.orders.sent(from, sent) });
  if (plan.options.holdsThreads) hooks.add({ onDiskStep: (_, node, step) => cues.countStep(node, step) });
  if (commands) hooks.add({ onAnswer: (node) => cues.answered(node) });
}

/** Tells the user why a nemesis has done nothing, and which types it could wait for. */
function withMissedTypes(check: CheckResult, { missedTypes, sentTypes }: CueWaiter): CheckResult {
  if (check.checker !== 'evidence' || missedTypes.size === 0) return check;
  const missed = `No message of type=${[...missedTypes].join(' or ')} came while its nemesis waited.`;
  const sent = `The types in this run: ${[...sentTypes].sort().join(', ') || 'none'}.`;
  return { ...check, summary: `${check.summary} ${missed} ${sent}` };
}

export function addClientCues({ hooks, cues }: RunContext): void {
  hooks.add({
    onOutcome: (operation, { type, node }) =>
      type === 'ok' && readOrUpdateOf(operation) === 'update' && cues.acknowledged(node),
  });
}
