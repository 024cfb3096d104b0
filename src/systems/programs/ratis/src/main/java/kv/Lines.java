package kv;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.UnaryOperator;

/** Requests and answers as lines over TCP. */
final class Lines {
  private static final int BACKLOG = 1024;

  private Lines() {}

  /** Answers each line that arrives at the port, for ever. */
  static void serve(int port, UnaryOperator<String> answer) {
    ExecutorService threads = Executors.newCachedThreadPool();
    try (var listener = new ServerSocket(port, BACKLOG)) {
      while (true) {
        Socket socket = listener.accept();
        threads.execute(() -> converse(socket, answer));
      }
    } catch (IOException error) {
      Server.exit(error);
    }
  }

  private static void converse(Socket socket, UnaryOperator<String> answer) {
    try (socket) {
      var input = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
      var line = new StringBuilder();
      // readLine would also return a line that was cut off, which could look like another request.
      for (int next = input.read(); next >= 0; next = input.read()) {
        if (next == '\n') {
          String text = answer.apply(line.toString()).replace('\n', ' ');
          socket.getOutputStream().write((text + "\n").getBytes(UTF_8));
          line.setLength(0);
        } else {
          line.append((char) next);
        }
      }
    } catch (IOException expected) {
      // The client has gone.
    }
  }
}
