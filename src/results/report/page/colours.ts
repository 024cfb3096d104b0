import type { Verdict } from '../../../core/contracts/checker.js';
import type { NodeState } from '../../words/describe-node.js';
import type { OutcomeName } from '../../words/describe-operation.js';
import type { FaultColour } from '../fault-colours.js';

type Shades = readonly [light: string, dark: string];

const PAGE = {
  paper: ['#faf9f6', '#141619'],
  panel: ['#ffffff', '#1a1d21'],
  ink: ['#1d1e20', '#e7e5e0'],
  muted: ['#5b5e64', '#a3a6ac'],
  line: ['#dcd9d1', '#30343a'],
  faint: ['#efede7', '#22262b'],
  accent: ['#2f5fa3', '#8ab4f0'],
  selected: ['#e6eefa', '#222f42'],
  /** Background of the timeline while a fault is in force. */
  shade: ['rgba(117, 85, 171, 0.09)', 'rgba(171, 143, 220, 0.13)'],
} as const satisfies Record<string, Shades>;

const VERDICTS = {
  valid: ['#1c6b46', '#74cca0'],
  'valid-tint': ['#e9f2ec', '#16251e'],
  invalid: ['#a5231c', '#ff8f86'],
  'invalid-tint': ['#faebe9', '#2c1918'],
  unknown: ['#775600', '#e3c063'],
  'unknown-tint': ['#f8f0da', '#282213'],
} as const satisfies Record<Verdict | `${Verdict}-tint`, Shades>;

const OPERATIONS = {
  ok: ['#3d6fb4', '#6b9fe4'],
  fail: ['#7d828b', '#858b95'],
  info: ['#cf7420', '#eea04c'],
  pending: ['#cf7420', '#eea04c'],
  anomaly: ['#c4231b', '#ff6a5e'],
} as const satisfies Record<OutcomeName | 'anomaly', Shades>;

/** A node in an unknown state is drawn in `faint`. */
const NODE_STATES = {
  leader: ['#2d5288', '#7fabe8'],
  candidate: ['#c79a3b', '#c39a45'],
  follower: ['#dfe3ea', '#2a3038'],
  down: ['#4a4d53', '#08090a'],
  'on-leader': ['#ffffff', '#0f1722'],
  'on-candidate': ['#1d1e20', '#141619'],
  'on-follower': ['#5b5e64', '#a3a6ac'],
  'on-down': ['#ffffff', '#a3a6ac'],
} as const satisfies Record<
  Exclude<NodeState, 'unknown'> | 'on-leader' | 'on-candidate' | 'on-follower' | 'on-down',
  Shades
>;

const FAULTS = {
  cut: ['#7555ab', '#ab8fdc'],
  process: ['#96404f', '#d98391'],
  clock: ['#83681b', '#cfae57'],
  packet: ['#4d7240', '#8fb77f'],
  transfer: ['#2f7474', '#6fb6b6'],
  membership: ['#3b6a8f', '#84aed0'],
  disk: ['#8a5a3c', '#cf9d7c'],
  upgrade: ['#5d6470', '#a9b0bd'],
  traitor: ['#a8385f', '#e78fae'],
  twin: ['#146c6c', '#6cc7c2'],
  /** Also on `twin`. */
  'on-traitor': ['#ffffff', '#2b0f1b'],
} as const satisfies Record<FaultColour | 'twin' | 'on-traitor', Shades>;

/** The nodes' lines. The colours repeat after seven nodes. */
const NODE_LINES = {
  'node-1': ['#2d6fb0', '#74abea'],
  'node-2': ['#b5562b', '#e58e62'],
  'node-3': ['#2f8060', '#65bd98'],
  'node-4': ['#8b4f9e', '#c58ad8'],
  'node-5': ['#867217', '#cdb755'],
  'node-6': ['#b03a68', '#ea80a8'],
  'node-7': ['#4a6a76', '#93b3bf'],
} as const satisfies Record<string, Shades>;

/** All colours of the pages. Each is a variable of the style sheet: `--leader`. */
const COLOURS = { ...PAGE, ...VERDICTS, ...OPERATIONS, ...NODE_STATES, ...FAULTS, ...NODE_LINES };

export type ColourName = keyof typeof COLOURS;

/** The colour of a label on the colour of a node's state. */
export function labelColour(state: NodeState): ColourName {
  return state === 'unknown' ? 'on-follower' : `on-${state}`;
}

/** The declarations of the style sheet's variables: "--ok: #3d6fb4; --fail: #7d828b; …". */
export function colourVariables(scheme: 'light' | 'dark'): string {
  return Object.entries(COLOURS)
    .map(([name, [light, dark]]) => `--${name}: ${scheme === 'light' ? light : dark};`)
    .join(' ');
}
