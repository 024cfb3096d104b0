import { describeOptions } from '../../core/contracts/upgrades.js';
import type { FaultEvent } from '../../core/history/events.js';
import type { TwinLifetime } from '../../core/history/twins.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { getOrAdd } from '../../core/kernel/maps.js';
import { formatDuration, showTime, usFromMs } from '../../core/kernel/units.js';
import { hasTrait } from '../../core/ports/fault-kinds.js';
import { type Fault, type Link, stallsThread, stopsGracefully } from '../../core/ports/faults.js';
import { isFileOperation } from '../../core/ports/file-operations.js';
import { parseLockName } from '../../core/ports/function-names.js';
import { describeFunctionEntry, shortName } from '../../core/ports/functions.js';
import { type ProbeResult, stopSignalsIn } from '../../core/ports/probe.js';
import { isSteered } from '../../core/ports/steering.js';
import { compareNodeNames, partitionSidesOf } from '../words/describe-fault.js';
import { listNodes, nodesWithVerb, type StoryEvent, UNCONFIRMED } from './story-event.js';
import { twinEvents } from './twin-events.js';

/**
 * The story events for the start and end of each fault. A fault that its probe did not confirm is marked as such.
 *
 * @param twins those of these faults, which are told in their place
 */
export function faultEvents(faults: readonly FaultEvent[], twins: readonly TwinLifetime[] = []): StoryEvent[] {
  const others = faults.flatMap((event) => {
    const { fault, probe, timeUs, beganUs = timeUs } = event;
    if (twins.length > 0 && fault.kind === 'byzantine' && fault.behaviour === 'twin') return probe.hits ?? [];
    if (isSteered(fault)) return stepEvents(event, faults);
    // Such a fault is told by what it has hit, unless the run ended before its heal.
    if (hasTrait(fault.kind, 'strikes-once')) {
      if (event.phase === 'heal') return probe.hits ?? [];
      if (faults.some(({ id, phase }) => id === event.id && phase === 'heal')) return [];
    }
    const text = textOf(event, faults);
    const damage = event.phase === 'inject' ? explainBacklog(fault) + explainBreaks(fault) : '';
    const caveat = probe.confirmed ? '' : probe.accepted ? ', which fails' : UNCONFIRMED;
    const breaks = (fault.kind === 'cut' && probe.hits) || [];
    return text === undefined
      ? []
      : [...breaks, { timeUs: beganUs, text: text + damage + caveat }, ...forcedEnds(event)];
  });
  return [...twinEvents(twins), ...others];
}

/** One step in Raft's words may have several cuts, each of which begins before the last one ends. */
function stepEvents({ id, phase, fault, timeUs }: FaultEvent, all: readonly FaultEvent[]): StoryEvent[] {
  const cuts = all.filter((each) => isSteered(each.fault));
  const earlier = cuts.slice(
    0,
    cuts.findIndex((each) => each.id === id && each.phase === phase),
  );
  const others = earlier.filter(
    (each) => each.id !== id && !earlier.some((end) => end.id === each.id && end.phase === 'heal'),
  );
  if (phase === 'heal')
    return others.length > 0 ? [] : [{ timeUs, text: 'all messages pass again, also the late ones' }];
  const stepOf = (each: Fault | undefined) => (each && isSteered(each) ? each.step : undefined);
  return stepOf(others.at(-1)?.fault) === stepOf(fault) ? [] : [{ timeUs, text: `step "${stepOf(fault)}"` }];
}

function forcedEnds({ fault, probe: { forced }, timeUs }: FaultEvent): StoryEvent[] {
  if (!forced || !stopsGracefully(fault)) return [];
  return [
    {
      timeUs,
      text: `${nodesWithVerb(forced, 'is', 'are')} killed after the grace period of ${lasting(fault.graceMs)}`,
    },
  ];
}

function textOf({ id, phase, fault, probe }: FaultEvent, all: readonly FaultEvent[]): string | undefined {
  const [begin, end] = (['inject', 'heal'] as const).map((each) =>
    all.find((event) => event.id === id && event.phase === each),
  );
  const isAmnesia = fault.kind === 'byzantine' && fault.behaviour === 'amnesia';
  const words = (isAmnesia ? amnesiaWords(fault.nodes, begin, end) : wordsFor(fault, probe))[
    phase === 'inject' ? 0 : 1
  ];
  if (!begin?.at) return words;
  const { node } = begin.at;
  const name = `\`${shortName(parseLockName(begin.at.function).function)}\``;
  const enters = describeFunctionEntry(begin.at);
  const when = isFileOperation(begin.at.function) ? 'right after' : 'as';
  if (!stallsThread(fault))
    return phase === 'inject' ? `${words}, ${when} ${words?.startsWith(`${node} `) ? 'it' : node} ${enters}` : words;
  if (phase === 'heal') return `${node} resumes in ${name}`;
  return `a thread of ${node} is paused${end ? ` for ${formatDuration(end.timeUs - begin.timeUs)}` : ''} as it ${enters}`;
}

function explainBreaks(fault: Fault): string {
  if (fault.kind !== 'cut' || fault.breaksAfterMs === undefined) return '';
  return `, and connections break once they have stalled for ${lasting(fault.breaksAfterMs)}`;
}

type Words = readonly [begins: string, ends: string | undefined];

function wordsFor(fault: Fault, probe: ProbeResult): Words {
  if ('links' in fault) return linkWords(fault);
  const who = listNodes(fault.nodes);
  const they = (one: string, several: string) => nodesWithVerb(fault.nodes, one, several);
  const restart = they('restarts', 'restart');
  switch (fault.kind) {
    case 'kill':
      if (fault.graceMs !== undefined)
        return [`${they('is', 'are')} told to shut down (${stopSignalsIn(probe, fault.nodes).join(', ')})`, restart];
      return [`${they('is', 'are')} killed`, restart];
    case 'power':
      return [`${they('loses', 'lose')} power`, restart];
    case 'pause':
      if (fault.oneThread)
        return [`${they('has', 'have')} one thread paused`, `${they('resumes', 'resume')} that thread`];
      return [
        `${they('is', 'are')} paused`,
        `${they('resumes', 'resume')}${fault.requestsFirst ? ', handling client requests first' : ''}`,
      ];
    case 'disk-full':
      return [`${they('runs', 'run')} out of disk space`, `${restart} with free disk space`];
    case 'disk-slow':
      return [
        `each disk sync on ${who} begins to take ${lasting(fault.byMs)} longer`,
        `disk syncs on ${who} are fast again`,
      ];
    case 'disk-error':
      return [`a ${fault.call} on ${who} is about to fail with ${fault.error}`, undefined];
    case 'slow-apply':
      return [
        `the state machine of ${who} begins to take ${lasting(fault.byMs)} for each call`,
        `the state machine of ${who} is fast again`,
      ];
    case 'disk-unreadable':
      return [`${restart} with an unreadable disk`, `${restart} with a readable disk`];
    case 'bit-flip':
      return [`${restart} with a flipped bit on disk`, `${restart} with the bit restored`];
    case 'clock-jump':
      return [
        `the time of day on ${who} jumps ${lasting(Math.abs(fault.byMs))} ${fault.byMs < 0 ? 'back' : 'ahead'}`,
        `the time of day on ${who} is corrected`,
      ];
    case 'clock-rate':
      return [`time on ${who} begins to run ${fault.rate} times as fast`, `time on ${who} runs normally again`];
    case 'transfer-leadership':
      return [`the leader is asked to transfer leadership to ${who}`, undefined];
    case 'remove-member':
      return memberWords(fault);
    case 'maintenance':
      return [`${they('is', 'are')} asked to run the maintenance action \`${fault.action}\``, undefined];
    case 'upgrade':
      return [`${restart} with ${describeOptions(fault.options)}`, `${restart} with the former options`];
    case 'late-requests':
      return [
        `${Math.round(100 * fault.probability)} % of clients' requests to ${who} begin to arrive about ${lasting(fault.byMs)} late`,
        `new requests to ${who} arrive on time again`,
      ];
    case 'byzantine': {
      const against = fault.against.length > 0 ? ` against ${listNodes(fault.against)}` : '';
      return [
        `${they('becomes a traitor', 'become traitors')} (${fault.behaviour}${against})`,
        `${they('follows', 'follow')} the protocol again`,
      ];
    }
  }
}

function amnesiaWords(nodes: readonly NodeId[], begin: FaultEvent | undefined, end: FaultEvent | undefined): Words {
  const [copied, copy] =
    nodes.length === 1
      ? [`the disk of ${listNodes(nodes)} is copied`, 'is killed, and restarts with its disk as it was']
      : [`the disks of ${listNodes(nodes)} are copied`, 'are killed, and restart with their disks as they were'];
  const when = begin ? `at ${showTime(begin.beganUs ?? begin.timeUs)}` : 'earlier';
  const isSame = end?.probe.hits?.length === 0;
  return [copied, `${listNodes(nodes)} ${copy} ${when}${isSame ? ' (nothing was written since)' : ''}`];
}

function memberWords({ nodes, wipe, staysAt }: Extract<Fault, { readonly kind: 'remove-member' }>): Words {
  const who = listNodes(nodes);
  const asked = 'the leader is asked to';
  const disk = wipe ? ', with an empty disk' : '';
  if (staysAt === 'learner') return [`${asked} make ${who} a learner${disk}`, `${asked} make ${who} a voter again`];
  if (staysAt === 'joint')
    return [
      `${asked} stay in the joint configuration that removes ${who}`,
      `${asked} remove ${who} and add it again${disk}`,
    ];
  return [`${asked} remove ${who}`, `${asked} add ${who} again${disk}`];
}

/** The other kinds of damage say only what a disk may lose. What it did lose is a step of its own. */
function explainBacklog(fault: Fault): string {
  return fault.kind === 'power' && fault.damage?.includes('backlog')
    ? ' (missed messages arrive right after the restart)'
    : '';
}

function linkWords(fault: Extract<Fault, { readonly links: readonly Link[] }>): Words {
  const sides = partitionSidesOf(fault.links);
  const messages = `messages ${wayOf(fault.links)}`;
  const some = (probability: number) => `${Math.round(100 * probability)} % of ${messages}`;
  const normal = `${messages} pass normally again`;
  switch (fault.kind) {
    case 'cut':
      if (sides === undefined) return cutWords(fault.links) ?? [`the network begins to lose all ${messages}`, normal];
      return [
        `${nodesWithVerb(sides[0], 'is', 'are')} cut off from ${listNodes(sides[1])}`,
        `${nodesWithVerb(sides[0], 'is', 'are')} connected again`,
      ];
    case 'reset':
      return [`a connection ${wayOf(fault.links)} is about to be reset`, undefined];
    case 'delay':
      return [`the network begins to delay ${messages} by ${lasting(fault.meanMs)}`, normal];
    case 'loss':
      return [`the network begins to lose ${some(fault.probability)}`, normal];
    case 'duplicate':
      return [`the network begins to duplicate ${some(fault.probability)}`, normal];
    case 'reorder':
      return [`the network begins to hold back ${some(fault.probability)} for about ${lasting(fault.byMs)}`, normal];
  }
}

/** "from n1 to n2 and n3", "between n1 and n2" */
function wayOf(links: readonly Link[]): string {
  const senders = new Set(links.map(({ from }) => from));
  const receivers = new Set(links.map(({ to }) => to));
  if (senders.size * receivers.size === links.length) return `from ${listNodes(senders)} to ${listNodes(receivers)}`;
  if (senders.size * (senders.size - 1) === links.length) return `between ${listNodes(senders)}`;
  const sides = partitionSidesOf(links);
  return sides ? `from ${listNodes(sides[0])} to ${listNodes(sides[1])} and back` : bySender(links);
}

/** "from n1 to n2 and n3, from n4 and n5 to n1": the senders that have the same receivers go together. */
function bySender(links: readonly Link[]): string {
  return groupsOf(links)
    .map(({ senders, receivers }) => `from ${listNodes(senders)} to ${listNodes(receivers)}`)
    .join(', ');
}

/** Who is cut off from whom by a cut in both directions that has more than two sides, or sides that overlap. */
function cutWords(links: readonly Link[]): Words | undefined {
  const isMutual = links.every(({ from, to }) => links.some((back) => back.from === to && back.to === from));
  if (!isMutual) return undefined;
  const nodes = new Set(links.map(({ from }) => from));
  const healed = `${listNodes(nodes)} are connected again`;
  if (links.length === nodes.size * (nodes.size - 1))
    return [`${listNodes(nodes)} are cut off from each other`, healed];
  // Name each pair once, beginning with the nodes that lose the most links.
  const cuts: string[] = [];
  for (let left = links; left.length > 0; ) {
    const [{ senders, receivers }] = groupsOf(left).sort((a, b) => b.receivers.length - a.receivers.length) as [Group];
    cuts.push(
      `${cuts.length === 0 ? `${nodesWithVerb(senders, 'is', 'are')} cut off` : listNodes(senders)} from ${listNodes(receivers)}`,
    );
    left = left.filter(({ from, to }) => !senders.includes(from) && !senders.includes(to));
  }
  return [cuts.join('; '), healed];
}

interface Group {
  readonly senders: string[];
  readonly receivers: readonly string[];
}

function groupsOf(links: readonly Link[]): Group[] {
  const groups = new Map<string, Group>();
  for (const sender of [...new Set(links.map(({ from }) => from))].sort(compareNodeNames)) {
    const receivers = links.flatMap(({ from, to }) => (from === sender ? [to] : []));
    getOrAdd(groups, listNodes(receivers), () => ({ senders: [], receivers })).senders.push(sender);
  }
  return [...groups.values()];
}

function lasting(ms: number): string {
  return formatDuration(usFromMs(ms));
}
