import { setImmediate } from 'node:timers/promises';
import { CRASHES_CHECK, crashChecksFirst } from '../../checkers/nodes/crashes/crashes.js';
import { checkServerLogs } from '../../conformance/server-logs.js';
import type { CheckResult } from '../../core/contracts/checker.js';
import { nodeIdsOfRun } from '../../core/kernel/ids.js';
import { applyReasons } from '../../results/verdict/apply-reasons.js';
import type { RunContext } from '../context/run-context.js';

/** Ends the history, and judges it with the trace, the logs and what only the backend saw. */
export async function checkHistory(run: RunContext): Promise<CheckResult[]> {
  const { system, systemOptions, options } = run.plan;
  const { recorder, progress, environment } = run;
  await run.keepingError(() => recorder.close());
  progress.enter('checking');
  environment.onUse?.('checks');
  const checks: CheckResult[] = [];
  for (const checker of run.checkers) {
    progress.say(checker.name);
    const budgetMs = run.cutOff.checkBudgetMs(options.checkBudgetMs);
    await run.keepingError(async () => checks.push(await checker.conclude(budgetMs, environment.signal)));
  }
  await run.keepingError(() => {
    const [logs, files] = [recorder.timeline.withoutCopied(run.logs), recorder.timeline.withoutCopied(run.dataFiles)];
    const memberChanges = run.members.changes;
    const check = checkServerLogs({
      system,
      systemOptions,
      nodes: nodeIdsOfRun(options),
      logs,
      files,
      memberChanges,
      timeline: recorder.timeline,
    });
    if (check) checks.push(check);
  });
  await run.keepingError(() => checks.push(...(run.cluster?.checks?.() ?? [])));
  return checks;
}

/** The results of a run whose cluster has been removed. */
export async function conclude(run: RunContext, ofHistory: CheckResult[]): Promise<CheckResult[]> {
  return explain(run, judge(run, await gather(run, ofHistory)));
}

async function gather(run: RunContext, ofHistory: CheckResult[]): Promise<CheckResult[]> {
  // Node reports a plugin's unhandled rejections only between tasks, and the verdict needs them.
  if (run.plan.options.usersPlugins) await setImmediate();
  // A simulated node may have crashed since the history was judged.
  const crashed = await run.crashes.conclude(0);
  const own = ofHistory.findLast(({ checker }) => checker === CRASHES_CHECK);
  const checks = ofHistory.map((check) => (check === own ? crashed : check));
  return [...checks, ...run.hooks.ask('checks'), run.plugins.conclude() ?? []].flat();
}

function judge(run: RunContext, checks: CheckResult[]): CheckResult[] {
  const cut = run.cutOff.after(checks);
  const whole = run.livenessLog.conclude(checks, run.error, cut !== undefined);
  const { health: machine, clientErrors } = run.liveness;
  return applyReasons(whole, { cut, checkers: run.checkers, machine, clientErrors });
}

function explain({ hooks }: RunContext, checks: CheckResult[]): CheckResult[] {
  return crashChecksFirst(hooks.named('explain').reduce((explained, hook) => hook(explained), checks));
}
