import type { PartialTraceEvent } from '../../../core/history/raft/schema.js';

/**
 * A span of one node's steps. The first and the last step show it as leader of the same term, and no step in between
 * contradicts that.
 */
export interface Leadership {
  readonly term: number;
  /** Number of the first step in the node's trace, from 1. */
  readonly first: number;
  last: number;
  /**
   * Set if the node has led this term before: `restart` if a recorded restart came in between, and `end` if the earlier
   * leadership just ended.
   */
  readonly after: 'restart' | 'end' | undefined;
}

/**
 * The spans in which one node is leader, collected in the first pass over a trace. They rule out unrecorded restarts: a
 * restarted process is a follower and campaigns in a later term (§5.2). So a node that leads the same term at two steps
 * has not restarted between them.
 */
export class Leaderships {
  /** In the order of the trace. */
  readonly all: Leadership[] = [];
  private steps = 0;
  private current: Leadership | undefined;
  /** The terms whose leadership has ended, each with the node's number of starts at that point. */
  private readonly ended = new Map<number, number>();
  private starts = 0;

  note(event: PartialTraceEvent): void {
    this.steps++;
    if (this.current !== undefined && ends(event, this.current.term)) {
      this.ended.set(this.current.term, this.starts);
      this.current = undefined;
    }
    if (event.name === 'InitState') this.starts++;
    // Forget that the node has led this term if it campaigns in it again. The candidacy itself is checked, so the
    // defect is reported only once.
    if (event.name === 'BecomeCandidate' && event.term !== undefined) this.ended.delete(event.term);
    const term = showsLeader(event) ? ownTerm(event) : undefined;
    if (term === undefined) return;
    if (this.current === undefined) {
      const starts = this.ended.get(term);
      const after = starts === undefined ? undefined : starts < this.starts ? 'restart' : 'end';
      this.current = { term, first: this.steps, last: this.steps, after };
      this.all.push(this.current);
    }
    this.current.last = this.steps;
  }
}

/**
 * The node's current term after this step, if the step records it. In other kinds of step, `term` may be an earlier
 * term.
 */
export function ownTerm(event: PartialTraceEvent): number | undefined {
  switch (event.name) {
    case 'InitState':
    case 'State':
    case 'UpdateTerm':
    case 'BecomeFollower':
    case 'BecomePreCandidate':
    case 'BecomeCandidate':
    case 'BecomeLeader':
    case 'Vote':
    case 'Append':
    case 'AdvanceCommit':
    case 'TransferLeadership':
    case 'ResumeLeadership':
      return event.term;
    default:
      return undefined;
  }
}

function showsLeader(event: PartialTraceEvent): boolean {
  if (event.name === 'State') return event.role === 'leader';
  if (event.name === 'AdvanceCommit') return event.leader === true;
  return event.name === 'BecomeLeader' || event.name === 'TransferLeadership' || event.name === 'ResumeLeadership';
}

const NOT_OF_LEADERS: ReadonlySet<string> = new Set([
  'InitState',
  'BecomeFollower',
  'BecomePreCandidate',
  'BecomeCandidate',
]);

function ends(event: PartialTraceEvent, term: number): boolean {
  if (NOT_OF_LEADERS.has(event.name) || (ownTerm(event) ?? term) !== term) return true;
  return event.name === 'State' && (event.role ?? 'leader') !== 'leader';
}
