import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.HashMap;
import java.util.Map;

/** Counters that lose increments, because the lock is released between load and save. */
final class Server {
  private static final Map<String, Long> counts = new HashMap<>();

  static synchronized long load(String key) {
    return counts.getOrDefault(key, 0L);
  }

  static synchronized void save(String key, long count) {
    counts.put(key, count);
  }

  static void serve(Socket socket) {
    try (var lines = new BufferedReader(new InputStreamReader(socket.getInputStream()))) {
      for (String line; (line = lines.readLine()) != null; ) {
        String[] words = line.split(" ");
        long amount = Long.parseLong(words[1]);
        long count = load(words[0]);
        if (amount != 0) {
          save(words[0], count + amount);
        }
        socket.getOutputStream().write((count + "\n").getBytes());
      }
    } catch (IOException expected) {
      // The client has gone.
    }
  }

  public static void main(String[] args) throws IOException {
    try (var listener = new ServerSocket(8080, 0, InetAddress.getLoopbackAddress())) {
      while (true) {
        Socket socket = listener.accept();
        new Thread(() -> serve(socket)).start();
      }
    }
  }
}
