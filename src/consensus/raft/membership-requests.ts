import type { Configuration } from '../../core/history/trace.js';
import type { NodeId } from '../../core/kernel/ids.js';
import type { Micros } from '../../core/kernel/units.js';
import type { MembershipChange } from '../../core/ports/membership.js';
import { changed, hasMade, joint, membersOf } from './configuration.js';
import type { Progress } from './progress.js';

interface MembershipRequest {
  readonly id: number;
  readonly change: MembershipChange;
  /** Index of the entry whose commit confirms the change. Undefined until that entry is appended. */
  index?: number;
  /** For a promotion: the learner's current round of catching up (thesis §4.2.1). */
  round?: { readonly end: number; readonly startUs: Micros };
}

interface Leader {
  readonly lastIndex: number;
  readonly nowUs: Micros;
  readonly electionTimeoutUs: Micros;
  progressOf(node: NodeId): Progress | undefined;
}

/** The membership changes that clients have requested from this leader. They are carried out in order. */
export class MembershipRequests {
  private requests: MembershipRequest[] = [];

  get isEmpty(): boolean {
    return this.requests.length === 0;
  }

  /** Whether some request still waits for its configuration to be appended. */
  get isWaiting(): boolean {
    return this.requests.some(({ index }) => index === undefined);
  }

  /** Whether a waiting request asks to stay in joint consensus. */
  get holdsJoint(): boolean {
    return this.requests.some(({ index, change }) => index === undefined && change.staysJoint === true);
  }

  /**
   * @param index if the configuration already reflects the change: index of the entry whose commit confirms that
   * @returns the id of an unanswered request about the same node, which this one replaces
   */
  add(id: number, change: MembershipChange, index: number | undefined): number | undefined {
    const replaced = this.requests.find((request) => request.change.node === change.node);
    this.requests = this.requests.filter((request) => request !== replaced);
    this.requests.push(index === undefined ? { id, change } : { id, change, index });
    return replaced?.id;
  }

  /** The next configuration; undefined if no request can be carried out at the moment. */
  next(current: Configuration, leader: Leader, isJoint: boolean): Configuration | undefined {
    let next = current;
    for (const request of this.requests) {
      if (request.index !== undefined || !this.isDue(request, next, leader)) continue;
      next = changed(next, request.change);
      if (!isJoint) break;
    }
    if (next === current) return undefined;
    const hasSameVoters = next.voters.length === current.voters.length && next.voters.every(isIn(current.voters));
    return isJoint && !hasSameVoters ? joint(current, next, this.holdsJoint) : next;
  }

  /** Called when a configuration is appended at `index`. That entry will confirm each request that it satisfies. */
  appended(index: number, configuration: Configuration): void {
    for (const request of this.requests) {
      if (request.index === undefined && hasMade(configuration, request.change)) request.index = index;
    }
  }

  /** Removes and returns the requests that are confirmed by the entries up to `commitIndex`. */
  takeCommitted(commitIndex: number): readonly Required<Pick<MembershipRequest, 'id' | 'index'>>[] {
    const done = this.requests.flatMap(({ id, index }) =>
      index !== undefined && index <= commitIndex ? [{ id, index }] : [],
    );
    if (done.length > 0) this.requests = this.requests.filter(({ id }) => !done.some((each) => each.id === id));
    return done;
  }

  /** Removes all requests and returns their ids. */
  takeAll(): readonly number[] {
    const all = this.requests.map(({ id }) => id);
    this.requests = [];
    return all;
  }

  private isDue(request: MembershipRequest, configuration: Configuration, leader: Leader): boolean {
    const { change, node } = request.change;
    if (hasMade(configuration, request.change)) return false;
    switch (change) {
      case 'add':
        return true;
      case 'remove':
        // The last voter cannot be removed.
        return configuration.voters.some((voter) => voter !== node);
      case 'promote':
        return membersOf(configuration).includes(node) && hasCaughtUp(request, leader);
    }
  }
}

/**
 * Whether a learner has caught up (thesis §4.2.1). Each round sends it the log as it was when the round began. It has
 * caught up when a round takes less than an election timeout.
 */
function hasCaughtUp(request: MembershipRequest, leader: Leader): boolean {
  const { lastIndex, nowUs, electionTimeoutUs } = leader;
  const { round } = request;
  const matchIndex = leader.progressOf(request.change.node)?.matchIndex ?? 0;
  if (round !== undefined && matchIndex < round.end) return false;
  if (round !== undefined && nowUs - round.startUs < electionTimeoutUs) return true;
  request.round = { end: lastIndex, startUs: nowUs };
  return false;
}

const isIn = (list: readonly NodeId[]) => (node: NodeId) => list.includes(node);
