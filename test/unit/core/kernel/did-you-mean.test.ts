import { describe, expect, it } from 'vitest';
import { didYouMean } from '../../../../src/core/kernel/did-you-mean.js';

describe('didYouMean', () => {
  it('suggests a similar choice, or one that begins with the text', () => {
    expect(didYouMean('partiton', ['kill', 'partition'])).toBe('Did you mean "partition"?');
    expect(didYouMean('part', ['kill', 'partition'])).toBe('Did you mean "partition"?');
    expect(didYouMean('follow', ['follower', 'lease'])).toBe('Did you mean "follower"?');
  });

  it('lists all choices if none is similar and they are few', () => {
    expect(didYouMean('volcano', ['kill', 'pause'])).toBe('Choose from: kill, pause.');
    expect(didYouMean('volcano', [])).toBe('There are none.');
  });

  it('lists the nearest of many choices, first those that contain the text', () => {
    const many = Array.from({ length: 40 }, (_, index) => `mutant-number-${index}`);
    expect(didYouMean('fsync', [...many, 'acknowledge-before-fsync'])).toMatch(
      /^The closest are acknowledge-before-fsync, .*; `assay list --verbose` shows all 41\.$/,
    );
  });
});
