import type { BugDescription } from '../bug.js';

/**
 * RATIS-2001: a follower finds transactions by their index alone. So it applies a truncated entry in place of the
 * committed one, and then stops because the term went back.
 */
export default {
  system: 'ratis',
  bad: '3.0.0',
  fixed: '3.3.0',
  firstFixed: '3.1.0',
  source: 'https://github.com/apache/ratis/commit/1ec1bd98c',
  isShownBy: ({ text }) =>
    [...text.matchAll(/newTI = \(t:(\d+), i:(\d+)\) < oldTI = \(t:(\d+), i:(\d+)\)/g)].some(
      ([, term, index, lastTerm, lastIndex]) => Number(term) < Number(lastTerm) && Number(index) > Number(lastIndex),
    ),
} satisfies BugDescription;
