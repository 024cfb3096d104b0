import type { PatchedMutant } from '../../core/contracts/mutant.js';
import { AUTHENTICATION } from './pbft/authentication.js';
import { CHECKPOINTS } from './pbft/checkpoints.js';
import { NORMAL_CASE } from './pbft/normal-case.js';
import { VIEW_CHANGES } from './pbft/view-changes.js';

export const PBFT_MUTANTS: readonly PatchedMutant[] = [
  ...NORMAL_CASE,
  ...AUTHENTICATION,
  ...VIEW_CHANGES,
  ...CHECKPOINTS,
];
