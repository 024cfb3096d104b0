import { describe, it } from 'vitest';
import { diverges, steps } from './judge-steps.js';
import {
  accepts,
  changesView,
  claim,
  init,
  type Line,
  leaves,
  multicast,
  orders,
  others,
  prePrepare,
  prepare,
  receive,
  send,
  slot,
  status,
  turns,
  viewChange,
} from './trace.js';

const MACS = { authentication: 'macs', isReference: true } as const;
const goesOn = (node: string) => receive(node, 'n1', status('n1'));

describe('BackOff', () => {
  const waits = (view: number, seconds: number): Line => [
    'n4',
    { name: 'StartViewChange', view, timeoutUs: seconds * 1e6 },
  ];

  it('a failed view change must make the timeout grow', () =>
    diverges('BackOff', [waits(1, 1), waits(2, 1)], 'a timeout above'));

  it('the timeout may grow slowly and up to a limit', () => steps([waits(1, 1), waits(2, 1.1), waits(3, 1.1)]));

  it('a trace need not tell timeouts', () => steps([leaves('n4', 1), leaves('n4', 2)]));

  it('a restart resets the timeout', () => {
    const slots = [slot(3, 0, { view: 0, digest: 'd3' })];
    return steps([
      waits(1, 1),
      init('n4', { view: 1, active: false, stable: 2, digest: 'state 2', slots }),
      waits(2, 1),
    ]);
  });
});

describe('a proposal with MACs that the replica does not accept', () => {
  const vouches = (node: string) => [
    receive(node, 'n1', prePrepare(0, 4)),
    accepts(node, 0, 4),
    ...multicast(node, prepare(node, 0, 4), ['n4']),
  ];
  const once = [accepts('n1', 0, 4), ...multicast('n1', prePrepare(0, 4), ['n4']), ...vouches('n2')];
  const twice = [...once, ...vouches('n3'), goesOn('n4')];

  it('must be accepted when f+1 others have prepared it', () => diverges('AcceptPrePrepare', twice, 'accept', MACS));

  it('may wait until then', () => steps([...once, goesOn('n4')], MACS));

  it('may have a wrong batch if the primary is a traitor', () => steps([turns('n1'), ...twice], MACS));

  it('may be dropped by other implementations', () => steps(twice, { authentication: 'macs' }));
});

describe('a primary with the VIEW-CHANGEs of a quorum and MACs', () => {
  const asks = (node: string, ...sequences: number[]) => {
    const claims = sequences.map((sequence) => claim(sequence, 0));
    return [leaves(node, 1), ...multicast(node, viewChange(node, 1, 2, claims, { prePrepared: claims }), ['n2'])];
  };
  const agreed = [...asks('n2', 3), ...asks('n3', 3), ...asks('n4', 3), goesOn('n2')];

  it('must begin its view if they decide it', () => diverges('NewView', agreed, 'begin view 1', MACS));

  it('may wait if they do not', () =>
    steps([turns('n4'), ...asks('n2', 3), ...asks('n3', 3), ...asks('n4', 3, 4), goesOn('n2')], MACS));

  it('may wait for acknowledgements in other implementations', () => steps(agreed, { authentication: 'macs' }));
});

describe('a replica that lacks a batch of a new view', () => {
  const lacks: Line[] = [
    ...orders(4),
    ...orders(5, { among: ['n1', 'n2', 'n3'] }),
    ...changesView(1, 4, { n2: [claim(5, 0)], n3: [claim(5, 0)] }, [{ sequence: 5, digest: 'd5' }]).slice(0, -1),
    accepts('n4', 1, 5, 'd5', null),
  ];
  const reports = (...missing: number[]) =>
    others('n4').map((to) => send('n4', to, status('n4', { view: 1, stable: 4, executed: 4, missing })));
  const idles = [...reports(), ...reports()];
  const reference = { isReference: true };

  it('must ask for it', () => diverges('FetchBatch', [...lacks, ...idles], 'ask for the batch', reference));

  it('may ask in a STATUS', () => steps([...lacks, ...reports(), ...reports(5), ...idles], reference));

  it('may ask with a FETCH-BATCH', () =>
    steps([...lacks, send('n4', 'n2', { type: 'FetchBatch', digest: 'd5', replica: 'n4' }), ...idles], reference));

  it('may ask in any way in other implementations', () => steps([...lacks, ...idles]));
});
