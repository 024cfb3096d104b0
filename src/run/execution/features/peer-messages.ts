import { RunFileWriter } from '../../../backends/lines/saved-files.js';
import { SERVER_LOGS_CHECK } from '../../../conformance/server-logs.js';
import { peerPortsOfSystem } from '../../../core/contracts/node-traits.js';
import { protocolOf } from '../../../core/contracts/peer-messages.js';
import { RAFT_MESSAGES } from '../../../core/contracts/program.js';
import { QUORUM_MESSAGES } from '../../../core/contracts/quorum-properties.js';
import { type NodeId, nodeIdsOfRun } from '../../../core/kernel/ids.js';
import type { Micros } from '../../../core/kernel/units.js';
import { hasTrait } from '../../../core/ports/fault-kinds.js';
import { type Fault, nodesOf } from '../../../core/ports/faults.js';
import { readerOf } from '../../../systems/messages/reader-of.js';
import type { RunContext } from '../../context/run-context.js';

/** The most that the logs of all groups take in a run's folder. */
const MOST_SAVED_BYTES = 256 * 2 ** 20;

/** A time in which the nodes may start without something that they had stored. */
interface Forgetting {
  readonly nodes: readonly NodeId[];
  readonly fromUs: Micros;
  toUs: Micros;
}

/** Reads the messages between unchanged servers, and judges them by Raft's rules or by those of all quorum protocols. It changes no event. */
export function addPeerMessages(run: RunContext): void {
  const { plan, hooks, hasGuests, folder, cutOff } = run;
  const { system, systemOptions, options } = plan;
  const given = system.peerMessages?.(systemOptions);
  if (!given) return;
  const protocol = protocolOf(given) ?? 'raft';
  const nodes = nodeIdsOfRun(options);
  const weaknesses = system.mayFailUnder?.(systemOptions) ?? {};
  const saved = new RunFileWriter({ folder: folder?.path, onWriteError: run.keepWriteError }, MOST_SAVED_BYTES);
  const durable = !weaknesses.kill && !system.recoversFromPeers;
  const syncs = hasGuests && durable && !weaknesses.power ? new Map<NodeId, number>() : undefined;
  const forgetting = new Map<number, Forgetting>();
  const badDisks = new Set<NodeId>();
  const { shows } = options.schedule ?? {};
  let hasSpoiltBytes = false;
  let loadUs = Number.POSITIVE_INFINITY;

  const reader = readerOf(given, {
    system: system.name,
    nodes,
    ports: peerPortsOfSystem(system),
    save: folder && ((file: string, line: string) => saved.add(file, line)),
    votersAt: run.voters.at,
    // Syncs are not reported after the end of the history. NaN equals no earlier count.
    syncsOf: syncs && ((node: NodeId) => (run.recorder.isClosed ? Number.NaN : (syncs.get(node) ?? 0))),
    durable,
    loadUs: () => loadUs,
    mayHaveSpoiltBytes: () => hasSpoiltBytes,
    mayHaveForgotten: (node: NodeId, timeUs: Micros) =>
      [...forgetting.values()].some(
        (each) => each.nodes.includes(node) && each.fromUs <= timeUs && timeUs <= each.toUs,
      ),
    mayHaveFailedWrite: (node) => badDisks.has(node),
    storedRule: shows && [RAFT_MESSAGES, SERVER_LOGS_CHECK].includes(shows.checker) ? shows.rule : undefined,
    raftWire: run.raftWire,
    onMessage: (message) => hooks.emit('onPeerMessage', message, protocol),
  });
  const checker = given.facts ? QUORUM_MESSAGES : RAFT_MESSAGES;
  const makesForget = (fault: Fault): boolean =>
    fault.kind === 'remove-member'
      ? fault.wipe === true || system.returnsEmpty === true
      : hasTrait(fault.kind, 'loses-data') || (fault.kind === 'power' && weaknesses.power !== undefined);
  // An early verdict would end the run, but a schedule that is meant to show another violation must be left to reach it.
  let isTold = (shows?.checker ?? checker) === checker;

  hooks.add({
    onPeerTraffic: (timeUs, traffic) => reader.observe(timeUs, traffic),
    onDiskStep: syncs && ((_, node, step) => step === 'sync' && syncs.set(node, (syncs.get(node) ?? 0) + 1)),
    onFaultBegun(id, fault, fromUs) {
      if (fault.kind === 'byzantine')
        reader.stop(
          fromUs,
          `a node became a traitor, which ${given.facts ? 'the protocol' : 'Raft'} does not tolerate`,
        );
      hasSpoiltBytes ||= hasTrait(fault.kind, 'spoils-bytes');
      if (hasTrait(fault.kind, 'fails-io')) for (const node of nodesOf(fault)) badDisks.add(node);
      if (makesForget(fault)) forgetting.set(id, { nodes: nodesOf(fault), fromUs, toUs: Number.POSITIVE_INFINITY });
    },
    onFault({ id, phase, fault, probe, timeUs }) {
      // The damage of a disk may show at any later start. A wipe or a power failure shows at the start that heals it.
      const period = forgetting.get(id);
      if (period && phase === 'heal' && probe.confirmed && !hasTrait(fault.kind, 'breaks-disk')) period.toUs = timeUs;
    },
    onPhase(phase) {
      if (phase === 'load') loadUs = run.cluster?.clock.nowUs() ?? 0;
    },
    afterRemoval() {
      saved.flush();
      isTold = true;
    },
    endsEpisodes: () => {
      const { endsAtViolation, episodes } = cutOff.limits;
      return !!endsAtViolation && !episodes?.toldChecks?.includes(checker) && reader.conclude().verdict === 'invalid';
    },
    checks: () => (isTold ? [reader.conclude()] : []),
  });
}
