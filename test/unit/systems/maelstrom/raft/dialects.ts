import type { Body } from '../../../../../src/systems/maelstrom/message.js';

type Change = (body: Body) => Body;

const changed =
  (change: (name: string, value: unknown) => [string, unknown] | undefined): Change =>
  (body) =>
    Object.fromEntries(
      Object.entries(body).flatMap(([name, value]) => [change(name, value)].filter((field) => field !== undefined)),
    );
const all =
  (...changes: Change[]): Change =>
  (body) =>
    changes.reduce((before, change) => change(before), body);
const without = (...names: string[]) => changed((name, value) => (names.includes(name) ? undefined : [name, value]));
const shifted = (by: number, names = /index$/) =>
  changed((name, value) => [name, names.test(name) ? Number(value) + by : value]);
const answers =
  (end: string): Change =>
  (body) => ({ ...body, type: `${body.type}`.replace(/_res$/, end) });
const camel = (name: string) => name.replaceAll(/_(.)/g, (_, letter: string) => letter.toUpperCase());

/** The dialect of Maelstrom's tutorial. Its commit index begins at 0, below its dummy entry. */
const tutorial = all(without('match_index'), shifted(1), (body) =>
  body.leader_commit ? { ...body, leader_commit: Number(body.leader_commit) + 1 } : body,
);

/** Ways in which publicly available Raft nodes write the same messages. */
export const DIALECTS = {
  tutorial,
  'no dummy entry, answers end in _ok': all(without('match_index'), answers('_ok')),
  'indexes from 0': all(without('match_index'), shifted(-1, /index$|commit/), answers('_response')),
  'indexes from 0, but lengths for votes, commits and answers': shifted(-1, /^prev_log_index$/),
  'a dummy entry at 0, but its length in votes': shifted(1, /^last_log_index$/),
  'match indexes and no in_reply_to': without('msg_id', 'in_reply_to'),
  'neither match indexes nor in_reply_to': all(tutorial, without('in_reply_to')),
  'one msg_id for all': all(
    tutorial,
    changed((name, value) => [name, /^(msg_id|in_reply_to)$/.test(name) ? 1 : value]),
  ),
  'a next index in answers': changed((name, value) =>
    name === 'match_index' ? ['next_index', Number(value) + 1] : [name, value],
  ),
  'answers of any type': all(tutorial, (body) => (body.in_reply_to ? { ...body, type: 'reply' } : body)),
  'zeros and false left out': changed((name, value) =>
    !value || (Array.isArray(value) && value.length === 0) ? undefined : [name, value],
  ),
  'camel case in a payload': ({ type, msg_id, in_reply_to, ...rest }) => ({
    type: camel(`_${type}`),
    msg_id,
    in_reply_to,
    payload: changed((name, value) => [camel(name), value])(rest),
  }),
  'all fields in each message': all(tutorial, (body) => ({
    key: 0,
    success: false,
    vote_granted: false,
    match_index: 0,
    prev_log_index: 0,
    last_log_index: 0,
    entries: null,
    value: null,
    msg_id: 0,
    ...body,
    in_reply_to: body.in_reply_to ?? 0,
  })),
  'answers with the type of their requests': all(tutorial, answers('')),
  'entries as pairs': all(
    tutorial,
    changed((name, value) => [
      name,
      name === 'entries' ? (value as Body[]).map(({ term, op }) => [term, { body: op }]) : value,
    ]),
  ),
} as const satisfies Record<string, Change>;
