// `assay/linearizability-checker`: the checkers that need neither Node nor the rest of Assay.
export * from './index.js';
export type { WeakerModelResult } from './weaker-models/result.js';
export { describeWeakerModels, weakerModels } from './weaker-models/weaker-models.js';
