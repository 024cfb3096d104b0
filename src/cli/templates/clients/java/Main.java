import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads Assay's requests from stdin, and prints the answers. Your own code goes into Client. */
final class Main {
  private static final Pattern SIGN = Pattern.compile("\"(?:[^\"\\\\]++|\\\\.)*+\"|[\\[\\]{},:]");

  public static void main(String[] args) throws IOException {
    Map<String, Client> clients = new HashMap<>();
    Executor threads = Executors.newCachedThreadPool();
    var stdin = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    say("{\"type\":\"ready\"}");
    for (String line = stdin.readLine(); line != null; line = stdin.readLine()) {
      Map<String, String> request = new HashMap<>();
      for (var parts = parts(line).iterator(); parts.hasNext(); ) {
        request.put(text(parts.next()), parts.next());
      }
      if (request.containsKey("close")) {
        threads.execute(clients.remove(request.get("close"))::close);
        continue;
      }
      Client client = clients.computeIfAbsent(request.get("client"), name -> new Client());
      long timeoutMs = Long.parseLong(request.get("timeoutMs"));
      CompletableFuture.supplyAsync(() -> attempt(client, request), threads)
          .completeOnTimeout(unknown("timeout"), timeoutMs, MILLISECONDS)
          .thenAccept(answer -> say("{\"id\":" + request.get("id") + "," + answer + "}"));
    }
    System.exit(0);
  }

  private static String attempt(Client client, Map<String, String> request) {
    try {
      return client.perform(request);
    } catch (Exception error) {
      return unknown(error.toString());
    } catch (Error error) {
      // Report errors such as a missing class, which the future would otherwise hide.
      error.printStackTrace();
      Runtime.getRuntime().halt(1);
      throw error;
    }
  }

  private static void say(String line) {
    System.out.writeBytes((line + "\n").getBytes(UTF_8));
    System.out.flush();
  }

  static String ok() {
    return "\"type\":\"ok\"";
  }

  static String ok(String json) {
    return ok() + ",\"value\":" + json.replace('\n', ' ');
  }

  static String fail(String error) {
    return "\"type\":\"fail\",\"error\":\"" + error.replaceAll("[\"\\\\\\p{Cntrl}]", " ") + "\"";
  }

  static String unknown(String error) {
    return fail(error).replaceFirst("fail", "unknown");
  }

  /** The items of a JSON list, or the names and values of an object, as JSON texts. */
  static List<String> parts(String json) {
    List<String> parts = new ArrayList<>();
    int depth = 0;
    int start = 1;
    for (Matcher sign = SIGN.matcher(json); sign.find(); ) {
      char c = json.charAt(sign.start());
      if (depth == 1 && ",:]}".indexOf(c) >= 0 && sign.start() > start) {
        parts.add(json.substring(start, sign.start()));
        start = sign.end();
      }
      depth += c == '[' || c == '{' ? 1 : c == ']' || c == '}' ? -1 : 0;
    }
    return parts;
  }

  /** A JSON string without its quotes. Escapes stay as they are. */
  static String text(String json) {
    return json.substring(1, json.length() - 1);
  }
}
