import { appended, entriesOf, logFrom } from '../log.js';
import { highWatermark } from './pre-prepares.js';
import {
  type Batch,
  type CheckpointOf,
  type Digest,
  hasRestarted,
  historyOf,
  itemAt,
  type Replica,
  type Request,
} from './replica.js';
import { type Setting, upTo } from './setting.js';
import { followWith, multicast, type PbftAction } from './step.js';
import type { Assignment } from './view-change.js';
import { decide } from './votes.js';
import { assignmentLabel } from './words.js';

/** In a trace, `requests` lists both the requests that took effect and those that were skipped. */
interface Execution extends Assignment<Digest> {
  readonly requests?: readonly Request[];
}

interface ReportedDecision extends Assignment<Digest> {
  /** The honest replicas that reported this decision. Traitors are assumed to report every decision. */
  readonly by: readonly number[];
}

function batchOf({ batches }: Replica, digest: Digest | null): readonly Request[] | undefined {
  return digest === null ? [] : batches?.findLast((batch) => batch.digest === digest)?.requests;
}

/**
 * The assignments whose batches a replica needs: those it has accepted, has yet to execute, or has executed above its
 * stable checkpoint.
 */
export function assignmentsOf({ accepted = [], committed, executed, low }: Replica): Assignment<Digest>[] {
  return [...accepted, ...committed, ...entriesOf(executed, low + 1)];
}

export function executeAction(setting: Setting, takeCheckpoint: PbftAction<CheckpointOf>): PbftAction<Execution> {
  const { bounds, defect, isTraced } = setting;
  const isNext = ({ executed }: Replica, { sequence }: Execution): boolean =>
    sequence === executed.length + 1 || defect === 'executes-out-of-order';
  const decisionFor = ({ committed }: Replica, { sequence, digest }: Execution) =>
    itemAt(committed, sequence, (decision) => decision.digest === digest);
  return {
    name: 'Execute',
    section: '§4.2, §4.3',
    statement:
      'A replica executes committed-local requests in the order of sequence numbers. Null requests and repeated requests have no effect. After every K-th sequence number the replica multicasts a CHECKPOINT.',
    choices: ({ committed }) => committed,
    label: assignmentLabel,
    guards: [
      {
        name: 'InOrder',
        statement: 'The replica has executed all earlier sequence numbers, and not this one.',
        holds: isNext,
        allows: ({ executed }) => `only sequence number ${executed.length + 1}`,
      },
      {
        name: 'IsDecided',
        statement: 'The request is committed-local, or f+1 others have executed it.',
        holds: (node, execution) => decisionFor(node, execution) !== undefined,
        allows: () => 'only what has committed at this replica, or what f+1 others have executed',
      },
      {
        name: 'WholeBatch',
        statement:
          'The replica has the batch, in memory or on disk. It executes or skips each request in the batch, and no other request.',
        holds(node, { digest, requests }) {
          if (requests === undefined) return true;
          const batch = batchOf(node, digest);
          if (batch === undefined) return hasRestarted(node);
          const isIn = (one: Request): boolean =>
            batch.some(
              (each) => each.digest === one.digest && each.client === one.client && each.timestamp === one.timestamp,
            );
          return requests.length === batch.length && requests.every(isIn);
        },
        allows(node, { digest }) {
          const size = batchOf(node, digest)?.length;
          if (size === undefined) return 'nothing before it has the batch';
          return `only the ${size} request${size === 1 ? '' : 's'} of the batch`;
        },
      },
    ],
    effect(node, execution, step) {
      const { sequence, digest } = execution;
      const decision = decisionFor(node, execution) ?? { sequence, view: null, digest };
      node.executed = isNext(node, execution) ? appended(node.executed, [decision]) : logFrom(sequence, [decision]);
      node.committed = node.committed.filter((other) => other.sequence !== sequence);
      if (node.assigned !== undefined) node.assigned = Math.max(node.assigned, sequence);
      if (isTraced) return;
      if (digest !== null && (!node.service.includes(digest) || defect === 'executes-requests-twice'))
        node.service = [...node.service, digest];
      followWith(setting, takeCheckpoint, node, { sequence, history: historyOf(node, sequence) }, step);
      // The model broadcasts the decision immediately, because other replicas could ask for it at any time.
      if (bounds.decisions) multicast(setting, step, { type: 'Decided', sequence, digest });
    },
  };
}

/**
 * Not in the paper: a replica executes requests that others have executed, even if it does not take part in their view.
 */
export function learnDecisionAction(setting: Setting): PbftAction<ReportedDecision> {
  const { bounds, defect, quorums } = setting;
  const enough = defect === 'believes-f-decisions' ? quorums.faulty : quorums.weak;
  return {
    name: 'LearnDecision',
    section: '§4.2, Berger et al. 2021',
    statement:
      'A replica in any view executes a request that f+1 other replicas report as executed. At least one of those replicas is honest, so a quorum has committed the request.',
    choices: (node, _, { decisions }) =>
      upTo(highWatermark(setting, node))
        .slice(node.low)
        .flatMap((sequence) =>
          [...setting.requests, null].map((digest) => {
            const told = decisions.find((each) => each.sequence === sequence && each.digest === digest);
            return { sequence, digest, by: told?.replicas ?? [] };
          }),
        ),
    label: assignmentLabel,
    guards: [
      {
        name: 'IsOpen',
        statement: 'The replica has neither executed this sequence number nor learnt its decision.',
        holds: ({ executed, committed }, { sequence }) =>
          sequence > executed.length && !itemAt(committed, sequence, ({ view }) => view === null || !bounds.stepwise),
        allows: ({ executed }, { sequence }) =>
          `nothing, because it ${sequence > executed.length ? 'already knew the decision' : 'had already executed that sequence number'}`,
      },
      {
        name: 'HasReports',
        statement: 'f+1 other replicas have reported this decision.',
        holds: (_, { by }, self) =>
          new Set(by.filter((other) => other !== self)).size + bounds.traitors.length >= enough,
        allows: () => `only a decision that ${enough} others have reported`,
      },
    ],
    effect: (node, { sequence, digest }) => decide(setting, node, { sequence, view: null, digest }),
  };
}

/**
 * A replica receives the requests of a batch that it knew only by digest. Used only for traces: in a model, all
 * replicas have all requests from the start.
 */
export const ACCEPT_BATCH: PbftAction<Omit<Batch, 'sequence'>> = {
  name: 'AcceptBatch',
  section: '§4.4',
  statement:
    'A replica may lack a batch that a new view proposes or that others have executed. Any replica may supply the batch, because the digest proves its content.',
  guards: [
    {
      name: 'IsNeeded',
      statement: 'The replica has accepted this digest, or has learnt that others executed it.',
      holds: (node, { digest }) => assignmentsOf(node).some((needed) => needed.digest === digest),
      allows: () => 'only batches that it has accepted or that others have executed',
    },
  ],
  effect(node, { digest, requests }) {
    const sequences = assignmentsOf(node).flatMap((needed) => (needed.digest === digest ? needed.sequence : []));
    node.batches = [...(node.batches ?? []), { sequence: Math.max(0, ...sequences), digest, requests }];
  },
};
