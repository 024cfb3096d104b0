package kv;

import com.fasterxml.Json;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executors;
import org.example.raft.Log;

/** The server of ../../systems/races.ts. With the argument `cas`, it leaves its monitor too early. */
public class Races {
  private final Map<String, String> values = new HashMap<>();

  synchronized String get(String key) {
    return values.getOrDefault(key, "null");
  }

  synchronized void put(String key, String value) {
    Log.append();
    values.put(key, value);
  }

  String apply(String function, String key, String from, String to) {
    if (!function.equals("write") && !function.equals("cas")) {
      return get(key);
    }
    boolean applies = function.equals("write") || get(key).equals(from);
    if (applies) {
      put(key, to);
    }
    return Json.of(applies);
  }

  void serve(Socket socket, Object guard) {
    try (socket) {
      var in = new BufferedReader(new InputStreamReader(socket.getInputStream()));
      for (String line; (line = in.readLine()) != null; ) {
        if (!line.startsWith("GET")) {
          continue;
        }
        String[] words = line.split("[=& ]");
        String body;
        synchronized (guard) {
          body = apply(words[2], words[4], words[6], words[8]);
        }
        String head = "HTTP/1.1 200 OK\r\nContent-Type: application/json\r\nContent-Length: ";
        socket.getOutputStream().write((head + body.length() + "\r\n\r\n" + body).getBytes());
      }
    } catch (IOException closed) {
      // The client has left.
    }
  }

  void takeSnapshot() {}

  public static void main(String[] args) throws IOException {
    var store = new Races();
    var pool = Executors.newCachedThreadPool();
    for (var server = new ServerSocket(8080); ; ) {
      Socket socket = server.accept();
      pool.execute(() -> store.serve(socket, args[0].equals("cas") ? socket : store));
    }
  }
}
