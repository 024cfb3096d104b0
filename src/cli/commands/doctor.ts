import type { StatsFs } from 'node:fs';
import { statfs } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import type { Command } from 'commander';
import { examineDocker } from '../../backends/docker/doctor.js';
import type { RequirementStatus } from '../../backends/requirement.js';
import { BACKEND_NAMES } from '../../core/contracts/traits.js';
import { count } from '../../core/kernel/count.js';
import { messageOf } from '../../core/kernel/errors.js';
import { colours } from '../../results/report/terminal-colours.js';
import { ResultsStore } from '../../results/store/results.js';
import type { StepReport } from '../../run/diagnosis/doctor/step.js';
import { describeContainer } from '../container/in-container.js';
import { EXIT, type ExitCode } from '../exit-codes.js';
import { nodesFlag, recoveryFlag, startTimeoutFlag } from '../flags/load-flags.js';
import { resultsFlag } from '../flags/results-flag.js';
import { choiceFlag } from '../flags/typed-flags.js';
import { renderStep } from '../output/print-steps.js';
import { withProgressIfSlow } from '../output/with-progress.js';
import { nodeVersionError } from '../required-node.js';
import type { Session } from '../session.js';

/** Enough for many runs: a minute of a busy run takes about 10 MB. */
const MIN_FREE_BYTES = 200e6;

interface DoctorFlags {
  readonly results: string;
  readonly backend?: string;
  readonly nodes?: number;
  readonly startTimeout?: number;
  readonly recovery?: number;
}

/** `assay doctor`: checks whether this machine has what runs need, or tries an adapter, and says what to change. */
export function addDoctorCommand(program: Command, session: Session): void {
  program
    .command('doctor [system]')
    .addOption(
      choiceFlag('backend', "where the system's cluster runs (default: the same as for `assay run`)", BACKEND_NAMES),
    )
    .addOption(nodesFlag())
    .addOption(startTimeoutFlag('30s'))
    .addOption(recoveryFlag())
    .addOption(resultsFlag())
    .option('--json', 'print the findings as JSON')
    .action(async (system: string | undefined, flags: DoctorFlags, command: Command) => {
      if (system !== undefined) return await tryAdapter(system, flags, command, session);
      const here = [examineNode(), await examineSpace(flags.results)];
      const { examineProcesses } = await import('../../backends/process/doctor.js');
      const { needed, optional } = await examineProcesses();
      const { examineSupervisor } = await import('../../guests/linux/doctor.js');
      const supervisor = await withProgressIfSlow(session, 'checking the simulator', () =>
        examineSupervisor(describeContainer),
      );
      const docker = await withProgressIfSlow(session, 'checking Docker', () => examineDocker());
      const simulator = here.every(({ ok }) => ok);
      const containers = simulator && docker.every(({ ok }) => ok);
      const processes = simulator && needed.every(({ ok }) => ok);
      const { examineTlc } = await import('../../conformance/tla/doctor.js');
      const findings = [...here, supervisor, ...needed, ...optional, ...docker];
      // Most machines lack TLC. The JSON leaves it out, because scripts expect all findings to be ok.
      const tlc = await examineTlc();
      for (const finding of [...findings, tlc]) session.print(renderFinding(finding));
      session.print();
      session.print(readiness('the simulator', simulator));
      session.print(readiness('child processes', processes));
      session.print(readiness('Docker', containers));
      session.printJson({ simulator, process: processes, docker: containers, findings });
    });
}

async function tryAdapter(name: string, flags: DoctorFlags, command: Command, session: Session): Promise<void> {
  const [
    { loadPlugins },
    { findPlugin },
    { givenSystemOptions },
    { examineAdapter },
    { ownFlagName, systemArguments },
  ] = await Promise.all([
    import('../load-plugins.js'),
    import('../../run/catalogue/catalogue.js'),
    import('../flags/system-flags.js'),
    import('../../run/diagnosis/doctor/examine-adapter.js'),
    import('../../run/record/replay-command.js'),
  ]);
  const catalogue = await loadPlugins(session);
  const system = findPlugin('system', name, catalogue.systems);
  const { backend, nodes, startTimeout, recovery } = flags;
  const given = {
    system: name,
    systemOptions: givenSystemOptions(command, system),
    ...(backend && { backend }),
    ...(nodes && { nodes }),
    ...(startTimeout && { startTimeoutMs: startTimeout }),
    ...(recovery && command.getOptionValueSource('recovery') === 'cli' && { recoveryMs: recovery }),
  };
  const store = new ResultsStore(flags.results);
  const steps = await withProgressIfSlow(session, `checking the adapter of ${name}`, (view) =>
    session.interruptible((signal) =>
      examineAdapter(given, { catalogue, store, signal, onProgress: () => {} }, (step) => {
        view.clear();
        session.print(renderStep(step));
      }),
    ),
  );
  const ofHunt = Object.entries({ backend, nodes, 'start-timeout': startTimeout && `${startTimeout}ms` }).flatMap(
    ([flag, value]) => (value ? `--${ownFlagName(flag, system)} ${value}` : []),
  );
  const { sentence, exitCode } = conclusionOf([systemArguments(given), ...ofHunt].join(' '), steps);
  session.print();
  session.print(sentence);
  session.printJson({ system: name, ok: exitCode === EXIT.valid, steps });
  session.exitCode = exitCode;
}

function conclusionOf(system: string, steps: readonly StepReport[]): { sentence: string; exitCode: ExitCode } {
  const named = (wanted: StepReport['result']) =>
    steps.filter(({ result }) => result === wanted).map(({ name }) => name);
  const [[failed], [unknown], warnings] = [named('failed'), named('unknown'), named('warning')];
  if (failed) return { sentence: `The step "${failed}" failed.`, exitCode: EXIT.invalid };
  if (unknown) return { sentence: `The step "${unknown}" was inconclusive.`, exitCode: EXIT.unknown };
  const but = warnings.length > 0 ? ` See the ${count(warnings.length, 'warning')} above.` : '';
  return { sentence: `The adapter works.${but} Next: npx --no assay hunt ${system}`, exitCode: EXIT.valid };
}

function readiness(backend: string, ready: boolean): string {
  return `Runs in ${backend}: ${ready ? 'ready' : 'not ready, see "missing" above'}`;
}

function renderFinding({ name, ok, detail, wayOut }: RequirementStatus): string {
  const mark = ok ? colours.green('ok     ') : colours.red('missing');
  return `${mark} ${name}: ${detail}${wayOut === undefined ? '' : `\n        ${wayOut}`}`;
}

function examineNode(): RequirementStatus {
  const wayOut = nodeVersionError(process.versions.node)?.wayOut;
  return { name: 'Node', ok: wayOut === undefined, detail: process.version, ...(wayOut !== undefined && { wayOut }) };
}

async function examineSpace(results: string): Promise<RequirementStatus> {
  const name = 'disk space for results';
  const wayOut = 'Free some space, or choose another folder with --results.';
  try {
    const { bavail, bsize } = await statfsOfNearest(resolve(results));
    const free = bavail * bsize;
    const ok = free >= MIN_FREE_BYTES;
    return { name, ok, detail: `${(free / 1e9).toFixed(1)} GB free in ${results}`, ...(!ok && { wayOut }) };
  } catch (error) {
    return { name, ok: false, detail: messageOf(error), wayOut };
  }
}

/** Statistics of the file system with the folder, or with its nearest parent that exists. */
async function statfsOfNearest(folder: string): Promise<StatsFs> {
  try {
    return await statfs(folder);
  } catch (error) {
    if (dirname(folder) === folder) throw error;
    return await statfsOfNearest(dirname(folder));
  }
}
