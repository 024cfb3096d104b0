import type { TracedEvent } from '../../../spec/mapping.js';
import type { Replica } from '../../../spec/pbft/replica.js';
import { shortened } from '../../../spec/pbft/words.js';
import type { PbftStep } from '../../core/history/pbft/steps.js';
import { count } from '../../core/kernel/count.js';

/** "in view 3, stable checkpoint 100, executed up to 117" */
export function describeState({
  view,
  active,
  low,
  executed,
}: Pick<Replica, 'view' | 'active' | 'low'> & { readonly executed: { readonly length: number } }): string {
  return `${active ? 'in view' : 'in no view, waiting for view'} ${view}, stable checkpoint ${low}, executed up to ${executed.length}`;
}

/**
 * Describes what a replica did in an event. Returns undefined for sends and receipts, which the specification
 * describes.
 */
export function describeEvent(traced: TracedEvent): string | undefined {
  const event = traced as PbftStep;
  const digest = 'digest' in event ? `digest ${shortened(event.digest)}` : '';
  const at = 'sequence' in event ? `${digest} at sequence number ${event.sequence}` : '';
  const by = 'by' in event ? event.by.join(', ') || 'no replica' : '';
  switch (event.name) {
    case 'InitReplica':
      return `started in view ${event.view} with checkpoint ${event.stable} and ${count(event.slots.length, 'sequence number')} above it`;
    case 'AcceptPrePrepare':
      return `accepted ${at} in view ${event.view}`;
    case 'AcceptBatch':
      return `accepted ${count(event.requests.length, 'request')} as the batch with ${digest}`;
    case 'Prepared':
      return `prepared ${at} in view ${event.view} with votes from ${by}`;
    case 'CommittedLocal':
      return `committed ${at} in view ${event.view} with votes from ${by}`;
    case 'LearnDecision':
      return `accepted ${at}, reported as executed by ${by}`;
    case 'Execute':
      return `executed ${at}`;
    case 'TakeCheckpoint':
      return `took checkpoint ${event.sequence}`;
    case 'StabilizeCheckpoint':
      return `declared checkpoint ${event.sequence} stable with votes from ${by}`;
    case 'InstallState':
      return `installed the state of checkpoint ${event.sequence} with ${digest}`;
    case 'StartViewChange':
      return `started a view change to view ${event.view}`;
    case 'EnterView':
      return `entered view ${event.view} with checkpoint ${event.stable} and ${count(event.proposals.length, 'pre-prepare')}`;
    default:
      return undefined;
  }
}
