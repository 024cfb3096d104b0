// Chooses the few statements that prove a broken rule.

import { RAFT_MESSAGES } from '../../../core/contracts/program.js';
import { compareEpochs } from '../../../core/contracts/quorum-facts.js';
import { groupBy } from '../../../core/kernel/maps.js';
import { showTime } from '../../../core/kernel/units.js';
import type { BrokenRule } from '../../story/cause.js';
import { provenAtUs } from '../../verdict/findings.js';
import { lastSlotOf, type Statement } from './statement.js';

const MOST_MESSAGES = 12;

export interface Proof {
  /** In the order of time. */
  readonly statements: readonly Statement[];
  /** Those that the findings name. The others led to these. */
  readonly named: ReadonlySet<Statement>;
  /** The statement with which each rule broke, if one shows that. */
  readonly breaking: ReadonlyMap<BrokenRule, Statement>;
}

/** @param rules the first is proven first, and the others as far as there is room */
export function proofOf(all: readonly Statement[], rules: readonly BrokenRule[]): Proof {
  const chosen = new Set<Statement>();
  const named = new Set<Statement>();
  const breaking = new Map<BrokenRule, Statement>();
  const add = (some: readonly Statement[]) => {
    for (const each of some)
      if (!each.to || [...chosen].filter(({ to }) => to).length < MOST_MESSAGES) chosen.add(each);
  };
  const supportOf = (some: readonly Statement[]) => some.flatMap((each) => support(all, each));
  const further: Statement[] = [];
  for (const rule of rules) {
    const { broke, evidence } = namedBy(all, rule);
    const own = [...(broke ? [broke] : []), ...evidence.toReversed()];
    if (rule === rules[0] && own.length === 0) break;
    if (broke) breaking.set(rule, broke);
    for (const each of own) named.add(each);
    add([...own, ...supportOf(own)]);
    further.push(...supportOf(supportOf(own)).filter(({ facts }) => facts.asked || rule === rules[0]));
  }
  add(further);
  // A restart matters if it lies between two statements of its node.
  const times = groupBy([...chosen], ({ from }) => from);
  for (const [node, own] of times) {
    const [fromUs, toUs] = [Math.min(...own.map(({ sentUs }) => sentUs)), Math.max(...own.map(({ sentUs }) => sentUs))];
    add(
      all.filter((each) => each.isStart && each.from === node && fromUs < each.sentUs && each.sentUs <= toUs).slice(-1),
    );
  }
  return { statements: all.filter((each) => chosen.has(each)), named, breaking };
}

/** The lines of its file, or the numbers of the messages, that a finding cites. */
export function citedBy({ checker, anomaly }: BrokenRule): readonly number[] {
  if (checker !== RAFT_MESSAGES) return anomaly.messages?.ids ?? [];
  return [...anomaly.story.join(' ').matchAll(/\bline (\d+)/g)].map(([, number]) => Number(number));
}

/** A check of messages cites them. A check of a trace names nodes and times. */
function namedBy(
  all: readonly Statement[],
  rule: BrokenRule,
): { broke?: Statement | undefined; evidence: Statement[] } {
  const { nodes = [], story, place = '' } = rule.anomaly;
  const atUs = provenAtUs(rule.anomaly);
  const cited = citedBy(rule);
  if (cited.length > 0) {
    const evidence = all.filter(({ id, deliveryId = id }) => cited.includes(id) || cited.includes(deliveryId));
    return { broke: evidence.findLast(({ sentUs }) => sentUs === atUs), evidence };
  }
  const isOfPlace = ({ to, type, facts, isStart }: Statement): boolean =>
    place.startsWith('Send ')
      ? to !== undefined && type.split(' ')[0] === place.slice(5)
      : !to && Boolean(isStart || (place === 'Append' ? facts.log : (facts.committed ?? facts.led)));
  const at = (isThen: (timeUs: number) => boolean, among: readonly string[]): Statement | undefined => {
    const own = all.filter(({ from, sentUs }) => among.includes(from) && isThen(sentUs));
    const handled = all.findLast(({ to = '', deliveredUs = -1 }) => among.includes(to) && isThen(deliveredUs));
    // A vote is sent only after its sync.
    const answer =
      handled?.facts.asked &&
      all.find((each) => each.from === handled.to && each.to === handled.from && request(all, each) === handled);
    return own.find(isOfPlace) ?? (answer || own.find(({ to, facts }) => !to && facts.log)) ?? own[0] ?? handled;
  };
  const evidence = story.flatMap((sentence) => {
    const [, time, node = ''] = /^(\d+\.\d{3} s): ([^\s,]+)/.exec(sentence) ?? [];
    const roughUs = Number.parseFloat(time ?? '') * 1e6;
    if (!time || time === showTime(atUs)) return [];
    return at((timeUs) => Math.abs(timeUs - roughUs) <= 500, [node]) ?? [];
  });
  return {
    broke: at((timeUs) => timeUs === atUs, nodes),
    evidence: evidence.filter(({ facts }) => facts.led !== false),
  };
}

function haveSameEpoch({ facts: one }: Statement, { facts: other }: Statement): boolean {
  return one.epoch !== undefined && other.epoch !== undefined && compareEpochs(one.epoch, other.epoch) === 0;
}

function arrivedBefore(all: readonly Statement[], { from, sentUs }: Statement): Statement[] {
  return all
    .filter(({ to, deliveredUs = Infinity }) => to === from && deliveredUs <= sentUs)
    .sort((left, right) => (left.deliveredUs ?? 0) - (right.deliveredUs ?? 0));
}

/** The last request that fits an answer. Messages do not say which one they answer. */
function request(all: readonly Statement[], answer: Statement): Statement | undefined {
  const { promised, refused, accepted } = answer.facts;
  if (!answer.to || !(promised || refused || accepted)) return undefined;
  const asked = arrivedBefore(all, answer).filter(
    (each) => each.from === answer.to && Boolean(each.isTentative) === Boolean(answer.isTentative),
  );
  const same = asked.filter((each) => haveSameEpoch(each, answer));
  if (promised) return same.findLast(({ facts }) => facts.asked);
  if (refused)
    return asked.findLast(({ facts, type }) => answer.type.startsWith(type.split(' ')[0] ?? '') || facts.asked);
  const slot = accepted?.slot ?? accepted?.upTo;
  return same.findLast(({ facts }) => lastSlotOf(facts) === slot) ?? same.findLast(({ facts }) => facts.proposed);
}

/** What a statement rests on. */
function support(all: readonly Statement[], statement: Statement): Statement[] {
  const { from, to, sentUs, facts } = statement;
  const arrived = arrivedBefore(all, statement);
  const earlier = all.slice(0, all.indexOf(statement)).filter((each) => each.from === from);
  const ofEach = (some: Statement[]) =>
    [...groupBy(some, (each) => each.from).values()].flatMap(([first]) => first ?? []);
  const asked = request(all, statement);
  const reach = (slots: Statement['facts']['accepted']) => slots?.slot ?? slots?.upTo ?? -1;
  const found = [asked];
  if (facts.promised && asked?.facts.log) {
    // The voter's log is known from the first acknowledgement of its last entry.
    const last = earlier.findLast((each) => each.facts.accepted);
    found.push(last && earlier.find((each) => each.label === last.label && each.type === last.type));
  }
  if (facts.led ?? facts.proposed) {
    const isFirst = !earlier.some((each) => each.sentUs < sentUs && each.facts.led && haveSameEpoch(each, statement));
    const promises = arrived.filter((each) => each.facts.promised && !each.isTentative);
    const own = promises.filter((each) => haveSameEpoch(each, statement));
    // A leader without a promise of its epoch may have counted an older one.
    if (isFirst) found.push(...(own.length > 0 ? ofEach(own) : promises.slice(-1)));
  }
  const slot = reach(facts.committed);
  if (slot >= 0 && !facts.log && !earlier.some((each) => each.to === to && each.facts.committed?.upTo === slot)) {
    const covers = ({ facts: { accepted } }: Statement) => accepted?.slot === slot || (accepted?.upTo ?? -1) >= slot;
    found.push(...ofEach(arrived.filter((each) => covers(each) && (!facts.epoch || haveSameEpoch(each, statement)))));
    // A leader may have counted a late acknowledgement from an earlier epoch.
    const ledUs = earlier.find((each) => each.facts.led && haveSameEpoch(each, statement))?.sentUs ?? Infinity;
    found.push(
      arrived.findLast((each) => covers(each) && !haveSameEpoch(each, statement) && (each.deliveredUs ?? 0) > ledUs),
    );
  }
  // A step follows the message that its node handles at that time.
  if (!to) found.push(arrived.findLast(({ deliveredUs }) => deliveredUs === sentUs));
  return found.filter((each) => each !== undefined);
}
