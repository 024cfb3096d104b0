import type { NodeId } from '../../../core/kernel/ids.js';
import type { Random } from '../../../core/kernel/random.js';
import type { FaultKind } from '../../../core/ports/faults.js';
import type { Actor } from './actor.js';

/** How many elections one episode has, and how many terms it may try for them. */
const LOT = { elections: 25, mostTurns: 60 } as const;

/**
 * Draws the steps of one term after another. Each is drawn from what the messages have shown so far, so that few of them
 * stall. A step that does stall only ends its term.
 */
export function* termsByLot(actor: Actor, cast: readonly NodeId[], random: Random): Generator<Iterable<string>> {
  const { stage, processes } = actor;
  const { view } = stage;
  const first = view.elections;
  const role = (node: NodeId) => `S${cast.indexOf(node) + 1}`;
  const roles = (nodes: readonly NodeId[]) => nodes.map(role).join(' and ');
  const peersOf = (node: NodeId) =>
    random.shuffle(cast.filter((other) => other !== node && !stage.isHeld(node, other)));
  const { election, commit } = stage.context.quorums;
  const [needed, backers] = [Math.max(1, election - 1), Math.max(1, commit - 1)];
  const mayHold = () => stage.held.length === 0 && random.chance(0.2);

  const may = (kind: FaultKind) => processes.faults.kinds.includes(kind);

  /** A leader hands over, or its follower loses power while it syncs. Empty if the faults allow neither. */
  function rareSteps(own: string, peer: string, voters: string): string[] {
    const transfers = [
      [`${own} transfers to ${peer}`, `${peer} asks ${voters} for a vote`, `write 1 at ${peer}`, `read at ${own}`],
      [`${own} tries to transfer to ${peer}`],
      [`hold the transfer from ${own} to ${peer}`],
    ];
    const sync = [`hold the syncs of ${peer}`, `write 1 at ${own}`, `${own} offers its log to ${peer}`];
    const all = [
      ...(may('transfer-leadership') ? transfers : []),
      ...(may('disk-slow') && may('power') ? [[...sync, `${peer} loses power`, `${peer} restarts`]] : []),
    ];
    return all.length > 0 ? random.pick(all) : [];
  }

  /** What may happen at any moment. */
  function* accidents(): Generator<string> {
    if (stage.held.length > 0 && random.chance(0.25)) yield 'release';
    const node = random.pick(cast);
    const kinds = processes.faults.kinds.filter((kind) => kind === 'kill' || kind === 'power');
    if (kinds.length > 0 && processes.isFree(node) && random.chance(0.08)) {
      if (random.pick(kinds) === 'power') yield `${role(node)} loses power`;
      yield `${role(node)} restarts`;
    }
    if (may('maintenance') && processes.isFree(node) && random.chance(0.05)) yield `${role(node)} takes a snapshot`;
    const leaders = cast.filter((each) => view.of(each).role === 'leader');
    const deposed = leaders.find((each) => each !== view.leader);
    if (!deposed || !random.chance(0.3)) return;
    yield random.pick([`read at ${role(deposed)}`, `write 1 at ${role(deposed)}`]);
    const [peer] = peersOf(deposed);
    if (peer && random.chance(0.5)) yield `${role(deposed)} reaches ${role(peer)} once`;
  }

  /** Most campaigns can succeed, and need no further timeout because their candidate has the highest term. */
  function drawCampaign(): { node: NodeId; voters: NodeId[] } {
    const candidates = random.shuffle(cast.filter((each) => each !== view.leader));
    if (random.chance(0.6)) candidates.sort((left, right) => view.of(right).term - view.of(left).term);
    const willing = (node: NodeId) => peersOf(node).filter((peer) => view.of(node).isAsUpToDateAs(view.of(peer)));
    const able = random.chance(0.85) ? candidates.find((node) => willing(node).length >= needed) : undefined;
    if (able) return { node: able, voters: willing(able).slice(0, needed + Number(random.chance(0.2))) };
    const node = random.pick(candidates);
    return { node, voters: peersOf(node).slice(0, random.int(1, needed)) };
  }

  function* term(): Generator<string> {
    const { node, voters } = drawCampaign();
    const own = role(node);
    const [voter] = voters;
    if (!voter) return yield 'release';
    if (mayHold() && view.of(node).role !== 'leader')
      return yield random.pick([
        `hold the vote from ${role(voter)} to ${own}`,
        `hold the vote request from ${own} to ${role(voter)}`,
      ]);
    yield `${own} asks ${roles(voters)} for a vote`;
    yield* accidents();
    if (view.leader !== node) return;
    const rival = cast.find((each) => view.of(each).role === 'candidate' && view.of(each).term <= view.of(node).term);
    if (rival && rival !== voter && random.chance(0.2))
      yield `${role(rival)} asks ${role(voter)} for a vote in the term of ${own}`;
    for (let left = random.int(0, 4); left > 0 && view.leader === node; left--) {
      const inTerm = peersOf(node).filter((peer) => view.of(peer).term <= view.of(node).term);
      const [some, one] = [inTerm.slice(0, random.int(1, inTerm.length || 1)), inTerm[0]];
      if (!one) return;
      if (mayHold())
        yield random.pick([
          `hold the acknowledgement from ${role(one)} to ${own}`,
          `hold a new entry from ${own} to ${role(one)}`,
        ]);
      else if (random.chance(0.08)) yield* rareSteps(own, role(one), roles(peersOf(one).slice(0, needed)) || own);
      else
        yield* random.pick([
          [`write ${random.int(1, 3)} at ${own}`],
          [`write 1 at ${own}`, `${own} replicates to ${roles(some)}`],
          [`${own} replicates to ${roles(some)}`, `${own} sends a heartbeat`],
          [`${own} reaches ${role(one)} once`],
          inTerm.length < backers ? [] : [`${own} commits 1 with ${roles(inTerm.slice(0, backers))}`],
          inTerm.length < backers ? [] : [`read at ${own} with ${roles(inTerm.slice(0, backers))}`],
        ]);
      if (random.chance(0.3)) yield* accidents();
    }
  }

  if (may('slow-apply') && random.chance(0.25)) yield [`${role(random.pick(cast))} applies late`];
  for (let turn = 0; turn < LOT.mostTurns && view.elections - first < LOT.elections; turn++) yield term();
}
