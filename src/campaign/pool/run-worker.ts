import { parentPort } from 'node:worker_threads';
import { type Catalogue, loadCatalogue, loadPluginFiles } from '../../catalogue/catalogue.js';
import { AssayError } from '../../kernel/errors.js';
import { ResultsStore } from '../../store/results.js';
import { performCampaignRun } from '../campaign-run.js';
import { performExplored } from '../strategies/exact/explored-run.js';
import { performHunted } from '../strategies/random/hunted-run.js';
import type { CampaignJob, FromWorker, Job, ResultOf, ToWorker } from './jobs.js';

const catalogues = new Map<string, Catalogue>();
let running: AbortController | undefined;

parentPort?.on('message', async (message: ToWorker) => {
  if (message.kind === 'abort') running?.abort();
  else send({ kind: 'done', result: await perform(message) });
});

function send(message: FromWorker): void {
  parentPort?.postMessage(message);
}

async function perform(job: Job): Promise<ResultOf[Job['kind']]> {
  running = new AbortController();
  const { signal } = running;
  switch (job.kind) {
    case 'hunted':
      return performHunted(job.options, await catalogueOf(job.folder));
    case 'explored':
      return performExplored(job.options, await catalogueOf(job.folder), signal);
    case 'campaign':
      return ofCampaign(job, signal);
  }
}

async function catalogueOf(folder: string): Promise<Catalogue> {
  const catalogue = catalogues.get(folder) ?? (await loadCatalogue(folder));
  catalogues.set(folder, catalogue);
  return catalogue;
}

async function ofCampaign(
  { plugins, results, ...run }: CampaignJob,
  signal: AbortSignal,
): Promise<ResultOf['campaign']> {
  try {
    const ended = await performCampaignRun(run, {
      catalogue: await loadPluginFiles(plugins),
      store: new ResultsStore(results),
      signal,
      onProgress: (progress) => send({ kind: 'progress', progress }),
    });
    // As in run.json. The result of a plugin's checker may hold what cannot pass between threads, such as a function.
    return JSON.parse(JSON.stringify(ended));
  } catch (error) {
    if (error instanceof AssayError) return undefined;
    throw error;
  }
}
