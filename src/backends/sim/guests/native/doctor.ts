import { AssayError } from '../../../../core/kernel/errors.js';
import type { Requirement } from '../../../requirement.js';
import { workingSupervisor } from './supervisor.js';

/** Builds the supervisor, and tries it. */
export async function examineSupervisor(): Promise<Requirement> {
  const name = 'Linux programs in the simulator';
  try {
    await workingSupervisor();
    return { name, ok: true, detail: 'the supervisor is built; namespaces, ptrace and seccomp work' };
  } catch (error) {
    if (!(error instanceof AssayError)) throw error;
    return { name, ok: false, detail: error.message, ...(error.wayOut !== undefined && { wayOut: error.wayOut }) };
  }
}
