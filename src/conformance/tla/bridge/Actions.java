package assay;

import static assay.Reflect.call;

import assay.Node.Form;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** What the syntax of the next-state relation says about its actions. */
final class Actions {
  /** Among the names in an expression: the prefix of a variable that an existential binds. */
  static final String BOUND = "\\E ";

  /** Among the names: it applies a parameter, which may be any action. */
  private static final String ANY = "*";

  final Node next;
  final Draws draws;
  /** The calls that are the alternatives of the relation, as a person would list them. */
  final Set<Node> listed = new LinkedHashSet<>();
  /** The parameters of each action that the relation can call. */
  final Map<String, List<String>> parameters = new LinkedHashMap<>();

  private final Map<Node, Set<String>> names = new HashMap<>();
  private final Map<List<Object>, Set<Integer>> indexes = new HashMap<>();
  private final Set<String> listedNames;

  Actions(Node next, Draws draws) {
    this.draws = draws;
    this.next = next;
    namesIn(next);
    listed.addAll(alternatives(next, true, new HashSet<>()));
    listedNames = listed.stream().map(node -> node.name).collect(Collectors.toCollection(
        LinkedHashSet::new));
  }

  Set<String> listedNames() {
    return listedNames;
  }

  /** The operators that an expression calls where it can assign, and the variables it binds. */
  Set<String> namesIn(Node node) {
    Set<String> found = names.get(node);
    if (found != null) {
      return found;
    }
    found = new HashSet<>();
    // Store the set before it is filled, because an operator may be recursive.
    names.put(node, found);
    Object definition = node.definition();
    if (definition != null) {
      found.addAll(namesOf(node));
      found.addAll(namesIn(node.calledBody()));
      if (node.isAction()) {
        List<String> formals = new ArrayList<>();
        List.of(formalsOf(definition)).forEach(formal -> formals.add(Node.nameOf(formal)));
        namesOf(node).forEach(name -> parameters.putIfAbsent(name, formals));
      }
    } else if (node.isParameter()) {
      found.add(ANY);
    } else if (node.form == Form.EXISTS) {
      for (Object[] variables : node.boundVariables()) {
        for (Object variable : variables) {
          found.add(BOUND + Node.nameOf(variable));
        }
      }
    }
    for (Node part : actionParts(node)) {
      found.addAll(namesIn(part));
    }
    return found;
  }

  boolean mayReach(Node node, Collection<String> wanted) {
    Set<String> found = namesIn(node);
    return !wanted.isEmpty() && (found.contains(ANY) || !Collections.disjoint(wanted, found));
  }

  /** Whether the expression is itself a call of one of these actions. */
  boolean isCall(Node node, Collection<String> wanted) {
    return node.definition() != null && !Collections.disjoint(wanted, namesOf(node));
  }

  /** The argument indexes at which every call of the action under this node has the variable. */
  Set<Integer> indexesOf(Object variable, Node node, List<String> action) {
    List<Object> key = List.of(variable, node, action);
    if (!indexes.containsKey(key)) {
      indexes.put(key, Set.of());
      indexes.put(key, findIndexes(variable, node, action));
    }
    return indexes.get(key);
  }

  private Set<Integer> findIndexes(Object variable, Node node, List<String> action) {
    Set<Integer> found = new HashSet<>();
    Object definition = node.definition();
    boolean isCall = isCall(node, action);
    if (definition != null) {
      for (int i = 0; i < node.args().size(); i++) {
        if (node.arg(i).symbol == variable) {
          Object formal = formalsOf(definition)[i];
          found.addAll(isCall ? Set.of(i) : indexesOf(formal, node.calledBody(), action));
        }
      }
      // An operator of a LET sees the variable without a parameter.
      found.addAll(isCall ? Set.of() : indexesOf(variable, node.calledBody(), action));
      return found;
    }
    boolean isFirst = true;
    for (Node part : actionParts(node)) {
      if (mayReach(part, action)) {
        if (isFirst) {
          found.addAll(indexesOf(variable, part, action));
        }
        found.retainAll(indexesOf(variable, part, action));
        isFirst = false;
      }
    }
    return found;
  }

  /** An operator that only chooses among named actions stands for these. Any other is an action. */
  private List<Node> alternatives(Node node, boolean isTop, Set<Node> open) {
    List<Node> parts = new ArrayList<>(actionParts(node));
    parts.removeIf(part -> !part.isAction());
    if (node.definition() != null) {
      Node body = node.calledBody();
      boolean expands = (isTop || isChoice(body)) && open.add(body);
      List<Node> inner = expands ? alternatives(body, isTop, open) : List.of();
      open.remove(expands ? body : null);
      return inner.isEmpty() ? List.of(node) : inner;
    }
    if (node.form == Form.AND && parts.size() > 1) {
      parts.removeIf(part -> !isTop || !isChoice(part));
    }
    List<Node> found = new ArrayList<>();
    for (Node part : parts) {
      List<Node> ofPart = alternatives(part, isTop && node.form != Form.OR, open);
      if (ofPart.isEmpty() && !isTop) {
        return List.of();
      }
      found.addAll(ofPart);
    }
    return found;
  }

  private static boolean isChoice(Node node) {
    Node inner = node;
    for (Set<Node> seen = new HashSet<>(); seen.add(inner); ) {
      if (inner.form == Form.WRAPPER || inner.form == Form.EXISTS) {
        inner = inner.arg(0);
      } else if (inner.definition() != null) {
        inner = inner.calledBody();
      }
    }
    return inner.form == Form.OR;
  }

  /** The parts of an expression. Of a call, these are the arguments that are actions. */
  private static List<Node> actionParts(Node node) {
    List<Node> parts = node.parts();
    parts.removeIf(part -> node.form == Form.CALL && !part.isAction());
    return parts;
  }

  /** An overridden operator has its own name, and that of its replacement. */
  private static List<String> namesOf(Node call) {
    return List.of(call.name, Node.nameOf(call.definition()));
  }

  private static Object[] formalsOf(Object definition) {
    return call(definition, "getParams");
  }
}
