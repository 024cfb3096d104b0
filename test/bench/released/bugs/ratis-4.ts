import type { BugDescription } from '../bug.js';

/**
 * RATIS-2177: a purge deletes the newest file first. A crash during it leaves a gap in the log, and the server cannot
 * start.
 */
export default {
  system: 'ratis',
  bad: '3.0.0',
  fixed: '3.3.0',
  firstFixed: '3.1.3',
  source: 'https://github.com/apache/ratis/commit/4a9ec4e4f',
  isShownBy({ text, nodes, lines }) {
    const next = /Found a gap between logs.* started at (\d+)/.exec(text)?.[1];
    // An installed snapshot can leave a gap too, which ends right at that snapshot.
    const installed = `install the entire snapshot-${Number(next) - 1}`;
    return next !== undefined && !lines.some((line) => nodes.includes(line.node) && line.text.endsWith(installed));
  },
} satisfies BugDescription;
