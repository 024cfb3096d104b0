import { type Witness, Witnesses } from '../../witnesses.js';
import type { RaftFindings } from './rules.js';

/** How a node reached a state: it applied entries, took a snapshot, installed one, or recovered one after a restart. */
type Origin = 'applied' | 'took' | 'installed' | 'recovered';

/** The hash of a node's state machine after an index. */
interface State extends Witness {
  readonly hash: number;
  readonly origin: Origin;
}

/**
 * Checks StateHash and SnapshotContent: applying the log up to an index gives the same state on all nodes, and a snapshot
 * up to that index holds that state.
 */
export class StateChecker {
  private readonly states = new Witnesses<State>();
  /** For each node: its latest state, and that in its latest snapshot, which may be much older. */
  private readonly applied: State[] = [];
  private readonly snapshots: State[] = [];
  private withoutHash = 0;

  constructor(private readonly safety: RaftFindings) {}

  reached(self: number, index: number, hash: number | undefined, origin: Origin): void {
    if (hash === undefined) {
      this.withoutHash++;
      return;
    }
    const state = { index, self, timeUs: this.safety.nowUs, hash, origin };
    // Prefer to compare a snapshot with the node's own record: its state if it takes the snapshot, and otherwise its
    // previous snapshot.
    const own = origin === 'applied' ? undefined : (origin === 'took' ? this.applied : this.snapshots)[self];
    const other = own?.index === index ? own : this.states.earlier(state);
    if (other !== undefined && other === own) this.states.compared++;
    if (origin !== 'applied') this.snapshots[self] = state;
    if (origin !== 'took') this.applied[self] = state;
    if (other !== undefined && other.hash !== hash) this.differs(state, other);
  }

  private differs(state: State, other: State): void {
    const { safety } = this;
    const { ids } = safety;
    const { index, self } = state;
    const nodes = [other.self, self];
    const story = [other, state].map(({ origin, hash, ...seen }) => {
      const did = origin === 'applied' ? 'applied everything up to' : `${origin} a snapshot to`;
      return safety.told(seen, `${did} index ${index}; the state was ${hash.toString(16)}`);
    });
    const snapshot = [state, other].find(({ origin }) => origin !== 'applied');
    if (snapshot === undefined) {
      const title = `${ids[self]} has a different state after index ${index} than ${other.self === self ? 'it had there before' : ids[other.self]}`;
      story.push('The same entries must give the same state on every node, so applying them must be deterministic.');
      safety.report({ rule: 'StateHash', title, nodes, story });
    } else {
      const title = `the snapshot that ${ids[snapshot.self]} ${snapshot.origin} does not hold the state after index ${index}`;
      story.push(
        'A snapshot replaces the entries up to its index (§7), so it must hold the state that results from applying those entries.',
      );
      safety.report({ rule: 'SnapshotContent', title, nodes, story });
    }
  }

  facts(): Record<string, number | string> {
    const { withoutHash } = this;
    const { compared, forgotten } = this.states;
    if (withoutHash > 0 && compared === 0)
      return { 'states compared': 'not observable: the trace has no state hashes' };
    return {
      'states compared': compared,
      ...(forgotten > 0 && { 'states too old to compare': forgotten }),
      ...(withoutHash > 0 && { 'states not told': withoutHash }),
    };
  }
}
