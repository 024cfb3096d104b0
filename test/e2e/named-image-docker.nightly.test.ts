import { afterAll, describe, expect, it } from 'vitest';
import { dockerBackend } from '../../src/backends/docker/backend.js';
import { answerOf, removeTheirImages, startWith, systemOf, theirImage, under } from '../support/named-images.js';
import { lacksDocker } from '../support/requirements.js';

/** Answers each request with its time of day and the milliseconds that a sync took. It logs through /dev/stdout. */
const SERVER = String.raw`
#include <fcntl.h>
#include <netinet/in.h>
#include <stdio.h>
#include <time.h>
#include <unistd.h>
static long ms(void) { struct timespec now; clock_gettime(CLOCK_MONOTONIC, &now); return now.tv_sec * 1000 + now.tv_nsec / 1000000; }
int main(void) {
  int file = open("/data/log", O_CREAT | O_RDWR, 0600), port = socket(AF_INET, SOCK_STREAM, 0), yes = 1;
  struct sockaddr_in address = { AF_INET, htons(8080) };
  setsockopt(port, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes);
  if (file < 0 || open("/dev/stdout", O_WRONLY) < 0 || bind(port, (void *)&address, sizeof address) || listen(port, 9)) return 1;
  for (char request[4096];;) {
    int client = accept(port, 0, 0);
    read(client, request, sizeof request);
    long began = ms();
    fsync(file);
    dprintf(client, "HTTP/1.0 200 OK\r\ncontent-type: application/json\r\n\r\n[%ld,%ld]", (long)time(0), ms() - began);
    close(client);
  }
}`;

function imageWith(flags: string, last: string): Promise<string> {
  const dockerfile = `FROM $BASE AS build
    RUN apt-get update -q && apt-get install -q -y --no-install-recommends musl-tools busybox-static
    COPY server.c /
    RUN mkdir -p /image/lib && musl-gcc -w ${flags} -o /image/server /server.c && cp /lib/ld-musl-* /image/lib && cp /bin/busybox /image
    FROM scratch
    COPY --from=build /image /
    ${last}`;
  return theirImage(dockerfile, { 'server.c': SERVER });
}

const nodes = ['n1'];

describe.skipIf(await lacksDocker())('a named image without glibc', () => {
  afterAll(removeTheirImages);

  it('gets clock jumps and slow disks with musl, as a user without a name', async () => {
    const system = systemOf(
      await imageWith('', 'COPY --from=build --chown=1234 /srv /data\nUSER 1234:55\nCMD ["/server"]'),
    );
    expect((await dockerBackend.abilities(system, ['clock-jump']))['clock-jump']).toEqual({ able: true });
    await using cluster = await startWith(system);
    await under(cluster, { kind: 'power', nodes });
    await under(cluster, { kind: 'disk-slow', nodes, byMs: 200 }, () =>
      under(cluster, { kind: 'clock-jump', nodes, byMs: 3_600_000 }, async () => {
        const [seconds = 0, syncMs] = (await answerOf(cluster, '/')) as number[];
        expect(seconds - Date.now() / 1000).toBeGreaterThan(3500);
        expect(syncMs).toBeGreaterThanOrEqual(200);
      }),
    );
  });

  it('cannot read an unreadable disk, even as root', async () => {
    await using cluster = await startWith(systemOf(await imageWith('-static', 'CMD ["/server"]')));
    await under(cluster, { kind: 'disk-unreadable', nodes }, (detail) => expect(detail).toContain('server has ended'));
  });

  it.each([
    ['-static', 'CMD ["/server"]', '/server is linked statically'],
    ['', 'CMD ["/busybox", "env", "-i", "/server"]', '/server runs without LD_PRELOAD'],
  ])('gets no clock jump in vain: %s %s', async (flags, command, reason) => {
    const system = systemOf(await imageWith(flags, `VOLUME /data\n${command}`));
    const abilities = await dockerBackend.abilities(system, ['clock-jump']);
    expect(abilities['clock-jump']).toEqual({ able: false, reason: expect.stringContaining(reason) });
  });
});
