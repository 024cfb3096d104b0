import {
  commandPrefixOf,
  runsAfterFaults,
  TEST_COMMAND_F,
  TEST_COMMANDS_NAME,
} from '../../../core/contracts/test-commands.js';
import type { CompletionEvent, RunEvent } from '../../../core/history/events.js';
import { count } from '../../../core/kernel/count.js';
import { groupBy } from '../../../core/kernel/maps.js';
import { ResultsStore } from '../../../results/store/results.js';
import type { RunOptions, RunRecord } from '../../../results/store/run-record.js';
import { verdictSentences } from '../../../results/verdict/findings.js';
import type { RunEnvironment } from '../../context/environment.js';
import { executeRun } from '../../execution/execute-run.js';
import { NOT_RUN_NOTE, templateOf } from '../../load/commands/templates.js';
import type { ScratchFolder } from './scratch.js';
import { failed, ok, type StepReport, unknown, warning } from './step.js';

/** The time for the drivers of one run, beside the timeout of the last. */
const LOAD_MS = 120_000;

/** The time for the machines' own commands, if there are no test commands. */
const OWN_LOAD_MS = 5000;

type Environment = RunEnvironment & { readonly scratch: ScratchFolder };

/** Runs each test command once without faults, and stops at the first run that fails. */
export async function tryCommands(
  given: RunOptions,
  environment: Environment,
  report: (step: StepReport) => void,
): Promise<void> {
  const { scratch } = environment;
  const perform = (names: readonly string[], onEvent: (event: RunEvent) => void): Promise<RunRecord> => {
    const schedule = { faults: [], commands: names.map((name) => ({ name })) };
    const options = {
      ...given,
      workload: TEST_COMMANDS_NAME,
      timeLimitMs: names.length > 0 ? LOAD_MS : OWN_LOAD_MS,
      nemeses: [],
      schedule,
    };
    return executeRun(options, { ...environment, store: new ResultsStore(scratch.path), onEvent });
  };
  const hasFailed = (name: string, record: RunRecord): boolean => {
    if (record.verdict !== 'invalid' && !record.error) return false;
    const output = record.checks.find(({ checker }) => checker === TEST_COMMANDS_NAME)?.anomalies[0];
    const detail =
      record.error?.message ??
      [verdictSentences(record).join(' '), ...(output?.brief ?? output?.story ?? [])].join('\n');
    report({ name, ...scratch.keepRun(record, failed(detail, record.error?.wayOut)) });
    return true;
  };

  const notes: string[] = [];
  const survey = await perform(
    [],
    (event) => void (event.kind === 'note' && event.text.includes(NOT_RUN_NOTE) && notes.push(event.text)),
  );
  if (hasFailed('set-up', survey)) return;
  const names = Object.keys(survey.counts.commands ?? {});
  report({
    name: 'set-up',
    ...ok(`the set-up is complete, and the machines have ${count(names.length, 'test command')}`),
  });
  if (names.length === 0) {
    const said = survey.checks.find(({ checker }) => checker === 'evidence')?.summary ?? '';
    report({
      name: 'workload',
      ...(survey.verdict === 'valid'
        ? ok(said)
        : scratch.keepRun(survey, unknown(said, 'The logs in nodes/ may say why.'))),
    });
  }
  for (const note of notes)
    report({
      name: 'names',
      ...warning(note, 'Rename or move the file. A name that begins with helper_ is skipped without a warning.'),
    });

  const tried = new Set<string>();
  for (const round of runsCoveringCommands(names)) {
    const ends = new Map<string | undefined, CompletionEvent>();
    const record = await perform(round, (event) => {
      if ((event.kind === 'ok' || event.kind === 'fail' || event.kind === 'info') && event.f === TEST_COMMAND_F)
        ends.set(event.key, event);
    });
    const hasFault = record.verdict === 'invalid' || record.error !== undefined;
    for (const name of round.filter((each) => !tried.has(each))) {
      tried.add(name);
      const end = ends.get(name);
      const [ending = 'was not run, because another command took too long'] = end?.error?.split('\n') ?? [];
      if (end?.kind === 'ok') report({ name, ...ok(`it exited with 0 on ${end.value}`) });
      else if (!hasFault)
        report({ name, ...scratch.keepRun(record, unknown(`it ${ending}`, 'Each command must end by itself.')) });
    }
    if (hasFailed([...ends.values()].find(({ kind }) => kind === 'fail')?.key ?? 'commands', record)) return;
  }
}

/**
 * Runs that have each command at least once. A run has one template, and at most one `first_`, one singleton and one
 * closing command.
 */
export function runsCoveringCommands(names: readonly string[]): string[][] {
  return [...groupBy(names, (name) => templateOf({ name })).values()].flatMap((own) => {
    const having = (role: string) => own.filter((name) => commandPrefixOf(name) === role);
    const [firsts, anytime, closing] = [having('first_'), having('anytime_'), own.filter(runsAfterFaults)];
    const repeated = [...having('serial_driver_'), ...having('parallel_driver_')];
    const loads = [...having('singleton_driver_').map((name) => [name]), ...(repeated.length > 0 ? [repeated] : [])];
    return Array.from({ length: Math.max(1, firsts.length, loads.length, closing.length) }, (_, round) => [
      ...(firsts.length > 0 ? [firsts[round % firsts.length] as string] : []),
      ...(loads[round % loads.length] ?? []),
      ...(round === 0 || loads.length === 0 ? anytime : []),
      ...closing.slice(round, round + 1),
    ]);
  });
}
