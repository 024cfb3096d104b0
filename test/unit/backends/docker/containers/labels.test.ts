import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { describe, expect, it, vi } from 'vitest';
import {
  isOwnerDead,
  LABEL_KEYS,
  labelsOf,
  ownerOf,
  thisProcessAsOwner,
} from '../../../../../src/backends/docker/containers/labels.js';

/** Overrides `process.platform` for the rest of the test. */ import { pretendPlatform } from '../../../../support/platform.js';

async function endedPid(): Promise<number> {
  const child = spawn(process.execPath, ['-e', '']);
  await once(child, 'exit');
  return child.pid ?? 0;
}

describe('the owner of a container', () => {
  it('is read from the labels that were made for it', () => {
    const owner = thisProcessAsOwner();
    expect(ownerOf(labelsOf('assay-1', owner, new Date(0)))).toEqual(owner);
  });

  it('is undefined if a label is missing', () => {
    const { [LABEL_KEYS.pidStart]: _, ...rest } = labelsOf('assay-1', thisProcessAsOwner(), new Date(0));
    expect(ownerOf(rest)).toBeUndefined();
    expect(ownerOf({ 'com.example': 'theirs' })).toBeUndefined();
  });

  it('is alive while its process runs', () => {
    expect(isOwnerDead(thisProcessAsOwner())).toBe(false);
  });

  it('is dead if its process has ended', async () => {
    expect(isOwnerDead({ ...thisProcessAsOwner(), pid: await endedPid() })).toBe(true);
  });

  it('is alive while its process runs and dead afterwards on a system without ps, such as Windows', async () => {
    const [pid, withStart] = [await endedPid(), thisProcessAsOwner()];
    pretendPlatform('win32');
    vi.stubEnv('PATH', '/nowhere');
    expect(thisProcessAsOwner().pidStart).toBe('unknown');
    expect(isOwnerDead(thisProcessAsOwner())).toBe(false);
    expect(isOwnerDead(withStart)).toBe(false);
    expect(isOwnerDead({ ...thisProcessAsOwner(), pid })).toBe(true);
  });

  it('is alive if its process runs and could not tell its start time', () => {
    expect(isOwnerDead({ ...thisProcessAsOwner(), pidStart: 'unknown' })).toBe(false);
  });

  it('is alive for a terminal in another time zone, where ps tells the start time', () => {
    pretendPlatform('darwin');
    vi.stubEnv('TZ', 'EST5');
    const owner = thisProcessAsOwner();
    vi.stubEnv('TZ', 'JST-9');
    expect(isOwnerDead(owner)).toBe(false);
  });

  it('is dead if another process has its process id', () => {
    expect(isOwnerDead({ ...thisProcessAsOwner(), pidStart: 'another boot/1' })).toBe(true);
  });

  it('counts as alive on another machine, even one with the same name, because it cannot be checked from here', () => {
    const gone = { ...thisProcessAsOwner(), pidStart: 'another boot/1' };
    expect(isOwnerDead({ ...gone, host: 'elsewhere' })).toBe(false);
    expect(isOwnerDead({ ...gone, machine: 'another of this name' })).toBe(false);
  });
});
