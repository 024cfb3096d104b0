package assay;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Reads what JSON.stringify writes, as maps, lists, strings, doubles, booleans and null. */
final class Json {
  private final String text;
  private int at;

  private Json(String text) {
    this.text = text;
  }

  static Object parse(String text) {
    return new Json(text).value();
  }

  /** Builds an object from alternating names and values. It leaves out values that are null. */
  static Map<String, Object> object(Object... fields) {
    var object = new LinkedHashMap<String, Object>();
    for (int i = 0; i < fields.length; i += 2) {
      if (fields[i + 1] != null) {
        object.put((String) fields[i], fields[i + 1]);
      }
    }
    return object;
  }

  @SuppressWarnings("unchecked")
  static <T> T field(Object object, String name) {
    return (T) ((Map<?, ?>) object).get(name);
  }

  static int integer(Object object, String name) {
    return Json.<Number>field(object, name).intValue();
  }

  static String write(Object json) {
    if (json instanceof Map) {
      return ((Map<?, ?>) json).entrySet().stream()
          .map(field -> write(field.getKey()) + ":" + write(field.getValue()))
          .collect(Collectors.joining(",", "{", "}"));
    }
    if (json instanceof Collection) {
      return ((Collection<?>) json).stream()
          .map(Json::write)
          .collect(Collectors.joining(",", "[", "]"));
    }
    if (json instanceof Double && (Double) json == ((Double) json).longValue()) {
      return String.valueOf(((Double) json).longValue());
    }
    if (!(json instanceof String)) {
      return String.valueOf(json);
    }
    var quoted = new StringBuilder("\"");
    for (char next : ((String) json).toCharArray()) {
      if (next < ' ' || next > '~' || next == '"' || next == '\\') {
        quoted.append(String.format("\\u%04x", (int) next));
      } else {
        quoted.append(next);
      }
    }
    return quoted.append('"').toString();
  }

  private Object value() {
    if (skips('{')) {
      var object = new LinkedHashMap<String, Object>();
      while (!skips('}')) {
        skips(',');
        String name = (String) value();
        skips(':');
        object.put(name, value());
      }
      return object;
    }
    if (skips('[')) {
      List<Object> array = new ArrayList<>();
      while (!skips(']')) {
        skips(',');
        array.add(value());
      }
      return array;
    }
    return skips('"') ? string() : word();
  }

  private String string() {
    var string = new StringBuilder();
    while (!skips('"')) {
      if (!skips('\\')) {
        string.append(text.charAt(at++));
      } else if (skips('u')) {
        string.append((char) Integer.parseInt(text.substring(at, at + 4), 16));
        at += 4;
      } else {
        string.append("\b\f\n\r\t\"\\/".charAt("bfnrt\"\\/".indexOf(text.charAt(at++))));
      }
    }
    return string.toString();
  }

  private Object word() {
    int start = at;
    while (at < text.length() && ",]}".indexOf(text.charAt(at)) < 0) {
      at++;
    }
    String word = text.substring(start, at);
    if (word.equals("true") || word.equals("false")) {
      return Boolean.valueOf(word);
    }
    return word.equals("null") ? null : Double.valueOf(word);
  }

  private boolean skips(char expected) {
    boolean isNext = text.charAt(at) == expected;
    at += isNext ? 1 : 0;
    return isNext;
  }
}
