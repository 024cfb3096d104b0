import type { CheckResult } from '../../core/contracts/checker.js';
import { patchedMutant } from '../../core/contracts/mutant.js';
import { nodeTraitsOf } from '../../core/contracts/node-traits.js';
import { wordsOf } from '../../core/contracts/node-words.js';
import { withoutUndefined } from '../../core/kernel/optional.js';
import { hostAccess } from '../../guests/archive/host.js';
import { FORMATS } from '../../results/store/formats.js';
import type { RunOptions, RunRecord } from '../../results/store/run-record.js';
import { verdictOf } from '../../results/verdict/run-verdict.js';
import { optionsAtDefault } from '../catalogue/parse-options.js';
import type { RunContext } from '../context/run-context.js';
import { hasSteadyClocks } from '../plan/plan-run.js';
import { REVISION } from '../record/revision.js';
import { folderFields } from '../record/run-folder.js';
import { configurationOf, withFailingSetup } from '../record/setup.js';
import { narrate } from './narrative.js';

export function recordOf(run: RunContext, checks: CheckResult[], finished: boolean): RunRecord {
  const { plan, startedAt, durationUs, facts, error } = run;
  const { system, systemOptions, traits } = plan;
  const options = playedOptions(run);
  const verdict = verdictOf(checks, error);
  const { id, replay } = folderFields(options, run.plan.system, startedAt, run.folder);
  const counts = countsOf(run);
  const record: RunRecord = {
    format: FORMATS.run,
    id,
    ...run.environment.origin,
    mustStrikeLeader: run.environment.mustStrikeLeader || undefined,
    options,
    optionsAtDefault: optionsAtDefault(system.options, options.systemOptions, systemOptions),
    words: wordsOf(system, systemOptions),
    ownSpecification: run.ownSteps?.specification,
    mutant: patchedMutant(system.mutants ?? [], options.systemOptions.mutant),
    memberChanges: run.members.changes,
    steadyClocks: hasSteadyClocks(plan) || undefined,
    virtualTime: traits.virtualTime || undefined,
    revision: traits.virtualTime ? REVISION : undefined,
    configuration: finished ? configurationOf(plan) : undefined,
    workingFolder: nodeTraitsOf(system).program && process.cwd(),
    ...hostAccess.opened,
    startedAt: startedAt.toISOString(),
    finished,
    durationUs,
    wallMs: Date.now() - startedAt.getTime(),
    verdict,
    narrative: ['This run has not ended: it is still in progress, or Assay was killed.'],
    checks,
    counts,
    facts,
    replay,
    streamHash: finished ? run.recorder.digest(facts.systemCalls) : undefined,
    cutOff: run.cutOff.cut,
    error,
  };
  Object.assign(record, ...run.hooks.ask('recordFields', { options, checks }));
  // The narrative needs the cases, which a hook adds.
  if (finished)
    record.narrative = narrate(
      { options, verdict, checks, counts, error, cases: record.cases },
      durationUs - (run.loadStartUs ?? durationUs),
    );
  return withoutUndefined({ ...record, options: withFailingSetup(record.options, record) });
}

/** The run's options without the episodes that it left out, and without restarts if it needed none. They give the same events. */
export function playedOptions({ plan, hooks }: RunContext): RunOptions {
  const plain = { ...plan.options, restartsCrashed: undefined };
  return withoutUndefined(Object.assign(plain, ...hooks.ask('playedOptions')));
}

function countsOf(run: RunContext): RunRecord['counts'] {
  const { ok, fail, info, okDuringFaults, leaders, faults, traitors } = run.counts;
  const treasons = traitors.list();
  const bugEffects = run.bugEffects ?? run.counts.bugEffects.counts();
  return withoutUndefined({
    ok,
    fail,
    info,
    shed: run.droppedOperations,
    okDuringFaults,
    leaderChanges: leaders.changes,
    faults: Object.fromEntries(faults),
    traceEvents: run.recorder.traceEvents,
    bugEffects: Object.keys(bugEffects).length > 0 ? bugEffects : undefined,
    spared: run.faulty.spared || undefined,
    treasons: treasons.length > 0 ? treasons : undefined,
    commands: run.commands?.counts,
  });
}
