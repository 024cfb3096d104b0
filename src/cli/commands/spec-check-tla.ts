import type { Command } from 'commander';
import type { Progress } from '../../conformance/tla/requests.js';
import { count } from '../../core/kernel/count.js';
import { AssayError } from '../../core/kernel/errors.js';
import { EXIT } from '../exit-codes.js';
import { specLanguageOptions } from '../flags/language-flags.js';
import { modelFlags } from '../flags/specification-flags.js';
import { printAnomalies, verdictWord } from '../output/print-checks.js';
import { searchProgress } from '../output/print-exploration.js';
import { withProgress } from '../output/with-progress.js';
import type { Session } from '../session.js';

/** `assay spec check FILE.tla`: has TLC explore the model. */
export async function checkTla(file: string, command: Command, session: Session): Promise<void> {
  const foreign = [...modelFlags().map((flag) => flag.attributeName()), 'symmetry'];
  const given = foreign.find((name) => command.getOptionValue(name) !== undefined);
  if (given !== undefined) {
    const wayOut = 'Set constants with --const NAME=VALUE, and put all other settings in the .cfg file.';
    throw new AssayError('bad-argument', `--${given} does not apply to a specification in TLA+`, wayOut);
  }
  const options = specLanguageOptions('tla', command);
  const { checkTlaModel } = await import('../../conformance/tla/check-model.js');
  const notes: string[] = [];
  const check = await withProgress(session, (signal, view) =>
    checkTlaModel(file, { ...options, signal, onProgress: (progress) => view.update(searchProgress(progress)) }, notes),
  );
  for (const note of notes) session.note(note);
  const { verdict, summary, anomalies, facts } = check;
  const { distinct, generated, depth } = facts as Record<keyof Progress, number>;
  session.print(`${verdictWord(verdict)}: ${summary}`);
  session.print(
    `  ${count(distinct, 'distinct state')}, ${count(generated, 'step')} generated, ${count(depth, 'level')}`,
  );
  printAnomalies(anomalies, session);
  session.printJson({ file, verdict, summary, ...facts, anomalies, notes });
  session.exitCode = EXIT[verdict];
  if (verdict === 'unknown') session.signal.throwIfAborted();
}
