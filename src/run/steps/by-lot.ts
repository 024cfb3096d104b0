import { majority, type NodeId } from '../../core/kernel/ids.js';
import type { Random } from '../../core/kernel/random.js';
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
  const needed = majority(cast.length) - 1;
  const mayHold = () => stage.held.length === 0 && random.chance(0.2);

  /** What may happen at any moment. */
  function* accidents(): Generator<string> {
    if (stage.held.length > 0 && random.chance(0.25)) yield 'release';
    const node = random.pick(cast);
    const kinds = processes.kinds.filter((kind) => kind === 'kill' || kind === 'power');
    if (kinds.length > 0 && processes.isFree(node) && random.chance(0.08)) {
      if (random.pick(kinds) === 'power') yield `${role(node)} loses power`;
      yield `${role(node)} restarts`;
    }
    const leaders = cast.filter((each) => view.of(each).role === 'leader');
    const deposed = leaders.find((each) => each !== view.leader);
    if (!deposed || !random.chance(0.3)) return;
    yield random.pick([`read at ${role(deposed)}`, `write 1 at ${role(deposed)}`]);
    const [peer] = peersOf(deposed);
    if (peer && random.chance(0.5)) yield `${role(deposed)} reaches ${role(peer)} once`;
  }

  function* term(): Generator<string> {
    const node = random.pick(cast.filter((each) => each !== view.leader));
    const [own, peers] = [role(node), peersOf(node)];
    // Most voters are those with the shortest logs. The others would mostly refuse.
    if (random.chance(0.7)) peers.sort((left, right) => view.of(left).lastIndex - view.of(right).lastIndex);
    const voters = peers.slice(0, random.chance(0.15) ? random.int(1, peers.length || 1) : needed);
    const [voter] = voters;
    if (!voter) return yield 'release';
    if (mayHold())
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
      else
        yield* random.pick([
          [`write ${random.int(1, 3)} at ${own}`],
          [`write 1 at ${own}`, `${own} replicates to ${roles(some)}`],
          [`${own} replicates to ${roles(some)}`, `${own} sends a heartbeat`],
          [`${own} reaches ${role(one)} once`],
          inTerm.length < needed ? [] : [`${own} commits 1 with ${roles(inTerm.slice(0, needed))}`],
          inTerm.length < needed ? [] : [`read at ${own} with ${roles(inTerm.slice(0, needed))}`],
        ]);
      if (random.chance(0.3)) yield* accidents();
    }
  }

  for (let turn = 0; turn < LOT.mostTurns && view.elections - first < LOT.elections; turn++) yield term();
}
