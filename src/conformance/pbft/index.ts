export { pbftSafety } from './safety/pbft-safety.js';
export { pbftSteps } from './steps/pbft-steps.js';
