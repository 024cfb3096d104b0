import type { QuorumFacts } from 'assay/plugin';
import { adapterOf } from '../adapter.js';

export default adapterOf({
  name: 'switch-vsr',
  file: 'viewstamped.cjs',
  recoversFromPeers: true,
  messages: {
    protocol: 'vsr',
    quorums: 'majority',
    facts: {
      Prepare: ({ view, op, operation, committed }) => ({
        epoch: view,
        proposed: { slot: op, values: [operation] },
        committed: { upTo: committed },
      }),
      PrepareOk: ({ view, op }) => ({ epoch: view, accepted: { upTo: op } }),
      Commit: ({ view, committed }) => ({ epoch: view, led: true, committed: { upTo: committed } }),
      StartViewChange: ({ view }) => ({ epoch: view, asked: true }),
      DoViewChange: ({ view, lastNormal, log }) => ({
        epoch: view,
        promised: true,
        log: { epoch: lastNormal, upTo: log.length },
      }),
      StartView: wholeLog,
      RecoveryResponse: (message) => (message.log ? wholeLog(message) : {}),
      GetState: () => ({}),
      Recovery: () => ({}),
    },
  },
});

function wholeLog({ view, log, committed }: { view: number; log: unknown[]; committed: number }): QuorumFacts {
  return { epoch: view, proposed: { slot: 1, values: log }, committed: { upTo: committed } };
}
