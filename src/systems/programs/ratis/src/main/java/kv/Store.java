package kv;

import java.util.Map;
import java.util.TreeMap;

/** The replicated data. Values are JSON texts. Replace this class with your own application. */
final class Store {
  private final Map<String, String> values = new TreeMap<>();

  /** A hash of all requests, so that the digest also shows a wrong one that was overwritten. */
  private long history;

  /** The inverse of {@link #serialize}. */
  static Store parse(String text) {
    var store = new Store();
    String[] words = text.split("[ \n]");
    store.history = Long.parseLong(words[0]);
    for (int i = 1; i < words.length; i += 2) {
      store.values.put(words[i], words[i + 1]);
    }
    return store;
  }

  String serialize() {
    var text = new StringBuilder(history + "\n");
    values.forEach((key, value) -> text.append(key).append(' ').append(value).append('\n'));
    return text.toString();
  }

  String digest() {
    return Integer.toHexString(serialize().hashCode());
  }

  String read(String key) {
    return values.getOrDefault(key, "null");
  }

  /** Executes a client's read, write, cas or append, and returns the answer. */
  String execute(String request) {
    history = history * 1_000_003 + request.hashCode();
    String[] words = request.split(" ");
    String key = words[1];
    String old = read(key);
    if (words[0].equals("read")) {
      return "ok " + old;
    }
    String value = words[words.length - 1];
    if (words[0].equals("cas") && !old.equals(words[2])) {
      return "mismatch";
    }
    if (words[0].equals("append")) {
      boolean hasElements = old.startsWith("[") && !old.equals("[]");
      value = (hasElements ? old.substring(0, old.length() - 1) + "," : "[") + value + "]";
    }
    if (value.equals("null")) {
      values.remove(key);
    } else {
      values.put(key, value);
    }
    return "ok";
  }
}
