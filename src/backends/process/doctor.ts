import { AssayError, messageOf } from '../../core/kernel/errors.js';
import type { RequirementStatus } from '../requirement.js';
import { processBackend } from './backend.js';
import { clockLibraryFor } from './faults/clock-library.js';
import { processTable } from './tree/process-table.js';
import { ClusterTempFolder } from './workspace.js';

/**
 * Checks the requirements of the `process` backend: those of every run, and optional ones that only some faults need.
 */
export async function examineProcesses(): Promise<{ needed: RequirementStatus[]; optional: RequirementStatus[] }> {
  const library = await clockLibraryFor(undefined);
  const name = 'clock jumps of child processes';
  const clock =
    'path' in library
      ? { name, ok: true, detail: library.path }
      : { name, ok: false, detail: library.reason, wayOut: 'Runs skip this fault and list it as skipped.' };
  return { needed: [await examineStart()], optional: [clock] };
}

async function examineStart(): Promise<RequirementStatus> {
  const name = 'child processes';
  const unavailable = await processBackend.unavailable();
  if (unavailable) return { name, ok: false, detail: unavailable.reason, wayOut: unavailable.wayOut };
  try {
    await (await ClusterTempFolder.create(['n1'])).remove();
    if (!processTable().some(({ pid }) => pid === process.pid))
      throw new Error('the process list does not include this process');
    return { name, ok: true, detail: 'temporary folders, named pipes and the list of processes work' };
  } catch (error) {
    const wayOut = (error instanceof AssayError && error.wayOut) || 'Mount /proc on Linux; install `ps` elsewhere.';
    return { name, ok: false, detail: messageOf(error), wayOut };
  }
}
