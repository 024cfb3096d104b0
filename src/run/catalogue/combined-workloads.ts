// What a campaign needs to give a run several workloads. `run/combined/` performs such a run.
export { combineWorkloads, type WorkloadChoice, workloadsOf } from '../../results/store/workload-choice.js';
export { isLasting, lifeOf } from '../combined/lasting.js';
export { sharingWith } from '../combined/sharing.js';
