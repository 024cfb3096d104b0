import { type Anomaly, showTime } from 'assay/plugin';
import type { FactMessage } from '../../../core/contracts/quorum-facts.js';
import type { Syncs } from '../../../core/contracts/trace-specification.js';

/** Tells the judge of the nodes' syncs, and words in Raft's terms the answers that it finds to lack one. */
export class UnsyncedAnswers implements Syncs {
  /** The last vote and the last acknowledgement that the judge has reported. */
  readonly found = new Map<string, Anomaly>();
  /** How many syncs the node of the current event has completed. */
  current: number | undefined;
  readonly completedBy = (): number | undefined => this.current;

  constructor(readonly loadUs: Syncs['loadUs']) {}

  onUnsynced({ from, to, sentUs, facts: { epoch, accepted } = {} }: FactMessage): void {
    const place = accepted ? 'acknowledgement' : 'vote';
    const did = accepted ? `acknowledged new entries up to index ${accepted.upTo}` : `voted for ${to}`;
    const title = `${from} ${did} in term ${epoch}, although it had completed no sync since the request came`;
    this.found.set(place, {
      kind: 'PersistentBeforeAnswer',
      place,
      title,
      story: [`At ${showTime(sentUs)}, ${title}.`, 'A power failure could make it forget that promise.'],
      operations: [],
      nodes: [from, to],
      fromUs: sentUs,
      toUs: sentUs,
    });
  }
}
