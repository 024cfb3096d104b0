import type { NodeId } from '../../../core/kernel/ids.js';
import type { Micros } from '../../../core/kernel/units.js';
import type { RecordedState, StateOrigin } from '../../state-hashes.js';

/** The latest state that a node recorded. Updated in place, because nodes record one for each `Apply`. */
export class LatestState implements RecordedState {
  index = -1;
  hash = 0;
  timeUs: Micros = 0;
  origin: StateOrigin = 'applied';

  constructor(readonly node: NodeId) {}

  become(index: number, hash: number, timeUs: Micros, origin: StateOrigin): void {
    this.index = index;
    this.hash = hash;
    this.timeUs = timeUs;
    this.origin = origin;
  }
}
