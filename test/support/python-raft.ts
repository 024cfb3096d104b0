import { fileURLToPath } from 'node:url';

export const PYTHON_RAFT = fileURLToPath(new URL('../nodes/python/raft.py', import.meta.url));

/** The values of the Python Raft's `--bug`, each with a seed of raft_trial.py in which the bug does harm. */
export const PYTHON_RAFT_BUGS = {
  'stale-vote': 91,
  'duplicate-vote': 22,
  'forgets-vote': 41,
  'longest-log': 3,
  'majority-of-three': 0,
  'stale-append': 0,
  'stale-answer': 0,
  'figure-8': 205,
  'unchecked-commit': 3,
  'local-read': 0,
};
