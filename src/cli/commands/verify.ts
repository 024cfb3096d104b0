import type { KeyObject } from 'node:crypto';
import { existsSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import type { Command } from 'commander';
import { CERTIFICATE_PAGES } from '../../campaign/certificate/certificate-pages.js';
import { testedScopeLines } from '../../campaign/certificate/describe-options.js';
import { CERTIFICATE_FILES } from '../../campaign/certificate/schema.js';
import {
  type Verification,
  type VerifyDepth,
  verifyCertificate,
} from '../../campaign/certificate/verify-certificate.js';
import { worstVerdict } from '../../core/contracts/checker.js';
import { AssayError } from '../../core/kernel/errors.js';
import { isFile } from '../../core/reading/files.js';
import { isCertifiable } from '../../results/report/campaign/kind.js';
import { colours } from '../../results/report/terminal-colours.js';
import { CAMPAIGN_FILES } from '../../results/store/campaign-record.js';
import { campaignIn } from '../../results/store/open-campaign.js';
import { ResultsStore, RunFolder } from '../../results/store/results.js';
import { withoutNpxDownload } from '../../results/store/upgrade/values.js';
import { describeTally } from '../../results/verdict/tally.js';
import { loadNamedPlugins } from '../../run/catalogue/named-plugins.js';
import { RUN_DEFAULTS } from '../../run/plan/defaults.js';
import { EXIT } from '../exit-codes.js';
import { publicKeyFlag } from '../flags/key-flags.js';
import { resultsFlag } from '../flags/results-flag.js';
import { choiceFlag } from '../flags/typed-flags.js';
import { CAMPAIGN_KIND, namedCampaign } from '../named-campaign.js';
import { verdictWord } from '../output/print-checks.js';
import { withProgressIfSlow } from '../output/with-progress.js';
import type { Session } from '../session.js';

const DEPTHS: readonly VerifyDepth[] = ['seal', 'files', 'histories', 'replay'];

/** Without a trusted key, a forger may have rewritten the certificate too. So nothing is called unchanged. */
const HEADLINES = {
  verified: {
    whole: 'The certificate and its results are unchanged.',
    seal: 'The certificate is unchanged. The results were not checked.',
    covered: 'The files that the certificate covers are unchanged, but the folder also has other files.',
    unknown: 'No change was found, but not everything could be confirmed.',
  },
  unverified: {
    whole: 'The issuer is not verified. The certificate and its results match each other.',
    seal: 'The issuer is not verified. The certificate matches its own digest. The results were not checked.',
    covered:
      'The issuer is not verified. The certificate matches the files that it covers, but the folder also has other files.',
    unknown: 'The issuer is not verified. No mismatch was found, but not everything could be confirmed.',
  },
} as const;

const CHANGED = 'The certificate does not match, or something was changed after it was written:';

/** How many sentences of one kind the terminal shows at most. */
const MAX_SENTENCES = 12;

interface VerifyFlags {
  readonly publicKey?: KeyObject;
  readonly depth: VerifyDepth;
  readonly plugins?: readonly string[];
  readonly results: string;
}

/** `assay verify <certificate>`: checks a certificate, the stored results, and the verdicts on them. */
export function addVerifyCommand(program: Command, session: Session): void {
  program
    .command('verify <certificate>')
    .addOption(publicKeyFlag())
    .addOption(
      choiceFlag(
        'depth',
        'how much to check. seal: the certificate and its pages alone; files: also the stored results; histories: also their verdicts; replay: also repeat the simulated runs',
        DEPTHS,
      ).default('histories'),
    )
    .option(
      '--plugins <names>',
      'allow these plugins to run when histories are checked again: file names, or all (default: none)',
      (text, earlier: readonly string[] = []) => [...earlier, ...text.split(',').map((name) => name.trim())],
    )
    .addOption(resultsFlag())
    .option('--json', 'print what was changed, and what was checked, as JSON')
    .addHelpText(
      'after',
      `
The certificate is a file certificate.json, or a campaign: its id, its folder, or latest for the newest certification.
Results may come with other people's code, so no plugin runs unless you name it.
The exit code is 0 only if nothing was changed and the certificate's own verdict is valid.

To create a key pair for signing:
  openssl genpkey -algorithm ed25519 -out key.pem && openssl pkey -in key.pem -pubout -out key.pub`,
    )
    .action(async (name: string, { publicKey, depth, plugins = [], results }: VerifyFlags) => {
      const file = certificateFile(name, new ResultsStore(results), session);
      const judges = depth === 'histories' || depth === 'replay';
      if (!judges && plugins.length > 0) session.noteUnused('--plugins', `--depth ${depth} runs no plugin`);
      const catalogue = await loadNamedPlugins(session.folder, judges ? plugins : []);
      const verification = await withProgressIfSlow(session, 'verifying the certificate', (view) =>
        session.interruptible((signal) =>
          verifyCertificate(file, {
            catalogue,
            signal,
            publicKey,
            depth,
            budgetMs: RUN_DEFAULTS.checkBudgetMs,
            onProgress: view.show,
          }),
        ),
      );
      printVerification(verification, depth, session);
      const { intact, certificate } = verification;
      session.printJson({ ...verification, certificate: { ...certificate, runs: certificate.runs.length } });
      session.exitCode = EXIT[worstVerdict([intact, certificate.verdict])];
    });
}

/** Finds the certificate's JSON file. The user may name that file, one of its pages, or its campaign. */
function certificateFile(name: string, store: ResultsStore, session: Session): string {
  if (isFile(name)) {
    return Object.hasOwn(CERTIFICATE_PAGES, basename(name)) ? join(dirname(name), CERTIFICATE_FILES.json) : name;
  }
  const named = namedCampaign(store, name);
  // A campaign with a damaged record may have a certificate too. Skipping it would silently verify an older certificate
  // instead.
  const mayHaveCertificate = ({ path, id }: RunFolder): boolean => {
    if (existsSync(join(path, CERTIFICATE_FILES.json))) return true;
    if (!existsSync(join(path, CAMPAIGN_FILES.json))) return false;
    const record = campaignIn(new ResultsStore(dirname(path)), id);
    return record === undefined || isCertifiable(record);
  };
  const all = name === 'latest' ? store.names().map((id) => new RunFolder(join(store.path, id))) : [];
  const folder = all.findLast(mayHaveCertificate) ?? named?.folder ?? store.open(name, CAMPAIGN_KIND);
  if (named && !mayHaveCertificate(folder)) {
    throw new AssayError(
      'not-found',
      `${folder.id} has no certificate: it is ${named.what}`,
      `${named.where} Only \`assay certify\` issues certificates (or \`assay merge\`, if the certification ran in shards).`,
    );
  }
  if (named && named.folder.path !== folder.path) session.note(`The newest certification is ${folder.id}.`);
  return folder.file(CERTIFICATE_FILES.json);
}

function printVerification(verification: Verification, depth: VerifyDepth, session: Session): void {
  const { intact, certificate, changes, unchecked, uncovered, leftOut, proved } = verification;
  const headlines = HEADLINES[verification.isIssuerVerified ? 'verified' : 'unverified'];
  const extent = depth === 'seal' ? 'seal' : uncovered.length > 0 ? 'covered' : 'whole';
  const headline = intact === 'invalid' ? CHANGED : headlines[intact === 'valid' ? extent : intact];
  session.print(`${colours.bold(verdictWord(intact))}: ${headline}`);
  const list = (sign: string, sentences: readonly string[]): void => {
    for (const sentence of sentences.slice(0, MAX_SENTENCES)) session.print(`  ${sign} ${sentence}`);
    if (sentences.length > MAX_SENTENCES)
      session.print(`    and ${sentences.length - MAX_SENTENCES} more; --json shows all`);
  };
  list(colours.red('✗'), changes);
  list(colours.yellow('?'), unchecked);
  list(colours.yellow('!'), uncovered);
  list(colours.green('✓'), proved);
  list('–', leftOut);
  if (intact === 'invalid') return;
  session.print(`\nIt certifies: ${verdictWord(certificate.verdict)}. ${certificate.statement}`);
  if (certificate.tally) session.print(describeTally(certificate.tally));
  for (const sentence of [certificate.meaning, ...(certificate.caveats ?? []), ...testedScopeLines(certificate)])
    session.print(withoutNpxDownload(sentence));
}
