import { execa } from 'execa';
import { loadGuest } from '../../src/guests/load.js';
import { takeLog, withGuests } from './linux-guests.js';

/** Seconds since the first lost packet, by what happened, such as `plain recovers`. See guests/native/stalls.c. */
export type StallTimes = Record<string, number>;

export async function simulatedStalls(probe: string, cutS: number): Promise<StallTimes> {
  const server = await loadGuest({ file: probe, args: [] });
  const client = await loadGuest({ file: probe, args: ['10.0.0.2'] });
  return withGuests(1, async (guests) => {
    await guests.start(guests.n2, server);
    await guests.start(guests.n1, client, 500);
    const links = guests.network.linksOf([
      { from: 'n1', to: 'n2' },
      { from: 'n2', to: 'n1' },
    ]);
    for (const { faults } of links) faults.cuts++;
    await guests.wait(500 + 1000 * cutS);
    for (const { faults } of links) faults.cuts--;
    await guests.wait(130_000);
    return timesIn(takeLog(guests.n1));
  });
}

/** Packets are dropped where they arrive, so the sender's kernel learns nothing. */
const BETWEEN_NAMESPACES = `
  mount -t tmpfs none /run
  ip netns add far
  ip link add near type veth peer name far netns far
  ip address add 10.0.0.1/24 dev near && ip link set near up
  ip -n far address add 10.0.0.2/24 dev far && ip -n far link set far up
  ip netns exec far "$0" &
  until ip netns exec far ss -ltn | grep -q 7000; do sleep 0.1; done
  "$0" 10.0.0.2 | {
    read -r ready
    sleep $(($1 + 1)) &
    iptables -A INPUT -j DROP && ip netns exec far iptables -A INPUT -j DROP
    wait
    iptables -F && ip netns exec far iptables -F
  }`;

/** Needs `ip`, `iptables` and user namespaces. It touches nothing outside its own namespaces. */
export async function realStalls(probe: string, cutS: number): Promise<StallTimes> {
  const namespaces = ['--map-root-user', '--net', '--mount', '--pid', '--kill-child'];
  const { stderr } = await execa('unshare', [...namespaces, 'sh', '-ec', BETWEEN_NAMESPACES, probe, String(cutS)]);
  return timesIn(stderr.split('\n'));
}

function timesIn(lines: readonly string[]): StallTimes {
  const matches = lines.map((line) => /^(\S+ (?:recovers|breaks)) ([\d.]+)$/.exec(line));
  return Object.fromEntries(matches.flatMap((match) => (match ? [[match[1], Number(match[2])]] : [])));
}
