import { describe, expect, it } from 'vitest';
import { endOfLog } from '../../../../src/backends/process/log-end.js';

const endOf = (...texts: string[]) => endOfLog(texts.map((text) => ({ text, timeUs: 0 })));

describe('the end of the log of a node that stopped reading', () => {
  const traceback = ['Traceback (most recent call last):', '  File "node.py", line 9, in <module>', "KeyError: 'from'"];

  it('has the exception of its main thread, also if other threads went on logging', () => {
    expect(endOf('started', ...traceback)).toBe(
      ". Its log ends with “Traceback (most recent call last):” and “KeyError: 'from'”",
    );
    expect(endOf(...traceback, 'tick', 'tick', 'tick')).toBe(
      ". Its last error was “KeyError: 'from'”. Its log ends with “tick”",
    );
  });
});
