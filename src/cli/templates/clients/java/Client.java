import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.util.Map;

/** Performs one operation at a time. TODO: keep your library's connection here, and call it. */
final class Client {
  // Assay sends these only if the adapter lists them in client.answers.
  // The value of a status is like {"role":"leader","term":3,"commitIndex":41}.
  // For the others, the key is the node. A change has a value like {"change":"remove"}.
  private static final Map<String, String> PATHS =
      Map.of("status", "/status", "changeMembership", "/admin", "transferLeadership", "/admin");

  /** Returns "fail" only if the operation surely had no effect. An exception means "unknown". */
  String perform(Map<String, String> request) throws Exception {
    // Each field is a JSON text. For a cas, Main.parts(value) gives the expected and the new value.
    String value = request.getOrDefault("value", "null");
    String key = request.getOrDefault("key", "null");
    byte[] operation =
        ("{\"f\":" + request.get("f") + ",\"key\":" + key + ",\"value\":" + value + "}")
            .getBytes(UTF_8);
    int timeoutMs = Integer.parseInt(request.get("timeoutMs"));
    String name = Main.text(request.get("f"));
    boolean isStatus = name.equals("status");
    String answer = Main.fail("no node was reached");
    for (String node : Main.parts(request.get("nodes"))) {
      URI uri = URI.create("http://" + Main.text(node) + PATHS.getOrDefault(name, "/"));
      var http = (HttpURLConnection) uri.toURL().openConnection();
      http.setConnectTimeout(timeoutMs);
      http.setReadTimeout(timeoutMs);
      if (!isStatus) {
        http.setDoOutput(true);
        // Without this, Java sends a request again if the connection breaks.
        http.setFixedLengthStreamingMode(operation.length);
      }
      try {
        http.connect();
      } catch (IOException error) {
        continue;
      }
      if (!isStatus) {
        http.getOutputStream().write(operation);
      }
      int status = http.getResponseCode();
      String at = ",\"node\":" + node;
      if (status == 200) {
        String body = new String(http.getInputStream().readAllBytes(), UTF_8);
        return (isStatus || name.equals("read") ? Main.ok(body) : Main.ok()) + at;
      } else if (status == 409) {
        return Main.fail("cas-mismatch") + at;
      } else if (status != 503) {
        return Main.unknown("status " + status) + at;
      }
      answer = Main.fail("refused") + at;
    }
    return answer;
  }

  /** TODO: close the connection. An operation that has timed out may still be using it. */
  void close() {}
}
