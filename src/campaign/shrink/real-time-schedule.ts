import type { Abilities } from '../../core/contracts/system.js';
import { breaksConnectionsEarly, type Fault } from '../../core/ports/faults.js';
import { isFileOperation } from '../../core/ports/file-operations.js';
import { canSteer, isSteered, NO_STEERING_REASON } from '../../core/ports/steering.js';
import type { RunOptions } from '../../results/store/run-record.js';
import type { ScheduledFault } from '../../results/store/schedule.js';
import type { ScheduledRun } from '../../results/store/schedule-file.js';
import type { FailureId } from '../../results/verdict/failure.js';
import { findPlugin, traitsOf } from '../../run/catalogue/catalogue.js';
import { parseOptions } from '../../run/catalogue/parse-options.js';
import { performTrial, type TrialEnvironment } from '../../run/execution/trial.js';
import { damagesFiles } from '../../run/plan/file-damage.js';
import { NO_FILES_REASON } from '../../run/plan/plan-file-operation.js';
import { hasThreads, NO_FUNCTIONS_REASON, NO_THREADS_REASON } from '../../run/plan/unsupported-faults.js';
import { ScheduleRecorder } from './schedule-recorder.js';

/**
 * Converts the faults of a replayable run into a schedule for a real-time backend. A different node may lead there, so
 * the run is replayed to learn which node led at each fault. All operations are kept, because individual operations
 * cannot be timed in real time.
 *
 * @returns also a sentence for each fault that the backend cannot inject as it was
 */
export async function realTimeScheduleFor(
  backendName: string,
  { options, failure }: { readonly options: RunOptions; readonly failure: FailureId },
  environment: TrialEnvironment,
): Promise<{ scheduled: ScheduledRun; changes: string[] }> {
  const { catalogue } = environment;
  const backend = findPlugin('backend', backendName, catalogue.backends);
  const recorder = new ScheduleRecorder();
  await performTrial(options, { ...environment, needsOnlyVerdict: true, onEvent: recorder.observe });
  const { schedule: _, ...rest } = options;
  const { schedule, ...run } = recorder.scheduled({ ...rest, backend: backendName }, failure);
  const system = findPlugin('system', options.system, catalogue.systems);
  const systemOptions = parseOptions(`system ${system.name}`, system.options, options.systemOptions);
  const kinds = schedule.faults.map(({ fault }) => fault.kind);
  const abilities = await backend.abilities(system, kinds, systemOptions);
  const changes = new Set<string>();
  const faults = schedule.faults.flatMap(({ at, ...untimed }): ScheduledFault[] => {
    const scheduled = at && hasThreads(abilities) ? { ...untimed, at } : untimed;
    const { fault } = scheduled;
    const reason = whyNot(fault, abilities);
    if (reason !== undefined) changes.add(`The fault ${fault.kind} is left out: ${reason}.`);
    if (reason !== undefined) return [];
    if (at && !hasThreads(abilities))
      changes.add(
        isFileOperation(at.function)
          ? `The fault ${fault.kind} is injected without waiting for its file operation: ${NO_FILES_REASON}.`
          : `The fault ${fault.kind} is injected without waiting for the function call that triggered it: ${NO_FUNCTIONS_REASON}.`,
      );
    if (fault.kind === 'cut' && breaksConnectionsEarly(fault) && !abilities.reset.able) {
      changes.add('Partitions do not force connections to break early: the real kernel decides when they break.');
      return [{ ...scheduled, fault: { kind: 'cut', links: fault.links } as const }];
    }
    if (!damagesFiles(fault) || traitsOf(backendName, catalogue).virtualTime) return [scheduled];
    changes.add(
      'A power failure loses unsynced writes as the real file system does, without the damage that the simulator chose.',
    );
    return [
      { ...scheduled, fault: { kind: 'power', nodes: (fault as Extract<Fault, { kind: 'power' }>).nodes } as const },
    ];
  });
  return { scheduled: { ...run, schedule: { shows: failure, faults } }, changes: [...changes] };
}

function whyNot(fault: Fault, abilities: Abilities): string | undefined {
  const ability = abilities[fault.kind];
  if (!ability.able) return ability.reason.replace(/\.? Try --backend sim$/, '');
  if (isSteered(fault) && !canSteer(abilities)) return NO_STEERING_REASON;
  return fault.kind === 'pause' && fault.oneThread && !hasThreads(abilities) ? NO_THREADS_REASON : undefined;
}
