import type { CheckResult } from '../../../../core/contracts/checker.js';
import type { Requests } from '../../../../core/ports/requests.js';
import type { Role } from './guest-node.js';

export interface GuestRole extends Role {
  readonly requests: Requests;
  /** Whether the first processes of all nodes are ready. Asked until they are. */
  haveStarted(): Promise<boolean>;
  checks?(): CheckResult[];
}
