import type { NodeWords } from '../../../core/contracts/node-words.js';
import type { NodeStatus, RunEvent } from '../../../core/history/events.js';
import { reportsLeading } from '../../../core/history/leaders.js';
import { nodeChangeOf } from '../../../core/history/protocols.js';
import { pluralOf } from '../../../core/kernel/count.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import { getOrAdd } from '../../../core/kernel/maps.js';
import { hasTrait } from '../../../core/ports/fault-kinds.js';
import { nodesOf } from '../../../core/ports/faults.js';
import { compareNodeNames } from '../../words/describe-fault.js';
import type { NodeState } from '../../words/describe-node.js';
import type { NodeSpan, NodeView } from './run-view.js';
import { DownsampledSeries } from './stream-summaries.js';

const MAX_CHANGES = 4000;
const MAX_COMMITS = 1200;

interface Change {
  readonly timeUs: number;
  readonly state?: NodeState;
  readonly term?: number;
}

interface Track {
  /** Changes in the node's trace: exact, but the trace says nothing while the node is down. */
  readonly traced: Change[];
  /**
   * Changes seen in the answers to status requests. They are less exact, with a few polls a second, but exist for every
   * system.
   */
  readonly polled: Change[];
  readonly tracedCommit: DownsampledSeries;
  readonly polledCommit: DownsampledSeries;
  dropped: number;
}

/**
 * Each node's role, term and progress over time: from its trace if there is one, else from its answers to status
 * requests.
 */
export class NodeTracks {
  private readonly tracks = new Map<NodeId, Track>();

  constructor(
    private readonly nodes: readonly NodeId[],
    private readonly words: NodeWords,
  ) {
    for (const node of nodes) this.track(node);
  }

  observe(event: RunEvent): void {
    if (event.kind === 'status') {
      const track = this.track(event.node);
      const { up, term, commitIndex } = event.status;
      const state: NodeState = up ? roleOf(event.node, event.status) : 'down';
      this.change(track, track.polled, { timeUs: event.timeUs, state, ...(term !== undefined && { term }) });
      if (commitIndex !== undefined) track.polledCommit.add(event.timeUs, commitIndex);
    } else if (event.kind === 'crash' && event.cause !== 'panic') this.stop(event.node, event.timeUs);
    else if (event.kind === 'fault') {
      const { fault, phase, probe, timeUs, beganUs = timeUs } = event;
      const endsProcess = hasTrait(fault.kind, 'kills');
      if (endsProcess && phase === 'inject' && probe.confirmed)
        for (const node of nodesOf(fault)) if (this.tracks.has(node)) this.stop(node, beganUs);
    } else if (event.kind === 'trace') {
      const track = this.track(event.node);
      const change = nodeChangeOf(event, this.nodes);
      if (change === undefined) return;
      const { role, term, progress } = change;
      const { timeUs } = event;
      if (progress !== undefined) track.tracedCommit.add(timeUs, progress);
      if (role !== undefined || term !== undefined) {
        this.change(track, track.traced, {
          timeUs,
          ...(role !== undefined && { state: role }),
          ...(term !== undefined && { term }),
        });
      }
    }
  }

  views(endUs: number): NodeView[] {
    return [...this.tracks]
      .sort(([a], [b]) => compareNodeNames(a, b))
      .map(([id, track]) => {
        const commit = track.tracedCommit.timeUs.length > 0 ? track.tracedCommit : track.polledCommit;
        return { id, spans: spansOf(track, endUs), commit: { timeUs: commit.timeUs, index: commit.value } };
      });
  }

  omissions(): string[] {
    const tracks = [...this.tracks.values()];
    const dropped = tracks.reduce((sum, track) => sum + track.dropped, 0);
    const spacingUs = Math.max(0, ...tracks.map(({ tracedCommit }) => tracedCommit.spacingUs));
    return [
      ...(dropped > 0
        ? [
            `${dropped} changes of roles and ${pluralOf(this.words.term)}. The page shows the first ${MAX_CHANGES} changes of each node`,
          ]
        : []),
      ...(spacingUs > 0
        ? [
            `changes in the nodes’ progress (${this.words.progress}) that are less than ${Math.ceil(spacingUs / 1000)} ms apart`,
          ]
        : []),
    ];
  }

  /** Marks a node as down from the moment at which its process ended, since status requests may miss a short outage. */
  private stop(node: NodeId, timeUs: number): void {
    const track = this.track(node);
    // Drop the answers that the old process had still sent.
    while ((track.polled.at(-1)?.timeUs ?? -1) >= timeUs) track.polled.pop();
    this.change(track, track.polled, { timeUs, state: 'down' });
  }

  private track(node: NodeId): Track {
    const track = getOrAdd(this.tracks, node, () => {
      const tracedCommit = new DownsampledSeries(MAX_COMMITS);
      return { traced: [], polled: [], tracedCommit, polledCommit: new DownsampledSeries(MAX_COMMITS), dropped: 0 };
    });
    return track;
  }

  private change(track: Track, list: Change[], change: Change): void {
    const last = list.at(-1);
    if (last && last.state === (change.state ?? last.state) && last.term === (change.term ?? last.term)) return;
    if (list.length >= MAX_CHANGES) track.dropped++;
    else list.push({ ...last, ...change });
  }
}

/**
 * Merges a node's changes into spans. Status requests decide whether the node is up. Its role and term come from the
 * trace, if there is one.
 */
function spansOf(track: Track, endUs: number): NodeSpan[] {
  const traced = track.traced.length > 0;
  const changes = [
    ...track.traced.map((change) => ({ ...change, traced: true })),
    ...track.polled.map((change) => ({ ...change, traced: false })),
  ].sort((a, b) => a.timeUs - b.timeUs);
  const spans: NodeSpan[] = [];
  let role: NodeState = 'unknown';
  let term: number | undefined;
  let down = false;
  for (const [index, change] of changes.entries()) {
    if (change.traced) {
      role = change.state ?? role;
      term = change.term ?? term;
      // A node that takes a step is up, even if the last status request failed.
      down = false;
    } else {
      down = change.state === 'down';
      if (!traced && !down) {
        role = change.state ?? role;
        term = change.term ?? term;
      }
    }
    const toUs = changes[index + 1]?.timeUs ?? endUs;
    const last = spans.at(-1);
    const state = down ? 'down' : role;
    if (toUs <= change.timeUs) continue;
    if (last && last.state === state && last.term === term) spans[spans.length - 1] = { ...last, toUs };
    else spans.push({ state, ...(term !== undefined && { term }), fromUs: change.timeUs, toUs });
  }
  return spans;
}

/** A status without a role still shows it, if it names a leader. */
function roleOf(node: NodeId, status: NodeStatus): NodeState {
  if (reportsLeading(node, status)) return 'leader';
  return status.role ?? (status.leader ? 'follower' : 'unknown');
}
