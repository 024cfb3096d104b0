/**
 * A small HTTP server for JSON, in one thread. Python's own takes longer to import than the library, and starts a thread
 * for each connection.
 */
export const HTTP_LOOP_SCRIPT = String.raw`
import json, re, select, socket, threading

class Connection:
    def __init__(self, accepted):
        self.socket, self.received, self.lock = accepted, b'', threading.Lock()

    def receive(self):
        """Returns whether the client is still there."""
        try:
            more = self.socket.recv(65536)
        except OSError:
            return False
        self.received += more
        return bool(more)

    def take_request(self):
        """Returns the path and the body, or None if a part is still missing."""
        head, ended, rest = self.received.partition(b'\r\n\r\n')
        stated = re.search(rb'(?im)^content-length: *(\d+)', head)
        length = int(stated[1]) if stated else 0
        if not ended or len(rest) < length: return None
        self.received = rest[length:]
        return head.split()[1].decode(), json.loads(rest[:length] or 'null')

    def answer(self, status, body):
        data = json.dumps(body).encode()
        head = b'HTTP/1.1 %d \r\nContent-Type: application/json\r\nContent-Length: %d\r\n\r\n' % (status, len(data))
        with self.lock:
            try:
                self.socket.sendall(head + data)
            except OSError:
                pass  # The client has given up.

    def close(self):
        with self.lock: self.socket.close()

def serve_http(port, serve):
    """Calls serve(path, body, answer) for each request. Any thread may then call answer(status, body)."""
    listener = socket.create_server(('0.0.0.0', port))
    connections, poll = {}, select.poll()
    poll.register(listener, select.POLLIN)
    while True:
        for number, _ in poll.poll():
            connection = connections.get(number)
            if connection is None:
                accepted = listener.accept()[0]
                connections[accepted.fileno()] = Connection(accepted)
                poll.register(accepted, select.POLLIN)
            elif not connection.receive():
                poll.unregister(number)
                connections.pop(number).close()
            elif request := connection.take_request():
                serve(*request, connection.answer)
`;
