import { adapterOf } from '../adapter.js';

export default adapterOf({
  name: 'switch-paxos',
  file: 'server.cjs',
  messages: {
    facts: {
      Prepare: ({ ballot, fromSlot }) => ({ epoch: ballot, asked: true, fromSlot }),
      Promise: ({ ballot, entries }) => ({
        epoch: ballot,
        promised: true,
        entries: entries.map((each: { slot: number; ballot: number[] }) => ({ slot: each.slot, epoch: each.ballot })),
      }),
      Accept: ({ ballot, slot, value }) => ({ epoch: ballot, proposed: { slot, values: [value] } }),
      Accepted: ({ ballot, slot }) => ({ epoch: ballot, accepted: { slot } }),
      Nack: ({ ballot }) => ({ epoch: ballot, refused: true }),
      Heartbeat: ({ ballot }) => ({ epoch: ballot, led: true }),
      Alive: ({ ballot }) => ({ epoch: ballot }),
      Chosen: ({ slot, value }) => ({ committed: { slot, value } }),
    },
  },
});
