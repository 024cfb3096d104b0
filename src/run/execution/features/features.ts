import type { SdkReports } from '../../checks/sdk-reports.js';
import { digestPollerOf } from '../../cluster/digest-poller.js';
import type { Testbed } from '../../cluster/testbed.js';
import type { RunContext } from '../../context/run-context.js';
import type { ScheduleWatch } from '../../faults/schedule-watch.js';
import type { LastContactTimes } from '../../faults/twin-client-gate.js';
import type { Clients } from '../../load/clients.js';
import { addAssertions } from './assertions.js';
import { addAudit } from './audits.js';
import { addCallersNodeObservers, addCallersRunObservers } from './caller.js';
import { addClientProgram } from './client-program.js';
import { addCrashes, addStallRestarts } from './crashes.js';
import { addClientCues, addNodeCues } from './cues.js';
import { addEarlyEnd, addLivelockWatch } from './early-end.js';
import { addEpisodeLoad } from './episode-load.js';
import { addExplanations } from './explanations.js';
import { addFaultLoad } from './fault-load.js';
import { addFaults } from './faults.js';
import { addFileOperations } from './file-operations.js';
import { addGivingUp } from './giving-up.js';
import { addPeerMessages } from './peer-messages.js';
import { addRaftSteps } from './raft-steps.js';
import { addRecoveryFromPeers } from './recovery-from-peers.js';
import { addElectionWatch, addRecoveryPolls, addStatusProbes } from './status-probes.js';
import { addScheduleWatch, addStory } from './stories.js';
import { addThreadPauses } from './thread-pauses.js';
import { addTraitors, addTwins } from './twins.js';

/** What a run's phases need of the features that began before the cluster. */
export interface EarlyFeatures {
  readonly scheduleWatch: ScheduleWatch | undefined;
  readonly sdk: SdkReports;
  readonly contacts: LastContactTimes | undefined;
}

/** Adds the features that must listen from the cluster's start. Another order may change the events of a seed. */
export function addEarlyFeatures(run: RunContext): EarlyFeatures {
  addCallersNodeObservers(run);
  addStory(run);
  const scheduleWatch = addScheduleWatch(run);
  addLivelockWatch(run);
  addCrashes(run);
  const sdk = addAssertions(run);
  addExplanations(run);
  addNodeCues(run);
  addPeerMessages(run);
  addRecoveryFromPeers(run);
  addFileOperations(run);
  const contacts = addTraitors(run);
  addClientProgram(run);
  addCallersRunObservers(run);
  addEarlyEnd(run, sdk);
  addGivingUp(run);
  return { scheduleWatch, sdk, contacts };
}

/**
 * Adds the features that steer clients and faults. Another order may change the events of a seed.
 *
 * @returns the function that starts the faults. Its promises resolve when these have been played.
 */
export function addLoadFeatures(
  testbed: Testbed,
  clients: Clients,
  observers: EarlyFeatures,
): () => Promise<unknown>[] {
  const replicas = digestPollerOf(testbed, (event) => testbed.isOver || testbed.run.recorder.record(event));
  const faultLoad = addFaultLoad(testbed, clients);
  addClientCues(testbed.run);
  const meetings = addTwins(testbed, clients, replicas, observers.contacts);
  const audit = addAudit(testbed, clients, replicas, faultLoad);
  addStatusProbes(testbed, replicas);
  addElectionWatch(testbed);
  addRecoveryPolls(testbed);
  addStallRestarts(testbed);
  const holds = addThreadPauses(testbed, clients, faultLoad, audit);
  const episodeLoad = addEpisodeLoad(testbed, clients);
  return addFaults(testbed, clients, {
    faultLoad,
    episodeLoad,
    scripts: addRaftSteps(testbed, clients),
    meetings,
    audit,
    watch: observers.scheduleWatch,
    ...holds,
  });
}
