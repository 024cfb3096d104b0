import type { BugDescription } from '../bug.js';

/**
 * RATIS-2019: the thread that applies a configuration asserts that the leader has started, and is still in its term. If
 * another thread begins or ends the leadership just then, the server closes.
 */
export default {
  system: 'ratis',
  bad: '3.0.0',
  fixed: '3.3.0',
  firstFixed: '3.1.0',
  source: 'https://github.com/apache/ratis/commit/2b30cb832',
  isShownBy: ({ text }) => /IllegalStateException.*LeaderStateImpl\.checkReady/s.test(text),
} satisfies BugDescription;
