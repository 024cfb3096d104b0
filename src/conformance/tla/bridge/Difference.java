package assay;

import assay.Value.Kind;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Where a value of TLC differs from the JSON that should match it, and by how much. */
final class Difference {
  /** Up to this many elements that differ, each is compared with each of the other side. */
  private static final int MOST_PAIRED = 10;

  /** The innermost part that differs, as ../requests.ts has it. */
  final Map<String, Object> told;
  /** About the number of atoms that differ. Two numbers count for less if they are close. */
  final double distance;

  private Difference(Map<String, Object> told, double distance) {
    this.told = told;
    this.distance = distance;
  }

  /** Compares two that do not match. The value is null if the state has no such part. */
  static Difference of(String path, Object json, Value value) {
    Difference inner = value == null || value.isAtom() ? null : ofParts(path, json, value);
    if (inner != null) {
      return inner;
    }
    var told = Json.object("path", path, "specified", value == null ? null : "" + value);
    told.put("recorded", json);
    if (value != null && value.kind == Kind.INTEGER && json instanceof Double) {
      double gap = Math.abs((Double) json - Integer.parseInt(value.text()));
      return new Difference(told, 1 - 0.5 / (1 + gap));
    }
    return new Difference(told, Math.max(atoms(json), value == null ? 0 : atoms(value.toJson())));
  }

  /** Null if the JSON does not have the form of the value. */
  private static Difference ofParts(String path, Object given, Value value) {
    if (value.kind == Kind.SET) {
      Object json = Match.unmarked(given, "#set");
      return json instanceof List ? ofElements(path, (List<?>) json, value.items(), false) : null;
    }
    Object json = Match.unmarked(Match.unmarked(given, "#map"), "#tup");
    if (json instanceof Map) {
      return ofKeys(path, value, entriesOf((Map<?, ?>) json, value));
    }
    if (!(json instanceof List)) {
      return null;
    }
    List<?> items = (List<?>) json;
    boolean isList = value.isIndexedFrom(1) || value.isIndexedFrom(0);
    boolean isMarked = given instanceof Map && Json.field(given, "#map") != null;
    if (isList && !isMarked) {
      int first = value.isIndexedFrom(1) ? 1 : 0;
      Map<String, Object> byIndex = new LinkedHashMap<>();
      items.forEach(item -> byIndex.put("" + (first + byIndex.size()), item));
      return ofKeys(path, value, entriesOf(byIndex, value));
    }
    if (items.stream().allMatch(item -> item instanceof List && ((List<?>) item).size() == 2)) {
      return ofKeys(path, value, entriesOfPairs(items, value));
    }
    return isBag(value) ? ofElements(path, items, repeated(value), true) : null;
  }

  /** A recorded item of a function. */
  private static final class Entry {
    /** The index of its key in the function, or -1. */
    final int index;

    final String selector;
    final Object json;

    Entry(int index, String selector, Object json) {
      this.index = index;
      this.selector = selector;
      this.json = json;
    }
  }

  private static List<Entry> entriesOf(Map<?, ?> json, Value function) {
    boolean isRecord = Reflect.is(function.raw, "RecordValue");
    List<Entry> entries = new ArrayList<>();
    json.forEach((name, item) -> {
      String selector = isRecord ? "." + name : "[" + name + "]";
      entries.add(new Entry(Match.indexOf((String) name, function), selector, item));
    });
    return entries;
  }

  private static List<Entry> entriesOfPairs(List<?> pairs, Value function) {
    List<Entry> entries = new ArrayList<>();
    for (Object each : pairs) {
      List<?> pair = (List<?>) each;
      String selector = "[" + Json.write(pair.get(0)) + "]";
      entries.add(new Entry(indexOf(pair.get(0), function.keys()), selector, pair.get(1)));
    }
    return entries;
  }

  private static Difference ofKeys(String path, Value function, List<Entry> entries) {
    List<Difference> parts = new ArrayList<>();
    boolean[] isRecorded = new boolean[function.keys().size()];
    for (Entry entry : entries) {
      if (entry.index < 0) {
        parts.add(of(path + entry.selector, entry.json, null));
        continue;
      }
      isRecorded[entry.index] = true;
      Value item = function.items().get(entry.index);
      if (!Match.WHOLE.test(entry.json, item)) {
        parts.add(of(path + function.selector(entry.index), entry.json, item));
      }
    }
    for (int index = 0; index < isRecorded.length; index++) {
      if (!isRecorded[index]) {
        Value item = function.items().get(index);
        var told = Json.object("path", path + function.selector(index), "specified", "" + item);
        parts.add(new Difference(told, atoms(item.toJson())));
      }
    }
    double distance = parts.stream().mapToDouble(part -> part.distance).sum();
    return parts.isEmpty() ? null : new Difference(parts.get(0).told, distance);
  }

  /** If it counts, a repeated element needs as many on the other side, as in a bag. */
  private static Difference ofElements(
      String path, List<?> json, List<Value> elements, boolean counts) {
    List<Object> recorded = new ArrayList<>();
    List<Value> specified = new ArrayList<>(elements);
    for (Object item : json) {
      int index = indexOf(item, specified);
      if (index >= 0) {
        specified.remove(index);
      } else if (counts || indexOf(item, elements) < 0) {
        recorded.add(item);
      }
    }
    var told =
        Json.object(
            "path", path,
            "onlyRecorded", recorded,
            "onlySpecified", specified.stream().map(Value::toString).collect(Collectors.toList()));
    return new Difference(told, distanceOf(recorded, specified));
  }

  /** Pairs each recorded element with the nearest that is left. */
  private static double distanceOf(List<Object> recorded, List<Value> specified) {
    boolean pairs = Math.max(recorded.size(), specified.size()) <= MOST_PAIRED;
    List<Value> left = new ArrayList<>(specified);
    double distance = 0;
    for (Object item : recorded) {
      if (!pairs || left.isEmpty()) {
        distance += atoms(item);
        continue;
      }
      double[] distances = left.stream().mapToDouble(each -> of("", item, each).distance).toArray();
      int nearest =
          IntStream.range(0, distances.length).boxed()
              .min(Comparator.comparingDouble(index -> distances[index]))
              .orElseThrow();
      distance += distances[nearest];
      left.remove(nearest);
    }
    return distance + left.stream().mapToInt(each -> atoms(each.toJson())).sum();
  }

  private static boolean isBag(Value function) {
    return !Reflect.is(function.raw, "RecordValue")
        && function.items().stream()
            .allMatch(item -> item.kind == Kind.INTEGER && item.text().matches("[1-9]\\d{0,3}"));
  }

  private static List<Value> repeated(Value bag) {
    List<Value> elements = new ArrayList<>();
    for (int index = 0; index < bag.keys().size(); index++) {
      for (int left = Integer.parseInt(bag.items().get(index).text()); left > 0; left--) {
        elements.add(bag.keys().get(index));
      }
    }
    return elements;
  }

  private static int indexOf(Object json, List<Value> values) {
    return IntStream.range(0, values.size())
        .filter(index -> Match.WHOLE.test(json, values.get(index)))
        .findFirst()
        .orElse(-1);
  }

  private static int atoms(Object json) {
    Object parts = json instanceof Map ? new ArrayList<>(((Map<?, ?>) json).values()) : json;
    return parts instanceof List
        ? Math.max(1, ((List<?>) parts).stream().mapToInt(Difference::atoms).sum())
        : 1;
  }
}
