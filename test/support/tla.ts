import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, delimiter, dirname, join } from 'node:path';
import { execa } from 'execa';
import { examineTlc } from '../../src/conformance/tla/doctor.js';
import { findTlc } from '../../src/conformance/tla/find-tlc.js';
import { parseState } from '../../src/conformance/tla/printed-state.js';
import { lack } from './requirements.js';

/** Whether this machine cannot run TLC. Prints the reason. */
export async function lacksTlc(): Promise<boolean> {
  const { ok, detail, wayOut } = await examineTlc();
  return lack('tlc', ok ? undefined : `${detail}. ${wayOut}`);
}

/** Whether this machine's TLC cannot read JSON. Prints the reason. */
export function lacksTraceModules(): boolean {
  const hasJson = readFileSync(findTlc().jars[0] as string).includes('StandardModules/Json.tla');
  return lack('tlc-1.8', hasJson ? undefined : 'trace modules need TLC 1.8.0');
}

export interface SimulatedEvent {
  readonly action: string;
  readonly state: Record<string, unknown>;
}

/** One behaviour from TLC's simulation, as events in plain JSON. TLC writes only into `folder`. */
export async function simulate(spec: string, folder: string, depth: number): Promise<SimulatedEvent[]> {
  const { java, jars, libraries } = findTlc();
  mkdirSync(join(folder, '.tlaplus'), { recursive: true });
  writeFileSync(join(folder, '.tlaplus/esc.txt'), 'NO_STATISTICS\n');
  const properties = [
    `-Duser.home=${folder}`,
    `-Djava.io.tmpdir=${folder}`,
    `-DTLA-Library=${libraries.join(delimiter)}`,
  ];
  const tlc = ['tlc2.TLC', '-deadlock', '-seed', '1', '-depth', `${depth}`, '-metadir', join(folder, 'states')];
  const how = ['-simulate', `file=${join(folder, 'behaviour')},num=1`, basename(spec)];
  const options = { cwd: dirname(spec), timeout: 20_000 };
  await execa(java, [...properties, '-cp', jars.join(delimiter), ...tlc, ...how], options);
  const file = readdirSync(folder).find((name) => name.startsWith('behaviour')) as string;
  const states = readFileSync(join(folder, file), 'utf8').matchAll(
    /(?:\\\* <([\w!]+).*\n)?STATE_\d+ ==([\s\S]*?)\n\n/g,
  );
  return [...states].map(([, action = 'Next', text = ''], index) => ({
    action: index === 0 ? 'Init' : action.replace(/^(Unnamed)?Action$/, 'Next'),
    state: plain(parseState(text)) as Record<string, unknown>,
  }));
}

/** Writes sets as arrays, and functions as objects or arrays of pairs, as a user would. */
function plain(json: unknown): unknown {
  if (Array.isArray(json)) return json.map(plain);
  if (typeof json !== 'object' || json === null) return json;
  if ('#set' in json) return plain(json['#set']);
  const pairs = plain('#map' in json ? json['#map'] : Object.entries(json)) as [unknown, unknown][];
  return pairs.every(([key]) => typeof key !== 'object') ? Object.fromEntries(pairs as [string, unknown][]) : pairs;
}

/** A copy with one number, string or boolean replaced by one that no specification has. Undefined if there is none. */
export function withOneValueChanged(json: unknown): unknown {
  if (typeof json !== 'object' || json === null) return typeof json === 'number' ? json + 7777 : 'changed';
  for (const [key, part] of Object.entries(json)) {
    const changed = withOneValueChanged(part);
    if (changed !== undefined) return Object.assign(Array.isArray(json) ? [...json] : { ...json }, { [key]: changed });
  }
  return undefined;
}
