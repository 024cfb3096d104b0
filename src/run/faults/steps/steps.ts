import type { RaftStep } from '../../../core/contracts/raft-steps.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import { msFromUs } from '../../../core/kernel/units.js';
import { allLinks } from '../../../core/ports/faults.js';
import { fits } from '../../../core/ports/message-patterns.js';
import type { WireEvent } from '../../context/trackers/cluster-view.js';
import { type Actor, type Cast, linger, REACTION_US, type StepTable } from './actor.js';
import { ELECTION_STEPS } from './election-steps.js';
import { LOG_STEPS } from './log-steps.js';
import { MEMBER_STEPS } from './member-steps.js';
import { ANSWER } from './replication.js';
import { SNAPSHOT_STEPS } from './snapshot-steps.js';
import { between, MissingFeature, Stall } from './stage.js';
import { TRANSFER_STEPS } from './transfer-steps.js';
import { WITNESS_STEPS } from './witnesses.js';

/** A slow sync or state machine outlasts the step that writes, but not a follower's election timeout. */
const SLOW_MS = msFromUs(2 * REACTION_US);

/** The nemesis `clock` lets one clock run four times as fast as another. A system that tolerates it need not bear more. */
const SLOW_CLOCK = 0.25;

/** Delivers what is held. Nothing is lost meanwhile, so that the receivers can answer on the same connections. */
async function release(actor: Actor): Promise<void> {
  const { stage } = actor;
  const { held } = stage;
  if (held.length === 0) throw new Stall('no message is held');
  stage.held = [];
  actor.releasedTo = { ...stage.view.of(held[0]?.to ?? '') };
  const openings = held.map(({ from, to, pattern }) => {
    // Those for earlier indexes may wait in front of it.
    const { minIndex, ...alike } = pattern;
    const ahead = minIndex === undefined ? [] : [{ ...alike, maxIndex: minIndex - 1 }];
    return { from, to, passes: [pattern, { belowTerm: pattern.term ?? 0 }, ...ahead], isExact: true };
  });
  const goal = (event: WireEvent | undefined) =>
    event?.phase === 'delivered' &&
    held.some(({ from, to, pattern }) => from === event.from && to === event.to && fits(event.message, [pattern]));
  if (!(await stage.until({ openings: () => openings, goal, withinUs: REACTION_US })))
    throw new Stall('the connection of the held message has been closed', 'likely');
  await linger(actor, () => false);
}

const STEPS: StepTable = {
  ...ELECTION_STEPS,
  ...LOG_STEPS,
  ...SNAPSHOT_STEPS,
  ...TRANSFER_STEPS,
  ...MEMBER_STEPS,
  ...WITNESS_STEPS,
  release,

  async releaseLate(actor, _, { receiver }) {
    for (const { to, pattern } of actor.stage.held) {
      const { role, term, isPreCandidate } = actor.stage.view.of(to);
      if (receiver === 'candidate' && isPreCandidate && pattern.kind === 'RequestVoteResponse')
        throw new Stall(`${to} has gone back to asking for pre-votes`, 'surely');
      if (role !== receiver) throw new Stall(`${to} is a ${role}`);
      if (term <= (pattern.term ?? 0)) throw new Stall(`${to} is not in a later term`);
    }
    await release(actor);
  },

  async awaitClients({ stage, operations }) {
    await stage.steer([]);
    await stage.watch({ goal: () => false, or: operations.untilAnswered(), missed: 'a client was still waiting' });
  },

  async loseMessages({ stage }) {
    stage.isLossy = true;
  },

  endFaults: ({ processes }) => processes.restoreAll(),

  pause: ({ processes }, [node]) => processes.stop(node, 'pause'),
  resume: ({ processes }, [node]) => processes.bringBack(node),
  crash: ({ processes }, [node]) => processes.stop(node, 'kill'),
  losePower: ({ processes }, [node]) => processes.stop(node, 'power'),

  async restart({ processes }, [node]) {
    if (processes.faultOf(node) === 'pause') throw new Stall(`${node} is paused`);
    if (!processes.faultOf(node)) await processes.stop(node, 'kill');
    await processes.bringBack(node);
  },

  async recoverFrom({ stage, processes }, [node, ...others]) {
    if (processes.hasDisks) throw new MissingFeature('the nodes do not recover from their peers');
    // Heartbeats keep the others in their epoch, and leave their logs as they are.
    const heartbeats = allLinks(others).map((link) => ({
      ...link,
      passes: [{ kind: 'AppendEntries', maxIndex: stage.view.of(link.to).lastIndex } as const, ANSWER],
    }));
    await stage.until({
      openings: () => [...between(node, others, [{}], [{}]), ...heartbeats],
      goal: (event) => event?.phase === 'sent' && event.from === node && event.kind !== 'Other',
      missed: `${node} has not recovered`,
    });
  },

  async slowDisk({ stage, processes }, [node]) {
    await stage.lift();
    await processes.begin({ kind: 'disk-slow', nodes: [node], byMs: SLOW_MS });
  },

  holdSyncs: ({ processes }, [node]) => processes.holdSyncs(node),

  async slowClock({ processes }, [node]) {
    void processes.begin({ kind: 'clock-rate', nodes: [node], rate: SLOW_CLOCK });
  },

  async applyLate({ processes }, [node]) {
    const { injected } = await processes.begin({ kind: 'slow-apply', nodes: [node], byMs: SLOW_MS });
    if (!injected.probe.confirmed)
      throw new Stall(`${node} has not slowed its state machine down (${injected.probe.detail})`, 'likely');
  },
};

/** The text with the nodes' names in place of their roles. */
export function withNames(text: string, cast: readonly NodeId[]): string {
  return text.replace(/\bS(\d)\b/gi, (role, digit) => cast[Number(digit) - 1] ?? role);
}

/**
 * @param cast the node of each role, which an election may exchange
 * @throws Stall
 */
export async function playStep(actor: Actor, step: RaftStep, cast: NodeId[]): Promise<void> {
  actor.stage.step = withNames(step.text, cast);
  // Nothing must pass between two steps, not even while a node crashes.
  if (['pause', 'resume', 'crash', 'losePower', 'restart'].includes(step.verb)) await actor.stage.steer([]);
  actor.isExchanged = false;
  await STEPS[step.verb](actor, step.roles.map((role) => cast[role]) as unknown as Cast, step);
  const [first = 0, second = 0] = step.roles;
  if (actor.isExchanged) [cast[first], cast[second]] = [cast[second] as NodeId, cast[first] as NodeId];
}
