package assay;

import static assay.Reflect.call;
import static assay.Reflect.get;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** A value of TLC. Records, sequences and bags are functions, as in TLA+. */
final class Value {
  enum Kind {
    BOOLEAN, INTEGER, STRING, MODEL_VALUE, FUNCTION, SET
  }

  private static final Map<String, Kind> KINDS =
      Map.of(
          "BoolValue", Kind.BOOLEAN,
          "IntValue", Kind.INTEGER,
          "StringValue", Kind.STRING,
          "ModelValue", Kind.MODEL_VALUE,
          "TupleValue", Kind.FUNCTION,
          "RecordValue", Kind.FUNCTION,
          "FcnRcdValue", Kind.FUNCTION,
          "FcnLambdaValue", Kind.FUNCTION);

  /** Any start of a fingerprint will do, except 0. */
  private static final long SEED = 0x911498ae0e66bad6L;

  final Object raw;
  final Kind kind;
  private List<Value> keys;
  private List<Value> items;

  Value(Object raw) {
    this.raw = raw;
    kind = KINDS.getOrDefault(raw.getClass().getSimpleName(), Kind.SET);
  }

  boolean isAtom() {
    return kind != Kind.FUNCTION && kind != Kind.SET;
  }

  /** An atom's text, without quotes. */
  String text() {
    return get(raw, "val").toString();
  }

  boolean isTrue() {
    return kind == Kind.BOOLEAN && Reflect.<Boolean>get(raw, "val");
  }

  /** The domain of a function. */
  List<Value> keys() {
    items();
    return keys;
  }

  /** The elements of a set, or the values of a function in the order of its keys. */
  List<Value> items() {
    if (items == null && kind == Kind.FUNCTION) {
      Object function = call(call(raw, "toFcnRcd"), "normalize");
      keys = wrapped(call(function, "getDomainAsValues"));
      items = wrapped(get(function, "values"));
    } else if (items == null) {
      Object set = call(raw, "toSetEnum");
      if (set == null) {
        throw new Reflect.TlcException(new Exception("it cannot list the elements of " + this));
      }
      items = wrapped(call(get(call(set, "normalize"), "elems"), "toArray"));
    }
    return items;
  }

  /**
   * Whether this is a function whose domain is the integers from {@code first} on.
   */
  boolean isIndexedFrom(int first) {
    int index = first;
    for (Value key : keys()) {
      if (key.kind != Kind.INTEGER || Reflect.<Integer>get(key.raw, "val") != index++) {
        return false;
      }
    }
    return true;
  }

  long fingerprint() {
    return call(raw, "fingerPrint", SEED);
  }

  /** How a path selects the item at this index of a function: ".term" or "[n1]". */
  String selector(int index) {
    Value key = keys().get(index);
    return Reflect.is(raw, "RecordValue") ? "." + key.text() : "[" + key + "]";
  }

  /** Adds how this value differs from an earlier one, as in "log[n1] = ..." or "sent gains ...". */
  void addChanges(Value earlier, String path, List<String> changes) {
    if (raw == earlier.raw || fingerprint() == earlier.fingerprint()) {
      return;
    }
    if (kind == Kind.SET && earlier.kind == Kind.SET) {
      addMissing(path + " gains ", earlier, changes);
      earlier.addMissing(path + " loses ", this, changes);
    } else if (kind == Kind.FUNCTION && earlier.kind == Kind.FUNCTION && hasKeysOf(earlier)) {
      Map<Long, Integer> indexes = indexesOf(earlier.keys());
      for (int i = 0; i < keys().size(); i++) {
        Integer index = indexes.get(keys.get(i).fingerprint());
        if (index == null) {
          changes.add(path + selector(i) + " = " + items.get(i));
        } else {
          items.get(i).addChanges(earlier.items.get(index), path + selector(i), changes);
        }
      }
    } else {
      changes.add(path + " = " + this);
    }
  }

  /** The value as plain JSON. */
  Object toJson() {
    if (isAtom()) {
      return kind == Kind.BOOLEAN || kind == Kind.INTEGER ? get(raw, "val") : text();
    }
    if (kind == Kind.SET || isIndexedFrom(1)) {
      return items().stream().map(Value::toJson).collect(Collectors.toList());
    }
    var object = new LinkedHashMap<String, Object>();
    for (int i = 0; i < keys.size(); i++) {
      Value key = keys.get(i);
      object.put(key.isAtom() ? key.text() : key.toString(), items.get(i).toJson());
    }
    return object;
  }

  @Override
  public String toString() {
    return raw.toString();
  }

  private boolean hasKeysOf(Value other) {
    return indexesOf(keys()).keySet().containsAll(indexesOf(other.keys()).keySet());
  }

  private void addMissing(String start, Value other, List<String> changes) {
    Map<Long, Integer> present = indexesOf(other.items());
    String missing =
        items().stream()
            .filter(item -> !present.containsKey(item.fingerprint()))
            .map(Value::toString)
            .collect(Collectors.joining(", "));
    if (!missing.isEmpty()) {
      changes.add(start + missing);
    }
  }

  private static Map<Long, Integer> indexesOf(List<Value> values) {
    var indexes = new LinkedHashMap<Long, Integer>();
    for (int i = 0; i < values.size(); i++) {
      indexes.put(values.get(i).fingerprint(), i);
    }
    return indexes;
  }

  private static List<Value> wrapped(Object[] raws) {
    List<Value> values = new ArrayList<>(raws.length);
    for (Object raw : raws) {
      values.add(new Value(raw));
    }
    return values;
  }
}
