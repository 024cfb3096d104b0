import { parentPort } from 'node:worker_threads';
import { AssayError } from '../../kernel/errors.js';
import { ResultsStore } from '../../store/results.js';
import { performCampaignRun } from '../certification/campaign-run.js';
import { performHunted } from '../hunt/hunted-run.js';
import { type Catalogue, loadCatalogue, loadPluginFiles } from '../plugins/catalogue.js';
import type { CampaignJob, FromWorker, HuntedJob, ResultOf, ToWorker } from './jobs.js';

const catalogues = new Map<string, Catalogue>();
let running: AbortController | undefined;

parentPort?.on('message', async (message: ToWorker) => {
  if (message.kind === 'abort') running?.abort();
  else send({ kind: 'done', result: await (message.kind === 'hunted' ? hunted(message) : ofCampaign(message)) });
});

function send(message: FromWorker): void {
  parentPort?.postMessage(message);
}

async function hunted({ options, folder }: HuntedJob): Promise<ResultOf['hunted']> {
  const catalogue = catalogues.get(folder) ?? (await loadCatalogue(folder));
  catalogues.set(folder, catalogue);
  return performHunted(options, catalogue);
}

async function ofCampaign({ plugins, results, ...run }: CampaignJob): Promise<ResultOf['campaign']> {
  running = new AbortController();
  const { signal } = running;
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
