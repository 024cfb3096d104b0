// Writes to a peer that is alive, with a TCP_USER_TIMEOUT of 2 s. The peer reads once a second for 5 s, and then stops.
#include <arpa/inet.h>
#include <errno.h>
#include <netinet/tcp.h>
#include <stdio.h>
#include <unistd.h>

int main(void) {
  static char bytes[65536];
  struct sockaddr_in address = {.sin_family = AF_INET, .sin_addr = {htonl(INADDR_LOOPBACK)}};
  socklen_t size = sizeof address;
  int listener = socket(AF_INET, SOCK_STREAM, 0), writer = socket(AF_INET, SOCK_STREAM, 0), timeout_ms = 2000;
  if (bind(listener, (void *)&address, size) || listen(listener, 1)) return 1;
  if (setsockopt(writer, IPPROTO_TCP, TCP_USER_TIMEOUT, &timeout_ms, sizeof timeout_ms)) return 1;
  if (getsockname(listener, (void *)&address, &size) || connect(writer, (void *)&address, size)) return 1;
  int reader = accept(listener, NULL, NULL), second = 0;
  for (; second < 20; second++) {
    while (second <= 5 && recv(reader, bytes, sizeof bytes, MSG_DONTWAIT) > 0) continue;
    while (send(writer, bytes, sizeof bytes, MSG_DONTWAIT | MSG_NOSIGNAL) > 0) continue;
    if (errno != EAGAIN) break;
    sleep(1);
  }
  fprintf(stderr, "%s after %d s\n", errno == ETIMEDOUT ? "timed out" : "still blocked", second);
  return 0;
}
