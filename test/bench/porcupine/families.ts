import { keyValues, registers } from '../../support/history-families/cells.js';
import { generate } from '../../support/history-families/generate.js';
import { queues } from '../../support/history-families/queues.js';
import { nameOf, type Shape } from '../../support/history-families/shape.js';
import type { Subject } from '../../support/history-families/subject.js';
import type { ModelName } from './measure.js';

function family<Input, Output>(model: ModelName, subject: Subject<Input, Output>, shape: Shape) {
  return {
    name: nameOf(subject, shape),
    model,
    expected: shape.fault ? 'illegal' : 'legal',
    json: (seed: number) => JSON.stringify(generate(subject, shape, seed)),
  };
}

const STORE: Shape = { operations: 100_000, clients: 20, overlap: 'heavy', values: 'unique' };
const REGISTER: Shape = { operations: 10_000, clients: 5, overlap: 'heavy', values: 'few' };

/** The families of histories to compare on. Most of them suit Porcupine: few operations on a key overlap. */
export const FAMILIES = [
  ...[10, 100, 1000].map((keys) => family('keyValue', keyValues, { ...STORE, keys })),
  family('keyValue', keyValues, { ...STORE, keys: 100, fault: 'dead' }),
  family('keyValue', keyValues, { ...STORE, keys: 1000, crashed: 1000 }),
  family('register', registers, REGISTER),
  family('register', registers, { ...REGISTER, overlap: 'light' }),
  family('register', registers, { ...REGISTER, overlap: 'light', clients: 20 }),
  family('register', registers, { ...REGISTER, clients: 10 }),
  family('register', registers, { ...REGISTER, fault: 'dead' }),
  family('register', registers, { ...REGISTER, crashed: 10 }),
  family('register', registers, { ...REGISTER, values: 'unique', clients: 10 }),
  family('register', registers, { ...REGISTER, operations: 1000 }),
  family('queue', queues, { operations: 1000, clients: 5, overlap: 'heavy' }),
];
