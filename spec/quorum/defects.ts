/** Bugs that can be switched on in the model: one for each rule, in the order of the rules. */
export const DEFECTS = {
  'forgets-promise': 'a node does not store its promise (against PromiseKept)',
  'reports-nothing': 'a promise leaves out what its sender has accepted (against PromiseComplete)',
  'counts-old-promises': 'a candidate counts the promises for its earlier epochs (against ElectionQuorum)',
  'promises-twice': 'a node promises one epoch to several candidates (against OneLeader)',
  'resumes-epoch': 'a leader goes on after a restart, without knowing what it has proposed (against OneValue)',
  'commits-alone': 'a leader commits what it has accepted itself (against CommitQuorum)',
  'proposes-own-value': 'a leader ignores the values that the promises report (against ChosenKept)',
  'learns-own-value': 'a node that is told of a commit takes the value that it has accepted (against Agreement)',
} as const;

export type Defect = keyof typeof DEFECTS;
