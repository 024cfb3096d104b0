import { realpathSync } from 'node:fs';
import { basename, join } from 'node:path';
import { sized } from '../support/nightly.js';
import { sharedAssay } from '../support/quick-assay.js';

export const SHORT = ['--nodes', '3', '--time-limit', '10s', '--seed', '1', ...sized(['--rate', '40'], [])];
/** About 24 runs of a minute each. */
export const CERTIFY = ['certify', 'raft', '--backend', 'sim', '--seed', '7', '--jobs', '2', '--varied-runs', '4'];
export const staleRun = sharedAssay(['run', 'raft', ...SHORT, '--reads', 'follower']);
export const latestId = (folder: string) => basename(realpathSync(join(folder, 'results/latest')));
