import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import fc from 'fast-check';
import { expect, it, onTestFinished } from 'vitest';
import type { StoredCampaign } from '../../../../src/campaign/runs/environment.js';
import { exitCodeOfCampaign } from '../../../../src/cli/exit-codes.js';
import { propertiesOfCampaign } from '../../../../src/results/properties/table.js';
import { pathOfBug } from '../../../../src/results/store/bug-folder.js';
import { type Bug, symptomsOf } from '../../../../src/results/store/bugs.js';
import type { CampaignRecord } from '../../../../src/results/store/campaign-record.js';
import { MEMORY_FILE, readMemory } from '../../../../src/results/store/hunt-memory.js';
import { ResultsStore } from '../../../../src/results/store/results.js';
import { type FailureId, sameFailure } from '../../../../src/results/verdict/failure.js';
import { sized } from '../../../support/nightly.js';
import { smallEnvironment } from '../../../support/small-campaign.js';
import { FLAWS, MadeUpProject, type Trouble } from './made-up-project.js';

/** What the user knows. */
interface Model {
  /** By the bug's name: the flaws that it had shown when the user wrote its reason. */
  readonly accepted: Map<string, number[]>;
  /** The bugs that were lost since the last night. */
  readonly lost: Set<string>;
  /** Whether a night has replayed the bugs on the present program. */
  isTested: boolean;
  notes: number;
  /** The nights that the memory has, and whether it was damaged or lost since the last of them. */
  remembered: number;
  isMemoryHarmed: boolean;
}

/** The states and exit codes that the nights had. */
const reached = new Set<string>();

const flawOf = (failure: FailureId): number => FLAWS.findIndex((each) => sameFailure(each, failure));

function step(
  name: string,
  run: (model: Model, project: MadeUpProject) => Promise<unknown>,
  check: (model: Readonly<Model>) => boolean = () => true,
): fc.AsyncCommand<Model, MadeUpProject> {
  return { check, run: async (model, project) => void (await run(model, project)), toString: () => name };
}

/** A step that the user takes with one of the stored bugs. */
function withBug(name: string, act: (folder: string, bug: Bug, model: Model) => void) {
  return fc.nat(3).map((index) =>
    step(`${name} bug ${index}`, async (model, project) => {
      const bugs = await project.bugs();
      const bug = bugs[index % bugs.length];
      if (bug) act(pathOfBug(project.path, bug), bug, model);
    }),
  );
}

function memoryTextOf({ path }: MadeUpProject): string | undefined {
  const file = join(path, MEMORY_FILE);
  return existsSync(file) ? readFileSync(file, 'utf8') : undefined;
}

/** A night counts once, however it was resumed or sharded. A pull request and a broken build leave the memory alone. */
function checkMemory(model: Model, project: MadeUpProject, record: CampaignRecord, before: string | undefined): void {
  if (record.search) expect(record.hunt?.night?.warning !== undefined).toBe(model.isMemoryHarmed);
  if (record.search && model.isMemoryHarmed) reached.add('fresh start');
  if (!record.search || project.trouble === 'broken build') {
    expect(memoryTextOf(project)).toBe(before);
    return;
  }
  model.isMemoryHarmed = false;
  expect(readMemory(project.path).memory?.nights).toBe(++model.remembered);
}

/** @param change gives undefined to delete the file */
function harmMemory(name: string, change: (text: string) => string | undefined) {
  const harm = async (model: Model, project: MadeUpProject) => {
    const [file, text] = [join(project.path, MEMORY_FILE), change(memoryTextOf(project) ?? '')];
    if (text === undefined) rmSync(file);
    else writeFileSync(file, text);
    Object.assign(model, { remembered: 0, isMemoryHarmed: true });
  };
  return step(name, harm, ({ remembered }) => remembered > 0);
}

/** Checks what must hold after any command, and returns its exit code. */
async function checked(model: Model, project: MadeUpProject, perform: () => Promise<StoredCampaign>): Promise<number> {
  const before = await project.bugs();
  const memory = memoryTextOf(project);
  project.shown.clear();
  const { record, error } = await perform();
  checkMemory(model, project, record, memory);
  const exitCode = exitCodeOfCampaign(record, error);
  const accepted = [...model.accepted.values()].flat();
  if (exitCode === 0) expect([...project.shown].filter((flaw) => !accepted.includes(flaw))).toEqual([]);
  // An accepted bug that only its replay shows must turn a row red too.
  if (record.bugs?.replays.some(({ conclusion }) => conclusion === 'occurs'))
    expect(propertiesOfCampaign(record).map(({ status }) => status)).toContain('broken');
  if (project.trouble === 'broken build' && (record.search || before.length > 0)) expect(exitCode).not.toBe(0);
  for (const { name, state, schedules } of record.bugs?.news ?? []) {
    reached.add(`${state} ${exitCode}`);
    const isThere = schedules.some(({ shows }) => project.flaws.includes(flawOf(shows)));
    const wasFixed = before.some((bug) => bug.name === name && bug.fixed);
    if (isThere && (!wasFixed || (project.trouble === 'none' && record.finished))) expect(state).not.toBe('fixed');
    if (isThere && !wasFixed && !model.accepted.has(name)) expect(exitCode).not.toBe(0);
    if (state === 'fixed' && record.search) model.accepted.delete(name);
  }
  expect((record.bugs?.missing ?? []).toSorted()).toEqual([...model.lost].sort());
  if (record.search) model.lost.clear();
  return exitCode;
}

const someFlaws = fc.subarray(FLAWS.map((_, index) => index));
const ways = fc.constantFrom('whole', 'resumed', 'sharded', 'shard lost');

const night = fc.tuple(ways, someFlaws).map(([how, finds]) =>
  step(`a night (${how}) that looks for [${finds}]`, async (model, project) => {
    const exitCode = await checked(model, project, () => project.night(how, finds));
    if (how === 'shard lost') expect(exitCode).not.toBe(0);
    model.isTested ||= project.trouble === 'none';
  }),
);

const STEPS = [
  night,
  night,
  night,
  fc.constant(step('a pull request', (model, project) => checked(model, project, () => project.pullRequest()))),
  someFlaws.map((flaws) =>
    step(`commit [${flaws}]`, async (model, project) => {
      Object.assign(project, { flaws, trouble: project.trouble === 'lost option' ? 'lost option' : 'none' });
      model.isTested = false;
    }),
  ),
  // If the program changes together with Assay, nobody can tell which of them ended a failure.
  fc.constantFrom<Trouble>('none', 'broken build', 'lost option', 'no checks', 'other Assay').map((trouble) =>
    step(
      trouble,
      async (_, project) => Object.assign(project, { trouble }),
      ({ isTested }) => isTested || trouble === 'lost option',
    ),
  ),
  fc.oneof(
    fc.constant(harmMemory('lose the memory', () => undefined)),
    fc.nat(100).map((length) => harmMemory(`cut the memory at ${length}`, (text) => text.slice(0, length))),
    fc.constant(harmMemory('garble the memory', (text) => text.replace(/"nights": \d+/, '"nights": -1'))),
  ),
  withBug('accept', (folder, bug, model) => {
    writeFileSync(join(folder, 'reason.txt'), `Reason ${++model.notes}`);
    if (!bug.fixed) model.accepted.set(bug.name, symptomsOf(bug).map(flawOf));
  }),
  fc.oneof(
    withBug('move', (folder, { name, group }) => {
      if (group) return;
      mkdirSync(join(folder, '../disk'), { recursive: true });
      renameSync(folder, join(folder, '../disk', name));
    }),
    withBug('lose', (folder, { name }, { accepted, lost }) => {
      rmSync(folder, { recursive: true });
      accepted.delete(name);
      lost.add(name);
    }),
    fc.constant(
      step('lose all bugs', async (model, { path }) => {
        rmSync(path, { recursive: true, force: true });
        for (const names of [model.accepted, model.lost]) names.clear();
        Object.assign(model, { remembered: 0, isMemoryHarmed: false });
      }),
    ),
  ),
];

it('over any nights, also with a damaged memory, no unaccepted violation exits with 0, no bug that is there is fixed, and a fix ends green', async () => {
  // Each campaign would ask git. `mutants:verdict` runs this file without vitest, where `vi.stubEnv` throws.
  process.env.ASSAY_COMMIT = 'abcdef0';
  onTestFinished(() => void delete process.env.ASSAY_COMMIT);
  const environment = await smallEnvironment();
  let projects = 0;
  const property = fc.asyncProperty(
    someFlaws,
    fc.commands(STEPS, { maxCommands: 16, size: 'max' }),
    async (flaws, steps) => {
      const project = new MadeUpProject({
        ...environment,
        store: new ResultsStore(join(environment.store.path, `${++projects}`)),
      });
      const model: Model = {
        accepted: new Map(),
        lost: new Set(),
        isTested: true,
        notes: 0,
        remembered: 0,
        isMemoryHarmed: false,
      };
      project.flaws = flaws;
      await checked(model, project, () => project.night('whole', flaws.slice(0, 2)));
      await fc.asyncModelRun(() => ({ model, real: project }), steps);

      Object.assign(project, { flaws: [], trouble: 'none' });
      expect(await checked(model, project, () => project.pullRequest())).toBe(0);
      expect(await checked(model, project, () => project.night('whole', []))).toBe(0);
      expect((await project.bugs()).filter(({ state }) => state !== 'fixed')).toEqual([]);

      project.flaws = flaws;
      await checked(model, project, () => project.night('whole', []));
    },
  );
  await fc.assert(property, { numRuns: sized(20, 600) });
  expect([...reached]).toEqual(
    expect.arrayContaining(['new 1', 'open 0', 'open 1', 'undecided 2', 'fixed 0', 'returned 1', 'fresh start']),
  );
});
