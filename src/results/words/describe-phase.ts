import type { Phase } from '../../core/history/events.js';

/** What happens in each phase of a run. */
export const PHASE_MEANINGS: Readonly<Record<Phase, string>> = {
  setup: 'the cluster starts and elects its first leader',
  load: 'clients send operations, nemeses inject faults',
  heal: 'all faults are healed',
  recovery: 'the cluster must serve all clients again',
  final: 'clients read the final state',
  end: 'the run is over',
};
