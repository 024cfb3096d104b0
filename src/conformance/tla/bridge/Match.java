package assay;

import assay.Value.Kind;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.regex.Pattern;

/**
 * Compares JSON with a value of TLC. TLA+ has no types that could say whether an array is a set or
 * a sequence, so the value decides how the JSON is read.
 */
enum Match {
  /** For the state: the JSON has the whole value. */
  WHOLE,
  /** For arguments: a record may leave out fields. */
  SOME_FIELDS;

  private static final Pattern NOTHING = Pattern.compile("(?i)nil|null|none");

  boolean test(Object json, Value value) {
    switch (value.kind) {
      case BOOLEAN:
        return Boolean.valueOf(value.isTrue()).equals(json);
      case INTEGER:
        return json instanceof Double
            ? (Double) json == Integer.parseInt(value.text())
            : json instanceof Map && value.text().equals(unmarked(json, "#bigint"));
      case SET:
        Object elements = unmarked(json, "#set");
        return elements instanceof List && isSet((List<?>) elements, value.items());
      case FUNCTION:
        return isFunction(json, value);
      default:
        return json == null ? NOTHING.matcher(value.text()).matches() : value.text().equals(json);
    }
  }

  /** Finds the key that a property name or a selector of a path means. Returns -1 for none. */
  static int indexOf(String name, Value function) {
    List<Value> keys = function.keys();
    for (int i = 0; i < keys.size(); i++) {
      Value key = keys.get(i);
      boolean isText = key.kind == Kind.STRING || key.kind == Kind.MODEL_VALUE;
      if (isText ? key.text().equals(name) : bare(key.toString()).equals(bare(name))) {
        return i;
      }
    }
    return -1;
  }

  /** Removes a mark of the Informal Trace Format, such as {"#set": [1]}. */
  static Object unmarked(Object json, String mark) {
    boolean isMarked = json instanceof Map && ((Map<?, ?>) json).containsKey(mark);
    return isMarked ? Json.field(json, mark) : json;
  }

  /**
   * Makes {@code <<1, "a">>} and {@code [1,"a"]} the same text.
   */
  private static String bare(String key) {
    String brackets = key.replace("<<", "[").replace(">>", "]").replace('{', '[').replace('}', ']');
    return brackets.replace("TRUE", "true").replace("FALSE", "false").replaceAll("[\\s\"]", "");
  }

  private boolean isFunction(Object given, Value function) {
    Object json = unmarked(unmarked(given, "#map"), "#tup");
    List<?> items = inOrder(json, function);
    if (items != null && areItems(items, function.items())) {
      return true;
    }
    if (json instanceof Map) {
      return this == SOME_FIELDS && hasFields((Map<?, ?>) json, function);
    }
    boolean isList = function.isIndexedFrom(0) || function.isIndexedFrom(1);
    return json instanceof List
        && (arePairs((List<?>) json, function) || !isList && isBag((List<?>) json, function));
  }

  /** The JSON for each key of the function, if it is an object or array with just these keys. */
  private static List<?> inOrder(Object json, Value function) {
    int size = function.keys().size();
    if (json instanceof List) {
      boolean isList = function.isIndexedFrom(1) || function.isIndexedFrom(0);
      return isList && ((List<?>) json).size() == size ? (List<?>) json : null;
    }
    if (!(json instanceof Map) || ((Map<?, ?>) json).size() != size) {
      return null;
    }
    var byIndex = new TreeMap<Integer, Object>();
    ((Map<?, ?>) json).forEach((name, item) -> byIndex.put(indexOf((String) name, function), item));
    return byIndex.size() < size || byIndex.containsKey(-1)
        ? null
        : new ArrayList<>(byIndex.values());
  }

  private boolean areItems(List<?> json, List<Value> items) {
    for (int i = 0; i < items.size(); i++) {
      if (!test(json.get(i), items.get(i))) {
        return false;
      }
    }
    return true;
  }

  private boolean hasFields(Map<?, ?> json, Value record) {
    for (Map.Entry<?, ?> field : json.entrySet()) {
      int index = indexOf((String) field.getKey(), record);
      if (index < 0 || !test(field.getValue(), record.items().get(index))) {
        return false;
      }
    }
    return Reflect.is(record.raw, "RecordValue");
  }

  private boolean isSet(List<?> json, List<Value> elements) {
    int[] times = tally(json, elements.size(), (item, index) -> test(item, elements.get(index)));
    return times != null && Arrays.stream(times).allMatch(each -> each > 0);
  }

  private boolean arePairs(List<?> json, Value function) {
    BiPredicate<Object, Integer> isPair =
        (item, index) ->
            item instanceof List
                && ((List<?>) item).size() == 2
                && test(((List<?>) item).get(0), function.keys().get(index))
                && test(((List<?>) item).get(1), function.items().get(index));
    int[] times = tally(json, function.keys().size(), isPair);
    return times != null && Arrays.stream(times).allMatch(each -> each == 1);
  }

  private boolean isBag(List<?> json, Value bag) {
    List<Value> keys = bag.keys();
    int[] times = tally(json, keys.size(), (item, index) -> test(item, keys.get(index)));
    for (int i = 0; times != null && i < times.length; i++) {
      if (!test((double) times[i], bag.items().get(i))) {
        return false;
      }
    }
    return times != null;
  }

  /**
   * Counts the items that fit each of {@code size} indexes. Returns null if one fits none. Each
   * search begins after the last hit, so the time is linear if both sides have the same order.
   */
  private static int[] tally(List<?> items, int size, BiPredicate<Object, Integer> fits) {
    int[] times = new int[size];
    int index = -1;
    for (Object item : items) {
      int tried = 0;
      do {
        if (tried++ == size) {
          return null;
        }
        index = (index + 1) % size;
      } while (!fits.test(item, index));
      times[index]++;
    }
    return times;
  }
}
