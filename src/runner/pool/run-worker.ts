import { parentPort, workerData } from 'node:worker_threads';
import { performHunted } from '../hunt/hunted-run.js';
import { loadCatalogue } from '../plugins/catalogue.js';
import type { RunRequest, RunWorkerSettings } from './run-pool.js';

const { folder } = workerData as RunWorkerSettings;
// Not awaited here, because a message that arrives before there is a listener would be lost.
const loading = loadCatalogue(folder);

parentPort?.on('message', async ({ options }: RunRequest) => {
  parentPort?.postMessage(await performHunted(options, await loading));
});
