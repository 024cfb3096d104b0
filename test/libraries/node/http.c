#include "node.h"

#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <uv.h>

enum { CLIENT_PORT = 8080, MOST_BYTES = 4096 };

// A connection, which carries one request at a time.
struct request {
  uv_tcp_t socket;
  // NULL unless an answer is due.
  const char *path;
  bool has_client_left;
  size_t size;
  char text[MOST_BYTES];
};

static void (*handler)(struct request *request, const char *path);

static void on_closed(uv_handle_t *socket) {
  free(socket);
}

void answer(struct request *request, int status, const char *text) {
  char reply[2 * MOST_BYTES];
  const char *format = "HTTP/1.1 %d \r\ncontent-type: text/plain\r\ncontent-length: %zu\r\n\r\n%s";
  uv_buf_t buffer = uv_buf_init(reply, snprintf(reply, sizeof reply, format, status, strlen(text), text));
  // The socket's buffer is empty, so this fails only if the client has left.
  uv_try_write((uv_stream_t *)&request->socket, &buffer, 1);
  request->path = NULL;
  request->size = 0;
  if (request->has_client_left) uv_close((uv_handle_t *)&request->socket, on_closed);
}

static void on_space_needed(uv_handle_t *socket, size_t suggested, uv_buf_t *buffer) {
  struct request *request = (struct request *)socket;
  *buffer = uv_buf_init(request->text + request->size, MOST_BYTES - 1 - request->size);
}

static void on_read(uv_stream_t *socket, ssize_t size, const uv_buf_t *buffer) {
  struct request *request = (struct request *)socket;
  if (size == 0) return;
  if (request->path != NULL) {
    request->has_client_left = true;
    uv_read_stop(socket);
    return;
  }
  if (size < 0) return uv_close((uv_handle_t *)socket, on_closed);
  request->text[request->size += size] = 0;
  if (strstr(request->text, "\r\n\r\n") == NULL) return;
  char *rest = request->text;
  strsep(&rest, " ");
  const char *path = request->path = strsep(&rest, " ");
  unsigned ms;
  if (path == NULL) return answer(request, REFUSED, "no path");
  if (sscanf(path, "/slow-apply/%u", &ms) != 1) return handler(request, path);
  char delayed[16];
  sprintf(delayed, "%u", store_slow_down(ms));
  answer(request, DONE, delayed);
}

static void on_connection(uv_stream_t *listener, int status) {
  if (status != 0) return;
  struct request *request = calloc(1, sizeof *request);
  uv_stream_t *socket = (uv_stream_t *)&request->socket;
  uv_tcp_init(listener->loop, &request->socket);
  if (uv_accept(listener, socket) == 0) uv_read_start(socket, on_space_needed, on_read);
  else uv_close((uv_handle_t *)socket, on_closed);
}

void listen_on(uv_tcp_t *listener, int port, uv_connection_cb accept) {
  struct sockaddr_in address;
  uv_ip4_addr("0.0.0.0", port, &address);
  uv_tcp_init(uv_default_loop(), listener);
  uv_tcp_bind(listener, (struct sockaddr *)&address, 0);
  if (uv_listen((uv_stream_t *)listener, 1024, accept) != 0) die("listen");
}

void serve(void (*handle)(struct request *request, const char *path)) {
  static uv_tcp_t listener;
  handler = handle;
  signal(SIGPIPE, SIG_IGN);
  listen_on(&listener, CLIENT_PORT, on_connection);
}

const char *path_of(const struct request *request) {
  return request->path;
}

bool has_verb(const char *path, const char *verb) {
  return strncmp(path, verb, strlen(verb)) == 0;
}

bool is_command(const char *path) {
  return has_verb(path, "/read/") || has_verb(path, "/write/") || has_verb(path, "/cas/");
}

unsigned number_in(const char *path) {
  const char *name = strstr(path + 1, "/n");
  return name == NULL ? 0 : atoi(name + 2);
}
