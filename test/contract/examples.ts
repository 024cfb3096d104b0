import type { Fault, FaultKind } from '../../src/core/ports/faults.js';

/** One example of each fault, on a cluster of at least three nodes. */
export const EXAMPLES: { readonly [Kind in FaultKind]: Extract<Fault, { kind: Kind }> } = {
  cut: { kind: 'cut', links: [{ from: 'n1', to: 'n2' }] },
  kill: { kind: 'kill', nodes: ['n1'] },
  pause: { kind: 'pause', nodes: ['n2'] },
  power: { kind: 'power', nodes: ['n3'] },
  'disk-full': { kind: 'disk-full', nodes: ['n3'] },
  'disk-slow': { kind: 'disk-slow', nodes: ['n3'], byMs: 50 },
  'disk-unreadable': { kind: 'disk-unreadable', nodes: ['n3'] },
  'bit-flip': { kind: 'bit-flip', nodes: ['n3'] },
  'clock-jump': { kind: 'clock-jump', nodes: ['n1'], byMs: -30_000 },
  'clock-rate': { kind: 'clock-rate', nodes: ['n2'], rate: 0.5 },
  'transfer-leadership': { kind: 'transfer-leadership', nodes: ['n2'] },
  'remove-member': { kind: 'remove-member', nodes: ['n2'], wipe: false },
  upgrade: { kind: 'upgrade', nodes: ['n1'], options: {} },
  byzantine: { kind: 'byzantine', nodes: ['n1'], behaviour: 'silent', against: [] },
  delay: { kind: 'delay', links: [{ from: 'n1', to: 'n2' }], meanMs: 100, jitterMs: 20 },
  loss: { kind: 'loss', links: [{ from: 'n1', to: 'n2' }], probability: 0.5 },
  duplicate: { kind: 'duplicate', links: [{ from: 'n1', to: 'n2' }], probability: 0.5 },
  reorder: { kind: 'reorder', links: [{ from: 'n1', to: 'n2' }], probability: 0.5, byMs: 50 },
  'late-requests': { kind: 'late-requests', nodes: ['n2'], probability: 0.5, byMs: 50 },
  'disk-error': { kind: 'disk-error', nodes: ['n3'], call: 'sync', nth: 2, error: 'EIO' },
  maintenance: { kind: 'maintenance', nodes: ['n3'], action: 'snapshot' },
  'slow-apply': { kind: 'slow-apply', nodes: ['n3'], byMs: 50 },
  reset: { kind: 'reset', links: [{ from: 'n1', to: 'n2' }], moment: 'send', nth: 1 },
};
