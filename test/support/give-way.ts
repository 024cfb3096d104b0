import { constants, getPriority, setPriority } from 'node:os';

// Tests with containers depend on real time, so the other workers, and the programs that they start, have a lower priority.
setPriority(Math.max(getPriority(), constants.priority.PRIORITY_BELOW_NORMAL));
