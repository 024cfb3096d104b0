import type { Checker } from '../../core/contracts/checker.js';
import type {
  PartialTraceChecker,
  PartialTraceSurvey,
  TraceFileFacts,
  TraceSpecification,
} from '../../core/contracts/trace-specification.js';
import type { PartialTraceEvent } from '../../core/history/raft/schema.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { raftCheckers } from './checkers.js';
import { TraceContents } from './partial/observed.js';
import { PartialRaftChecker } from './partial/raft-partial.js';

/** Lets `assay spec trace` check traces that other implementations of Raft recorded. */
export const raftTraceSpecification = {
  accepts: 'partial-traces',
  survey: (): PartialTraceSurvey => new RaftTraceSurvey(),
} as const satisfies TraceSpecification;

class RaftTraceSurvey implements PartialTraceSurvey {
  private readonly observations = new TraceContents();

  note(event: PartialTraceEvent): void {
    this.observations.note(event);
  }

  finish({ header, hidesMessages, doubtful, inRunTime = false, memberChanges, ...causes }: TraceFileFacts): void {
    this.observations.otherMessages = hidesMessages;
    this.observations.inRunTime = inRunTime;
    this.observations.causes = causes;
    this.observations.finish(header, memberChanges);
    for (const node of doubtful) this.observations.distrust(node);
  }

  get nodes(): readonly NodeId[] {
    return this.observations.members;
  }

  get hasAllSteps(): boolean {
    return this.observations.network === undefined && this.lacking.length === 0;
  }

  get lacking(): readonly string[] {
    return this.observations.lacking();
  }

  /**
   * Creates the checkers for a complete trace. They do not check how long voters ignore candidates after hearing from a
   * leader, because each node has its own clock and the election timeout is unknown.
   */
  checkers(nodes: readonly NodeId[]): Checker[] {
    const preVote = this.observations.tells('BecomePreCandidate');
    return raftCheckers({ nodes, inOrder: false, oneClock: false }, { preVote, stickToLeader: true });
  }

  partialChecker(nodes: readonly NodeId[]): PartialTraceChecker {
    return new PartialRaftChecker(nodes, this.observations);
  }
}
