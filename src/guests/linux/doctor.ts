import { NeedsContainerError } from '../../backends/needs-container.js';
import type { RequirementStatus } from '../../backends/requirement.js';
import { AssayError } from '../../core/kernel/errors.js';
import { realTimeCounterCaveat } from './host.js';
import { workingSupervisor } from './supervisor.js';

/**
 * Builds the supervisor, and tests it.
 *
 * @param inContainer called if a container may help; tests the supervisor in one and describes the result
 */
export async function examineSupervisor(
  inContainer?: (lack: NeedsContainerError) => Promise<string>,
): Promise<RequirementStatus> {
  const name = 'Linux programs in the simulator';
  try {
    const detail = await workingSupervisor().then(describeWorking, (error) =>
      inContainer && error instanceof NeedsContainerError ? inContainer(error) : Promise.reject(error),
    );
    return { name, ok: true, detail };
  } catch (error) {
    if (!(error instanceof AssayError)) throw error;
    return { name, ok: false, detail: error.message, ...(error.wayOut !== undefined && { wayOut: error.wayOut }) };
  }
}

function describeWorking(): string {
  const limit = realTimeCounterCaveat();
  return `the supervisor is built; namespaces, ptrace and seccomp work${limit === undefined ? '' : `, but ${limit}`}`;
}
