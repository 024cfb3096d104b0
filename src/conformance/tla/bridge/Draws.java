package assay;

import static assay.Reflect.call;
import static assay.Reflect.get;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Finds the calls of RandomElement and its like. TLC draws one of the values that they allow, and
 * never tries the others.
 */
final class Draws {
  private static final List<String> MODULES = List.of("TLC", "Randomization");

  private final Map<Node, Optional<Node>> found = new HashMap<>();
  /** A call that has a part in the constants or the first states, and one in the steps. */
  private final Node atStart;

  private final Node inSteps;
  private Node made;

  Draws(Tlc tlc) {
    List<Node> roots = new ArrayList<>(tlc.initialPredicates());
    Map<String, String> overrides = call(tlc.tool("getModelConfig"), "getOverrides");
    overrides.values().stream().sorted().map(tlc::bodyOf).forEach(roots::add);
    // An action that replaces another counts only once it is taken.
    roots.removeIf(root -> root == null || root.unwrapped().isAction());
    atStart = roots.stream().map(this::in).filter(node -> node != null).findFirst().orElse(null);
    Object next = tlc.tool("getNextStateSpec");
    inSteps = next == null ? null : in(tlc.node(get(next, "pred")));
    forget();
  }

  /** The place of a call in the specification. Null if it has none. */
  Object anywhere() {
    return locationOf(atStart == null ? inSteps : atStart);
  }

  /** The place of a call in what TLC has evaluated for this trace. Null if there was none. */
  Object made() {
    return locationOf(made);
  }

  /** Notes that TLC evaluates a part of the next-state relation. */
  void note(Node evaluated) {
    if (made == null && inSteps != null) {
      made = in(evaluated);
    }
  }

  /** Begins another trace. */
  void forget() {
    made = atStart;
  }

  private Node in(Node node) {
    return found
        .computeIfAbsent(node, key -> Optional.ofNullable(node.find(Draws::isDraw)))
        .orElse(null);
  }

  private static boolean isDraw(Node node) {
    Node body = node.name.contains("Random") ? node.calledBody() : null;
    return body != null && MODULES.contains("" + body.unwrapped().location().get("module"));
  }

  private static Object locationOf(Node node) {
    return node == null ? null : node.location();
  }
}
