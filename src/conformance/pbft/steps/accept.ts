import type { PbftStep } from '../../../history/pbft/steps.js';
import { count } from '../../../kernel/count.js';
import type { Micros } from '../../../kernel/units.js';
import { NULL_DIGEST, readMissing, readRequests } from '../message.js';
import { whatCame } from '../mismatch.js';
import type { PbftReader } from '../reader.js';
import type { StepContext } from './context.js';
import { notesAccepted } from './forgeries.js';
import type { StepReplica } from './replica.js';
import { RULES, type StepRule } from './rules.js';
import { ACCEPTED } from './slot.js';

/** Number of STATUS messages to each other replica after which a replica must have asked for the batch that it waits for. */
const STATUS_ROUNDS = 2;

type Step<Name extends PbftStep['name']> = PbftStep & { readonly name: Name };

/** A replica accepts a pre-prepare (§4.2), or one with which a new view begins (§4.4). */
export function acceptPrePrepare(
  context: StepContext,
  replica: StepReplica,
  step: Step<'AcceptPrePrepare'>,
  timeUs: Micros,
): void {
  const { view, sequence, digest, requests } = step;
  const problem = acceptProblem(context, replica, step);
  if (problem !== undefined) {
    const did = `accepted digest ${digest} at sequence number ${sequence} in view ${view}`;
    context.diverges(replica, { ...problem, timeUs, did });
  }
  const slot = replica.slot(sequence);
  const isCarried = replica.proposals.get(sequence) === digest;
  if (isCarried) context.coverage.carries(digest, requests === null);
  const act = slot.act(view, digest);
  act.what |= ACCEPTED;
  notesAccepted(context, replica, step);
  act.vote.statuses = replica.statuses;
  slot.accepted = act;
  replica.learnBatch(digest, requests, sequence);
  if (isCarried && requests === null && digest !== NULL_DIGEST) replica.unasked.set(digest, 0);
  replica.lastSequence = Math.max(replica.lastSequence, sequence);
  replica.touch(slot);
}

function acceptProblem(
  context: StepContext,
  replica: StepReplica,
  { view, sequence, digest }: Step<'AcceptPrePrepare'>,
): { readonly rule: StepRule; readonly allowed: string } | undefined {
  const { acceptPrePrepare: rule } = RULES;
  if (!replica.active) return { rule, allowed: `nothing before view ${replica.view} begins` };
  if (view !== replica.view) return { rule, allowed: `only pre-prepares of view ${replica.view}` };
  const high = replica.proved + context.options.window;
  if (sequence <= replica.stable || sequence > high) {
    return { rule, allowed: `only sequence numbers from ${replica.stable + 1} to ${high}` };
  }
  const slot = replica.slots.get(sequence);
  const other = slot?.otherAccepted(view, digest);
  if (other !== undefined)
    return { rule, allowed: `only digest ${other.digest}, which it had already accepted at that sequence number` };
  const carried = replica.proposals.get(sequence);
  if (carried !== undefined) {
    return carried === digest
      ? undefined
      : {
          rule: RULES.handleNewView,
          allowed: `only digest ${carried}, with which view ${view} begins at that sequence number`,
        };
  }
  const primary = context.primaryOf(view);
  if (primary === replica) {
    const next = replica.lastSequence + 1;
    // After a restart, the primary may know from its NEW-VIEW where it left off.
    const isResumed = replica.restarted && sequence > next && sequence === replica.minS + replica.proposals.size + 1;
    if (sequence !== next && !isResumed)
      return { rule: RULES.prePrepare, allowed: `only the next sequence number, ${next}, because it is the primary` };
    return digest === NULL_DIGEST ? { rule: RULES.prePrepare, allowed: 'only requests from clients' } : undefined;
  }
  if (slot?.proposals.mayCount(primary.place, view, digest)) return undefined;
  const author = context.replicas.find(({ place }) => slot?.proposals.mayCount(place, view, digest));
  const came = author
    ? `this one came from ${author.id}`
    : whatCame([primary.id], () => slot?.proposals.mismatch(primary.place, { view, digest }), replica.restarted);
  return { rule, allowed: `only a pre-prepare that it received from ${primary.id}; ${came}` };
}

/** A replica receives a batch that it lacked: it had accepted its digest, or others had executed it. */
export function acceptBatch(
  context: StepContext,
  replica: StepReplica,
  { digest, requests }: Step<'AcceptBatch'>,
  timeUs: Micros,
): void {
  const received = readRequests(replica.received);
  const slots = [...replica.slots.values()].filter((slot) => slot.needs(digest));
  const { view } = replica;
  // A pre-prepare that overtook its NEW-VIEW is handled after it.
  const wasEarly =
    received === undefined &&
    slots.some(({ earlyProposals }) => earlyProposals.mayCount(context.primaryOf(view).place, view, digest));
  const isLast =
    received?.length === requests.length &&
    requests.every(({ client, timestamp }, index) => {
      return received[index]?.client === client && received[index]?.timestamp === timestamp;
    });
  const isReceived = isLast || wasEarly;
  if (!isReceived || slots.length === 0) {
    context.diverges(replica, {
      rule: RULES.acceptBatch,
      timeUs,
      allowed: isReceived
        ? 'only batches that it has accepted or that others have executed'
        : 'only the batch in the last message that it received',
      did: `accepted ${count(requests.length, 'request')} as the batch of digest ${digest}`,
    });
  }
  context.coverage.times.batchFetched++;
  for (const slot of slots) {
    replica.learnBatch(digest, requests, slot.sequence);
    replica.touch(slot);
  }
}

/** §4.4: a replica that sends a STATUS while it lacks the next batch must ask for it, there or with a FETCH-BATCH. */
export function checkAsked(context: StepContext, replica: StepReplica, { message, timeUs }: PbftReader): void {
  const { unasked, view, active, executed, proved } = replica;
  const sequence = executed + 1;
  const digest = replica.proposals.get(sequence);
  // Below a stable checkpoint, the replica may fetch the state instead.
  if (!context.options.isReference || !active || digest === undefined || sequence <= proved) return;
  const omitted = unasked.get(digest);
  if (omitted === undefined) return;
  unasked.delete(digest);
  if (readMissing(message).includes(sequence)) return;
  if (omitted + 1 < STATUS_ROUNDS * (context.replicas.length - 1)) {
    unasked.set(digest, omitted + 1);
    return;
  }
  context.diverges(replica, {
    rule: RULES.fetchBatch,
    timeUs,
    allowed: `only to ask for the batch of digest ${digest}, with which view ${view} begins at sequence number ${sequence}`,
    did: `sent ${STATUS_ROUNDS} rounds of STATUS messages without asking for the batch that it lacks at sequence number ${sequence}`,
  });
}
