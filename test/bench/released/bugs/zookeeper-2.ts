import type { BugDescription } from '../bug.js';

/** ZOOKEEPER-2332: a server that crashed before it wrote the header of a new log file cannot start. */
export default {
  system: 'zookeeper',
  bad: '3.9.1',
  fixed: '3.9.6',
  firstFixed: '3.9.3',
  source: 'https://github.com/apache/zookeeper/commit/dcff5a184',
  wasKnown: true,
  isShownBy({ text, nodes, lines, faults }) {
    const [last, previous] = lines
      .filter((line) => nodes.includes(line.node) && line.text.includes('Creating new log file'))
      .reverse();
    // A power failure can empty several files that were begun between two syncs. The fix does not cover that.
    const mayBeSeveral =
      last &&
      previous &&
      last.timeUs - previous.timeUs < 10_000 &&
      faults.some(({ fault, timeUs }) => fault.kind === 'power' && timeUs >= last.timeUs);
    return /EOFException.*FileHeader\.deserialize.*goToNextLog/s.test(text) && !mayBeSeveral;
  },
} satisfies BugDescription;
