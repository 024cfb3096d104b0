import { count, grouped } from '../../core/kernel/count.js';
import { withoutJson } from '../../core/kernel/log-lines.js';
import { formatDuration, type Micros, usFromMs } from '../../core/kernel/units.js';
import { hasScriptedScenarios, type RunOptions, type RunRecord } from '../../results/store/run-record.js';
import { describePlugins } from '../../results/store/users-plugins.js';
import { describeError, describeSpecificationUse } from '../../results/verdict/findings.js';
import { worstFirst } from '../../results/verdict/run-verdict.js';
import { describeBugEffects } from '../../results/words/describe-bug-effects.js';
import { leadOf } from '../../results/words/describe-reproduced.js';
import { faultSources } from '../../results/words/describe-run.js';
import { describeTraitors } from '../../results/words/describe-traitors.js';
import { pluginArgument, workloadArgument } from '../record/replay-command.js';

/**
 * Summarizes a run, one sentence per item: the cause of the verdict and what it led to, what was run, and then what
 * each checker found.
 *
 * @param servedUs time from the start of the load to the end of the run
 */
export function narrate(
  record: Pick<RunRecord, 'options' | 'verdict' | 'checks' | 'counts' | 'error' | 'cases'>,
  servedUs: Micros,
): string[] {
  const { options, checks, counts, error } = record;
  const lead = leadOf(record);
  const violated = checks.filter((check) => check.verdict === 'invalid');
  const others = checks.filter((check) => check.verdict !== 'invalid');
  const [, ...quoted] = error?.message.split('\n') ?? [];
  const namesakes = options.usersPlugins?.filter(({ replacesBuiltIn }) => replacesBuiltIn) ?? [];
  const rest = [
    ...violated.map((check) => check.summary),
    ...(error ? [describeError(error)] : []),
    ...worstFirst(others).map((check) => check.summary),
    // The rest of the error's message, such as a server's log, comes last: its line breaks would split the paragraph. If
    // there is a violation, its anomaly quotes the log.
    ...(quoted.length > 0 && violated.length === 0 ? [`\n${quoted.join('\n')}`] : []),
  ];
  return [
    ...lead,
    describeRun(options, counts, servedUs),
    ...describeSpecificationUse(checks),
    ...(namesakes.length > 0 ? [`The run used your ${describePlugins(namesakes)}.`] : []),
    ...(counts.treasons ? [describeTraitors(counts.treasons)] : []),
    ...(counts.bugEffects ? [describeBugEffects(counts.bugEffects)] : []),
    ...[...new Set(rest)].filter((sentence) => !lead.some((said) => said.endsWith(withoutJson(sentence)))),
  ];
}

function describeRun(options: RunOptions, counts: RunRecord['counts'], servedUs: Micros): string {
  const wanted = `${hasScriptedScenarios(options) ? 'at least ' : ''}${options.timeLimitMs / 1000} s`;
  const length = servedUs < usFromMs(options.timeLimitMs) ? `${formatDuration(servedUs)} instead of ${wanted}` : wanted;
  const total = counts.ok + counts.fail + counts.info;
  const nemeses = faultSources(options, pluginArgument);
  const under = nemeses.length > 0 ? `under ${nemeses.join(', ')}` : 'without faults';
  const outcomes = `${grouped(counts.ok)} ok, ${grouped(counts.fail)} failed, ${grouped(counts.info)} unknown`;
  const more = count(counts.shed, 'more was', 'more were');
  const cluster = `${count(options.nodes, 'node')} of ${options.system} (${options.backend}, seed ${options.seed})`;
  if (counts.commands && Object.keys(counts.commands).length === 0)
    return `${cluster} ran for ${formatDuration(servedUs)} ${under}, without test commands.`;
  if (counts.commands)
    return `${cluster} ran ${count(total, 'test command')} in ${formatDuration(servedUs)} ${under}: ${outcomes}.`;
  const dropped = counts.shed > 0 ? `; ${more} dropped because every client was busy` : '';
  return (
    `${cluster} served ${count(total, 'operation')} ` +
    `of ${workloadArgument(options)} in ${length} ${under}: ${outcomes}${dropped}.`
  );
}
