import { invariant } from '../../core/kernel/errors.js';
import { Course } from '../../run/record/course.js';
import { tryOf } from '../changed/one-try.js';
import type { RunRequest } from '../run-request.js';
import type { Observer } from './observer.js';

/** Tells whether a try showed its failure, or else whether it reached the decisive moment. */
export function courseObserver({ tries: failure }: RunRequest): Observer {
  invariant(failure, () => 'a request that observes the course names no failure');
  const course = new Course();
  const { onEvent, onDiskLoss } = course;
  return { onEvent, onDiskLoss, conclude: (record) => ({ tried: tryOf(record, course, failure) }) };
}
