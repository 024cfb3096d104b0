import { basename } from 'node:path';
import { formatDuration } from '../../../../core/kernel/units.js';
import type { SourceFunction } from '../../places/body.js';
import { type CodeOrigin, isConsensusName, originOfSource } from '../../places/own-code.js';
import { roleOf } from '../../places/own-files.js';
import { signalName } from '../../process.js';
import type { Thread } from '../inspector.js';
import { type LiveProcess, mappingAt } from '../programs.js';

/** A function, with the line at which it stands. Without a line, `file` may name the binary. */
export interface Frame extends SourceFunction {
  readonly owner: 'program' | 'library' | 'runtime';
}

export interface ThreadActivity {
  /** Continues "it …": "waits in futex". */
  readonly does: string;
  /** How long it waits at most. */
  readonly limit?: string | undefined;
  /** `current`: the moment is about it. `idle`: it waits, but not for the disk or a fault. */
  readonly urgency: 'current' | 'busy' | 'idle';
}

export interface Stack extends ThreadActivity {
  readonly kind: 'thread' | 'goroutine' | 'task';
  readonly id: number | undefined;
  readonly name?: string | undefined;
  /** The innermost first. */
  readonly frames: readonly Frame[];
}

/** What was found in a process. A note is a sentence about what is missing, and how to get it. */
export interface ProcessStacks {
  readonly stacks: readonly Stack[];
  readonly notes: readonly string[];
}

/** Of an endless recursion, only so many frames are read. */
export const MAX_FRAMES = 200;

export const RUNTIME_FUNCTION =
  /^<?(_|(std|core|alloc|tokio|mio)::|rust_|(start_thread|clone3?)$|signal handler called)/;

export function activityOf({ inspector }: LiveProcess, { state, call, descriptor, leftUs }: Thread): ThreadActivity {
  const inCall = call === undefined ? '' : ` in ${call}`;
  switch (state) {
    case 'runs': {
      const { report } = inspector.native;
      if (report?.kind !== 'dies') return { does: `runs${inCall}`, urgency: 'current' };
      const does = report.signal ? `is killed by ${signalName(report.signal)}` : `exits with ${report.code}`;
      return { does, urgency: 'current' };
    }
    case 'runnable':
      return { does: `is ready to run${inCall}`, urgency: 'busy' };
    case 'held':
      return { does: 'is paused by a fault', urgency: 'busy' };
    case 'syncs':
      return { does: `waits for the disk${inCall}`, urgency: 'busy' };
    case 'waits':
    case 'ended': {
      const does = `waits${inCall}${descriptor === undefined ? '' : ` on descriptor ${descriptor}`}`;
      return { does, limit: leftUs === undefined ? undefined : formatDuration(leftUs), urgency: 'idle' };
    }
  }
}

export function stackOfThread(program: LiveProcess, thread: Thread, frames: readonly Frame[]): Stack {
  return { kind: 'thread', id: thread.id, name: thread.name, ...activityOf(program, thread), frames };
}

/** As for coverage, a library for consensus counts as the program's own. */
export function codeOwnerOf(origin: CodeOrigin): Frame['owner'] {
  if (origin === 'standard') return 'runtime';
  if (typeof origin === 'string') return 'program';
  if (origin.library === 'tokio' || origin.library === 'mio') return 'runtime';
  return isConsensusName(origin.part) ? 'program' : 'library';
}

/** A frame of C, C++ or Rust, with what is known of it. */
export function nativeFrame(
  program: LiveProcess,
  address: number,
  { name, file, line }: Partial<SourceFunction>,
): Frame {
  const mapping = mappingAt(program, address);
  const path = mapping?.path.startsWith('/') ? mapping.path : undefined;
  const place = mapping && path ? address - mapping.from + mapping.offset : address;
  const frame = { name: name ?? `0x${place.toString(16)}`, file: file ?? (path && basename(path)), line };
  const role = path === undefined ? 'own' : roleOf(path, Number.POSITIVE_INFINITY, true);
  // glibc's own names for its functions are such as `__GI___assert_fail`.
  if (role === undefined) return { ...frame, name: frame.name.replace(/^__(GI_)?_*(libc_)?/, ''), owner: 'runtime' };
  if (RUNTIME_FUNCTION.test(frame.name)) return { ...frame, owner: 'runtime' };
  if (role === 'library') return { ...frame, owner: codeOwnerOf({ library: '', part: basename(path ?? '') }) };
  return { ...frame, owner: file === undefined ? 'program' : codeOwnerOf(originOfSource(file)) };
}
