import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { openSeal } from '../../../../src/campaign/certificate/seal.js';
import { readEvents } from '../../../../src/results/store/event-reader.js';
import { FORMATS } from '../../../../src/results/store/formats.js';
import { readCampaign } from '../../../../src/results/store/open-campaign.js';
import { readRun } from '../../../../src/results/store/results.js';
import { readScheduleFile, scheduleText } from '../../../../src/results/store/schedule-file.js';
import { temporaryFolder } from '../../../support/program.js';
import { readAsFormat1, sampleHunt } from '../report/sample-campaign.js';
import { check, runWith } from '../verdict/sample-runs.js';

function stored(name: string, ...lines: object[]): string {
  const file = join(temporaryFolder(), name);
  writeFileSync(file, lines.map((line) => `${JSON.stringify(line)}\n`).join(''));
  return file;
}

const RUN = runWith([check('a')]);
const runOfFormat1 = (fields: object) => readRun(join(stored('run.json', { ...RUN, format: 1, ...fields }), '..'));

it.each([
  ['run', 'run.json', (file: string) => readRun(join(file, '..'))],
  ['campaign', 'campaign.json', readCampaign],
  ['schedule', 'schedule.json', readScheduleFile],
  ['certificate', 'certificate.json', (file: string) => openSeal(file, Buffer.from('{"format": 99}'))],
] as const)('a %s of a newer format is refused, with the way out', async (kind, name, read) => {
  const file = stored(name, { format: 99 });
  await expect(async () => read(file)).rejects.toMatchObject({
    message: `${file} is from a newer version of Assay: it has the format 99, and this version reads up to ${FORMATS[kind]}`,
    wayOut: 'Upgrade Assay.',
  });
});

describe('format 1', () => {
  it('of a run had to strike the leader if it is unknown for having missed it', () => {
    const demandOf = (summary: string) =>
      runOfFormat1({ checks: [check('evidence', { verdict: 'unknown', summary })] }).mustStrikeLeader;
    expect(demandOf('Too little evidence: no leader change was seen, because no fault struck the leader.')).toBe(true);
    expect(demandOf('Too little evidence: 3 operations succeeded.')).toBeUndefined();
  });

  it("gets commands that download nothing, but keeps the user's options", () => {
    const options = { ...RUN.options, systemOptions: { command: 'npx assay node' } };
    expect(runOfFormat1({ replay: 'npx assay run raft', options })).toMatchObject({
      format: FORMATS.run,
      replay: 'npx --no assay run raft',
      options,
    });
    const { failures } = readAsFormat1(sampleHunt({ ...RUN, replay: 'npx assay run raft' }));
    expect(failures?.[0]?.smallest?.replay).toBe('npx --no assay run raft');
  });

  it('keeps the former place of an anomaly', () => {
    const anomalies = [{ kind: 'panic', title: '', story: [], operations: [], place: 'new', formerPlace: 'old' }];
    const { checks } = runOfFormat1({ checks: [{ ...check('crashes'), anomalies }] });
    expect(checks[0]?.anomalies[0]?.formerPlaces).toEqual(['old']);
  });

  it('keeps the switches of a run that may be played again off', async () => {
    const options = { ...RUN.options, thrifty: true };
    const { nemeses: _, ...schedule } = { ...options, format: 1, schedule: { faults: [] } };
    const scheduled = await readScheduleFile(stored('schedule.json', schedule));
    const inHunt = readAsFormat1(sampleHunt({ ...RUN, options })).failures?.[0]?.smallest?.options;
    for (const each of [runOfFormat1({ options }).options, inHunt, scheduled])
      expect(each).toMatchObject({ pinsHost: false, sparesRequests: false });
    expect(JSON.parse(scheduleText(scheduled)).format).toBe(FORMATS.schedule);
  });

  it("of a history gets today's events and words", async () => {
    const probe = { confirmed: false, detail: 'no add (the harness gave up after 1.00 s)' };
    const file = stored(
      'history.ndjson',
      { kind: 'fault', timeUs: 1, id: 1, nemesis: 'n', phase: 'heal', fault: { kind: 'kill', nodes: ['n1'] }, probe },
      { kind: 'note', timeUs: 2, text: 'n2 has not gave a vote to n3' },
      { kind: 'note', timeUs: 3, text: 'n1 stopped on a bad disk: EIO', excuse: 'bad-disk' },
      { kind: 'crash', timeUs: 4, node: 'n1', cause: 'exit', log: ['last'], sampledStack: ['at spin'] },
    );
    const events = [];
    for await (const event of readEvents(file)) events.push(event);
    expect(events).toMatchObject([
      { probe: { detail: 'no add (Assay gave up after 1.00 s)' } },
      { text: 'n2 has not promoted n3' },
      { crash: { node: 'n1', cause: 'exit', reason: 'EIO' } },
      { log: ['last', 'at spin'] },
    ]);
  });
});
