import { enumerated, type PartialMessage } from 'assay/plugin';
import { MESSAGE_PROPERTIES } from '../../../core/contracts/peer-messages.js';
import { isObject } from '../../maelstrom/lines.js';
import { LEAST_VOTERS } from '../voters.js';
import { type Doubt, OF_LOGS } from './doubts.js';
import { FieldPath, type Fields, namesInType, normalizeName } from './fields.js';
import { GroupCandidate, GroupKey, newPart, notePart, textOf } from './group-keys.js';
import type { NameMapping } from './mapping.js';
import { PreVoteCandidate } from './pre-vote-flags.js';
import type { Reading } from './reading.js';
import type { Written } from './traffic.js';

const MOST = { fields: 1000, depth: 5, guesses: 3 };

/** Another way to read the traffic that fits it. */
export interface Guess extends Doubt {
  /** What the mapping would have to add for that reading. */
  readonly reading: NameMapping;
  /** Whether the traffic itself suggests it, even if it explains no finding. */
  readonly isLikely: boolean;
}

type Request = readonly [Written, Fields | undefined];

/** Watches the fields that the mapping does not know, for readings other than the plain one. */
export class Guesses {
  private readonly fields = new Set<string>();
  private groups: GroupCandidate[] = [];
  private flags: { readonly path: FieldPath; readonly candidate: PreVoteCandidate<Request>; isInAnswers: boolean }[] =
    [];
  private readonly all = newPart();
  private readonly snapshots = new Set<string>();
  private readonly leaders = new Set<string>();
  /** Whether the plain reading has found pre-votes. A guessed flag would turn those into votes. */
  private hasPreVotes = false;

  constructor(private readonly plain: Reading) {}

  observe(written: Written, fields: Fields | undefined, message: PartialMessage): void {
    const { type, term } = message;
    const isRequest = type === 'RequestVote' || type === 'AppendEntries';
    const isSnapshot = type === 'InstallSnapshot' || (type === 'Other' && /snap/i.test(String(written.body?.type)));
    if (isSnapshot) this.snapshots.add(`${written.link.from} ${written.link.to}`);
    const isPreVote = 'preVote' in message && message.preVote === true;
    this.hasPreVotes ||= isPreVote;
    // A decoder that names groups knows them. A declared pre-vote says nothing about terms.
    if (written.group !== undefined || isPreVote) return;
    if (!isRequest && type !== 'RequestVoteResponse' && type !== 'AppendEntriesResponse') return;
    if (type === 'RequestVote' || (isRequest && !this.plain.settings.mapping.groups))
      this.discover(written, type as 'RequestVote' | 'AppendEntries');
    for (const group of this.groups) group.observe(written, fields, message);
    if (this.groups.some(({ isRefuted }) => isRefuted)) this.groups = this.groups.filter(({ isRefuted }) => !isRefuted);
    const { leaders } = this;
    const mayBeNew = type === 'AppendEntries' && this.flags.length > 0;
    const isNewLeader = mayBeNew && leaders.size < leaders.add(`${written.link.from} ${term}`).size;
    const testsBeside = (flag: string) =>
      this.groups.flatMap(({ key, isInEntries }) =>
        key.field === flag || !isInEntries ? [] : (request: Request) => key.of(...request) === key.of(written, fields),
      );
    for (const flag of fields ? this.flags : []) {
      const value = type.startsWith('RequestVote') ? flag.path.read(fields as Fields) : undefined;
      flag.candidate.isAddress ||= type === 'RequestVote' && value === written.link.to;
      if (type === 'RequestVote') flag.candidate.requested(written.link.from, term, textOf(value), [written, fields]);
      else if (isNewLeader) flag.candidate.led(written.link.from, term, testsBeside(flag.candidate.field));
      else flag.isInAnswers ||= value !== undefined && flag.path.names[0] !== 'type';
    }
    if (type === 'RequestVote') this.flags = this.flags.filter(({ candidate }) => !candidate.isRefuted);
    if (isRequest) notePart(this.all, written.link, message);
  }

  /** Those that fit all traffic so far. */
  fitting(): Guess[] {
    const groups = this.groups
      .filter(({ fits }) => fits)
      .map(({ key: { field }, isLikely }): Guess => {
        const cause = `${field === 'port' ? 'the port' : `the field \`${field}\``} seems to separate Raft groups`;
        return {
          properties: MESSAGE_PROPERTIES,
          cause,
          line: { groups: [field] },
          reading: { groups: [field] },
          isLikely,
        };
      });
    const flags = this.flags.flatMap(({ candidate: { flag, field }, isInAnswers }): Guess | [] => {
      if (flag === undefined || groups.some(({ isLikely, reading }) => isLikely && reading.groups?.[0] === field))
        return [];
      const preVote = [flag.name];
      const line = { RequestVote: { preVote }, ...(isInAnswers && { RequestVoteResponse: { preVote } }) };
      const cause = `the field \`${field}\` may mark a pre-vote`;
      return { properties: ['VoteOnce'], cause, line, reading: line, isLikely: flag.isLikely && !this.hasPreVotes };
    });
    const all = [...this.plain.groups.values()].map(({ translator }) => translator.indexes);
    const commits = all
      .filter(({ lineForCommits }) => lineForCommits)
      .slice(0, 1)
      .map(({ lineForCommits: line, pastTheEnd }): Guess => {
        const cause = 'the commit index begins above the log, so it may be a length';
        const reading = { commitIsLength: true };
        const properties = ['CommitQuorum', 'LeaderCompleteness', 'StateMachineSafety'] as const;
        return { properties, cause, line, reading, isLikely: false, isAdvised: pastTheEnd !== 0 };
      });
    // Each guess costs a reading.
    const likeliest = (all: Guess[]) =>
      all.sort((one, other) => Number(other.isLikely) - Number(one.isLikely)).slice(0, MOST.guesses);
    return [...likeliest(groups), ...likeliest(flags), ...commits, ...this.lateWitnesses(), ...this.learners()];
  }

  private lateWitnesses(): Guess[] {
    const all = [...this.plain.groups.values()].map(({ translator }) => translator.witnesses);
    const late = [...new Set(all.flatMap((each) => each.late))].sort();
    if (late.length === 0) return [];
    const line = { witnesses: [...new Set([...late, ...all.flatMap(({ suspected }) => [...suspected])])].sort() };
    const cause = `${enumerated(late)} stopped getting commands, as a node does that becomes a witness`;
    return [{ properties: OF_LOGS, cause, line, reading: line, isLikely: false }];
  }

  private learners(): Guess[] {
    const { nodes, mapping, ofServers } = this.plain.settings;
    const learners = this.plain.groups.get(undefined)?.voters.undeclaredLearners ?? [];
    const voters = Math.max(LEAST_VOTERS, nodes.length - learners.length);
    // A quorum that is a number holds for the declared cluster only.
    const isFixed = Object.values(Object(mapping.quorums)).some((size) => typeof size === 'number');
    // `init` makes each Maelstrom node a member.
    if (voters >= nodes.length || isFixed || !ofServers) return [];
    const cause = `${enumerated(learners)} never voted or campaigned, and may have no vote`;
    return [{ properties: ['CommitQuorum'], cause, line: { voters }, reading: { voters }, isLikely: false }];
  }

  private discover({ body, port }: Written, kind: 'RequestVote' | 'AppendEntries'): void {
    if (port !== undefined) this.add('port', false);
    if (body === undefined || this.fields.size > MOST.fields) return;
    const visit = (object: Readonly<Record<string, unknown>>, prefix: string, depth: number): void => {
      for (const name in object) {
        const value = object[name];
        if (depth === 1 && OF_CALLS.includes(name)) continue;
        if (isObject(value) && !ArrayBuffer.isView(value)) {
          if (depth < MOST.depth) visit(value, `${prefix}${name}.`, depth + 1);
        } else if (!this.plain.names.knows(kind, normalizeName(name)) && !(Array.isArray(value) && isObject(value[0])))
          // `transfer` is a field of the trace format.
          this.add(prefix + name, kind === 'RequestVote' && name !== 'transfer');
      }
    };
    visit(body, '', 1);
    const { type } = body;
    if (typeof type !== 'string' || this.fields.has(`type=${type}`)) return;
    this.fields.add(`type=${type}`);
    const names = namesInType(type);
    if (names.length > 1) for (const at of names.keys()) this.add(`type.${at}`, kind === 'RequestVote');
  }

  private add(field: string, mayBeFlag: boolean): void {
    const { fields, all, plain } = this;
    const { groups, RequestVote } = plain.settings.mapping;
    if (fields.size < fields.add(field).size && groups === undefined)
      this.groups.push(new GroupCandidate(new GroupKey(field, plain.names), all, this.snapshots));
    if (!mayBeFlag || RequestVote?.preVote || fields.size === fields.add(`${field}?`).size) return;
    const candidate = new PreVoteCandidate<Request>(field, all.led.size > 0 && all.campaigns.size > 0);
    this.flags.push({ path: new FieldPath(field), candidate, isInAnswers: false });
  }
}

const OF_CALLS = ['type', 'msg_id', 'in_reply_to'];
