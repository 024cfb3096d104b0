import type { BugDescription } from '../bug.js';
import { isStall, wasStillLogged } from './symptoms.js';

/** A follower restarts in the middle of a snapshot. The leader repeats the refused chunk, and never starts over. */
export default {
  system: 'openraft',
  bad: '0.9.7',
  fixed: '0.9.26',
  firstFixed: '0.9.8',
  source: 'https://github.com/databendlabs/openraft/commit/fd5c657f',
  wasKnown: true,
  trigger: { line: /segment id mismatch/ },
  isShownBy: (violation) => isStall(violation) && wasStillLogged(violation, /snapshot segment id mismatch/),
} satisfies BugDescription;
