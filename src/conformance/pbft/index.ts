export { pbftStepsChecker } from './pbft-steps.js';
export { pbftSafety } from './safety/pbft-safety.js';
