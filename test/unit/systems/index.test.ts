import * as exported from 'assay/systems';
import { describe, expect, it } from 'vitest';
import { builtInFiles } from '../../../src/run/catalogue/plugin-files.js';

describe('assay/systems', () => {
  it('exports every built-in system but `compose`, whose adapter `assay new system --compose` writes out', () => {
    const systems = Object.values(exported).filter((each) => typeof each === 'object' && 'offers' in each);
    expect([...new Set(systems.map(({ name }) => name)), 'compose'].sort()).toEqual(
      [...builtInFiles('systems').keys()].sort(),
    );
  });
});
