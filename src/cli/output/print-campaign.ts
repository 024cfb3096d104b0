import { existsSync } from 'node:fs';
import { dirname } from 'node:path';
import pc from 'picocolors';
import type { Campaign } from '../../campaign/strategies/matrix/certify.js';
import { isRepeatedByResume } from '../../campaign/strategies/matrix/conclude-campaign.js';
import { CERTIFICATE_FILES } from '../../certificate/schema.js';
import { count } from '../../kernel/count.js';
import { formatDuration, usFromMs } from '../../kernel/units.js';
import { CAMPAIGN_FILES, type CampaignRun } from '../../store/campaign-record.js';
import { describePlugins } from '../../store/users-plugins.js';
import { causesOf, describeChanges } from '../../verdict/causes.js';
import { caveatsOf } from '../../verdict/marks.js';
import type { Session } from '../session.js';
import { shortPath, verdictWord } from './print-checks.js';

/** The most causes and the most untested combinations that the terminal shows, so that all fits on one screen. */
const MAX_CAUSES = 4;
const MAX_LEFT_OUT = 3;

/** Prints the verdict of a campaign, its causes with commands to copy, and where the report is. */
export function printCampaign({ record, folder }: Campaign, session: Session): void {
  const { shard, progress, budget } = record;
  // An interrupted run says nothing about the system.
  const runs = record.runs.filter(({ stoppedBy, verdict }) => stoppedBy !== 'user' || verdict === 'invalid');
  const { done, of } = progress ?? { done: runs.length, of: runs.length };
  const valid = runs.filter(({ verdict }) => verdict === 'valid').length;
  const time = formatDuration(usFromMs(record.wallMs));
  const part = shard ? `; shard ${shard.index} of ${shard.of}` : '';
  session.print(
    `${pc.bold(verdictWord(record.verdict))}: ${valid} of ${count(runs.length, 'run')} of ${record.system} ${runs.length === 1 ? 'was' : 'were'} valid ` +
      `(${record.backends.join(', ')}; profile ${record.profile}, seed ${record.seed}${part}), in ${time}.`,
  );
  if (!record.finished) session.print(`Stopped after ${done} of ${count(of, 'run')}. Their results are kept.`);
  if (record.evidence) session.print(record.evidence.summary);
  if (record.evidence?.wayOut !== undefined) session.print(record.evidence.wayOut);
  printCauses(runs, dirname(folder), session);
  const changes = record.since && describeChanges(record.since);
  if (changes !== undefined) session.print(`\n${changes}`);
  if (record.usersPlugins) session.print(`Your plugins: ${describePlugins(record.usersPlugins)}`);
  for (const { caveat, checker, share, summary } of caveatsOf(runs)) {
    session.print(
      `${verdictWord(caveat)}: ${checker} ${share}${caveat === 'warning' ? `. The first: ${summary}` : ''}`,
    );
  }
  for (const text of record.leftOut.slice(0, MAX_LEFT_OUT)) session.print(pc.dim(`Not tested: ${text}`));
  if (record.leftOut.length > MAX_LEFT_OUT) {
    session.print(pc.dim(`Not tested: ${record.leftOut.length - MAX_LEFT_OUT} more, which the report lists`));
  }
  session.print(`Report: ${shortPath(`${folder}/${CAMPAIGN_FILES.html}`)}`);
  const certificate = `${folder}/${CERTIFICATE_FILES.json}`;
  if (existsSync(certificate)) session.print(`Certificate: ${shortPath(certificate)}`);
  if (record.plan && (!record.finished || budget?.leftOut.length || record.runs.some(isRepeatedByResume))) {
    // The folder, not the id: the command must also find a campaign that `--results` put elsewhere.
    session.print(`Continue: npx assay certify --resume ${shortPath(folder)}`);
  }
  session.print(pc.dim(`Repeat: ${record.command}`));
}

function printCauses(runs: readonly CampaignRun[], results: string, session: Session): void {
  const causes = causesOf(runs);
  for (const [index, { name, verdict, runs: alike, shortest }] of causes.slice(0, MAX_CAUSES).entries()) {
    session.print(`\n${verdictWord(verdict)}: ${name} in ${count(alike.length, 'run')}, first in ${alike[0]?.title}`);
    session.print(`  ${shortest.headline}`);
    session.print(`  Report: ${shortPath(`${results}/${shortest.runId}/report.html`)}`);
    // The whole command also works on other machines, but takes several lines.
    session.print(`  Replay: ${index === 0 ? shortest.replay : `npx assay replay ${shortest.runId}`}`);
  }
  if (causes.length > MAX_CAUSES) {
    session.print(`\nThe report shows ${count(causes.length - MAX_CAUSES, 'more cause')}.`);
  }
  if (causes.length > 0) session.print();
}
