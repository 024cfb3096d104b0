interface Challenge {
  readonly name: string;
  /** What follows `./maelstrom test` on the challenge's page. */
  readonly line: string;
  /** The limits that the page gives in words, as flags. */
  readonly limits?: string;
}

const BROADCAST = '-w broadcast --bin ~/go/bin/maelstrom-broadcast';
const KAFKA = '-w kafka --bin ~/go/bin/maelstrom-kafka';
const TXN = '-w txn-rw-register --bin ~/go/bin/maelstrom-txn';
const EFFICIENT = `${BROADCAST} --node-count 25 --time-limit 20 --rate 100 --latency 100`;
const TWO_NODES = '--node-count 2 --concurrency 2n --time-limit 20 --rate 1000';

/** The command lines of Fly.io's challenges, https://fly.io/dist-sys. The odd dash in 6c is copied from their page. */
export const CHALLENGES: readonly Challenge[] = [
  { name: '1', line: '-w echo --bin ~/go/bin/maelstrom-echo --node-count 1 --time-limit 10' },
  {
    name: '2',
    line: '-w unique-ids --bin ~/go/bin/maelstrom-unique-ids --time-limit 30 --rate 1000 --node-count 3 --availability total --nemesis partition',
  },
  { name: '3a', line: `${BROADCAST} --node-count 1 --time-limit 20 --rate 10` },
  { name: '3b', line: `${BROADCAST} --node-count 5 --time-limit 20 --rate 10` },
  { name: '3c', line: `${BROADCAST} --node-count 5 --time-limit 20 --rate 10 --nemesis partition` },
  { name: '3d', line: EFFICIENT, limits: '--max-msgs-per-op 30 --max-median-latency 400 --max-latency 600' },
  { name: '3e', line: EFFICIENT, limits: '--max-msgs-per-op 20 --max-median-latency 1s --max-latency 2s' },
  {
    name: '4',
    line: '-w g-counter --bin ~/go/bin/maelstrom-counter --node-count 3 --rate 100 --time-limit 20 --nemesis partition',
  },
  { name: '5a', line: `${KAFKA} --node-count 1 --concurrency 2n --time-limit 20 --rate 1000` },
  { name: '5b and 5c', line: `${KAFKA} ${TWO_NODES}` },
  {
    name: '6a',
    line: `${TXN} --node-count 1 --time-limit 20 --rate 1000 --concurrency 2n --consistency-models read-uncommitted --availability total`,
  },
  { name: '6b', line: `${TXN} ${TWO_NODES} --consistency-models read-uncommitted` },
  {
    name: '6b with partitions',
    line: `${TXN} ${TWO_NODES} --consistency-models read-uncommitted --availability total --nemesis partition`,
  },
  {
    name: '6c',
    line: `${TXN} ${TWO_NODES} --consistency-models read-committed --availability total –-nemesis partition`,
  },
];

/** The words of a challenge's command line, with its limits. */
export function wordsOf({ line, limits }: Challenge): string[] {
  return [...line.split(' '), ...(limits?.split(' ') ?? [])];
}
