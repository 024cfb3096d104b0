// Records what a run tested, so that a later attempt can tell what has changed since its failure.

import { resolve } from 'node:path';
import { hashOfSettings } from '../../backends/build/settings.js';
import { ASSERTIONS_CHECK } from '../../checkers/nodes/assertions/checker.js';
import { nodeTraitsOf } from '../../core/contracts/node-traits.js';
import { isVersion } from '../../core/contracts/program-options.js';
import { nodeIdsOfRun } from '../../core/kernel/ids.js';
import { withoutUndefined } from '../../core/kernel/optional.js';
import { comparePrograms } from '../../core/kernel/program-hash.js';
import { tryOrUndefined } from '../../core/kernel/thrown.js';
import { hideSecretsIn } from '../../core/secrets/hide-secrets.js';
import { programOf } from '../../guests/hosting/programs.js';
import { wasBroken } from '../../results/store/assertion-tally.js';
import type { RunOptions, RunRecord } from '../../results/store/run-record.js';
import type { FailureId, Schedule } from '../../results/store/schedule.js';
import type { ScheduledRun } from '../../results/store/schedule-file.js';
import type { NodeConfiguration, TestedSetup } from '../../results/store/setup.js';
import { showsFailure } from '../../results/verdict/failure.js';
import type { RunPlan } from '../plan/plan-run.js';
import { sanitizersIn } from './sanitizers.js';

/** Undefined if the nodes have no command, or the adapter throws. The run reports that error. */
export function configurationOf({ system, systemOptions, options }: RunPlan): NodeConfiguration | undefined {
  const { guest, image, program } = nodeTraitsOf(system);
  const [server, nodes] = [guest ?? image, nodeIdsOfRun(options)];
  return tryOrUndefined(() => {
    const words =
      server?.command({ id: nodes[0] ?? '', nodes, options: systemOptions }).command.slice(1) ??
      program?.program(systemOptions).args;
    if (!words) return undefined;
    const sanitizers = image ? [] : sanitizersIn(resolve(programOf(system, systemOptions).file));
    return {
      // Another checkout of the same project has the same command line.
      commandLine: hideSecretsIn(words, 'given').map((word) => word.replaceAll(`${process.cwd()}/`, './')),
      hash: hashOfSettings(system, systemOptions).slice(0, 16),
      ...(sanitizers.length > 0 && { sanitizers }),
    };
  });
}

/** @param failure what the run has shown */
export function setupOfRun(
  { facts, options, configuration, revision, assertions }: RunRecord,
  failure?: FailureId,
): TestedSetup {
  const broken = assertions?.find(
    (each) => failure?.checker === ASSERTIONS_CHECK && each.message === failure.place && wasBroken(each),
  );
  return withoutUndefined({
    programHash: facts.programHash,
    options: withoutProgram(options.systemOptions),
    configuration,
    assay: facts.assay,
    revision,
    assertion: broken && { type: broken.type, isDeclared: broken.isDeclared },
  });
}

/** The setup with which a stored schedule has failed. Those of older versions tell only a part of it. */
export function setupOfSchedule({
  systemOptions,
  schedule: { failedOn, programHash, revision },
}: ScheduledRun): TestedSetup {
  return failedOn ?? { programHash, options: withoutProgram(systemOptions), revision };
}

/** Notes the run's setup and revision in the schedule, if the run has shown the schedule's violation. */
export function withFailingSetup<Options extends RunOptions>(options: Options, record: RunRecord): Options {
  const { schedule } = options;
  if (!schedule?.shows || !showsFailure(record, schedule.shows)) return options;
  const setup = setupOfRun(record, schedule.shows);
  return { ...options, schedule: failingWith(schedule, setup) };
}

/** The schedule after it has shown its violation with this setup. A TypeScript state machine has no program to note. */
export function failingWith(schedule: Schedule, setup: TestedSetup): Schedule {
  return withoutUndefined({
    ...schedule,
    revision: setup.revision ?? schedule.revision,
    failedOn: setup.programHash ? setup : schedule.failedOn,
  });
}

/** Whether the schedule may have been recorded with another program, whose functions it then names. */
export function isOfOtherProgram(schedule: Schedule | undefined, facts: RunRecord['facts']): boolean {
  return schedule?.programHash !== undefined && comparePrograms(schedule.programHash, facts.programHash) !== 'same';
}

/** The program's path and version number do not matter. Its hash tells whether it is another. */
export function withoutProgram({ bin: _, source: __, ...others }: RunOptions['systemOptions']): TestedSetup['options'] {
  const { release, ...settings } = others;
  return isVersion(release) ? settings : others;
}
