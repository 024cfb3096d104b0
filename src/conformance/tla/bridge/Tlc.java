package assay;

import static assay.Reflect.call;
import static assay.Reflect.create;
import static assay.Reflect.get;

import java.lang.reflect.Array;
import java.lang.reflect.Proxy;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * One copy of TLC with one specification. TLC keeps a specification in static fields, so each copy
 * has a class loader of its own. States, contexts and actions are TLC's objects.
 */
final class Tlc {
  /** Gets each state of a run that satisfies the constraints. */
  interface Observer {
    /** A first state has null before it. */
    void observe(Object before, Object after, boolean isNew);
  }

  private final ClassLoader loader;
  private final Object resolver;
  private final Map<String, Class<?>> types = new HashMap<>();
  private final Map<Object, Node> nodes = new IdentityHashMap<>();
  private Object tool;

  /** Creates a copy that looks for modules in these folders, in their order. */
  Tlc(URL[] jars, List<String> folders) {
    loader = new URLClassLoader(jars, ClassLoader.getPlatformClassLoader());
    Thread.currentThread().setContextClassLoader(loader);
    // Otherwise TLC would look in the working directory first.
    call(type("util.ToolIO"), "setUserDir", folders.get(0));
    Object paths = folders.toArray(new String[0]);
    resolver = create(type("util.SimpleFilenameToStream"), paths);
  }

  /** Loads a module and the configuration of the same name. */
  void load(String module) {
    // Print messages as with -tool.
    Reflect.set(type("tlc2.TLCGlobals"), "tool", true);
    call(type("tlc2.util.FP64"), "Init", 0);
    tool = create(type("tlc2.tool.impl.FastTool"), module, module, resolver);
  }

  /** Runs the model checker as from its command line. */
  void run(List<String> args, Observer observer) {
    Object main = create(type("tlc2.TLC"));
    Object words = args.toArray(new String[0]);
    if (!Reflect.<Boolean>call(main, "handleParameters", words)) {
      throw new IllegalArgumentException("TLC does not accept the arguments " + args);
    }
    call(main, "setResolver", resolver);
    Reflect.set(main, "stateWriter", listener("tlc2.util.IStateWriter", "writeState", states -> {
      if (states.length == 1) {
        observer.observe(null, states[0], true);
      } else if (!(states[states.length - 1] instanceof Enum)) {
        // A call that ends with an enum is the stuttering step that TLC adds for liveness.
        // Release 1.7.4 marks a new state with true, and 1.8.0 with 0.
        boolean isNew = states[2] instanceof Short ? (Short) states[2] == 0 : (Boolean) states[2];
        observer.observe(states[0], states[1], isNew);
      }
    }));
    call(main, "process");
  }

  /** The model checker of a run. Null until it has loaded the model. */
  Object checker() {
    return get(type("tlc2.TLCGlobals"), "mainChecker");
  }

  /** Makes TLC warn again of what it has warned of. */
  void forgetWarnings() {
    call(get(get(type("tlc2.output.MP"), "instance"), "warningHistory"), "clear");
  }

  /** Makes the next random values depend on this seed alone. */
  void seed(long seed) {
    call(type("tlc2.value.RandomEnumerableValues"), "setSeed", seed);
  }

  /** The conjuncts of the initial predicate. */
  List<Node> initialPredicates() {
    List<Node> predicates = new ArrayList<>();
    elementsOf(tool("getInitStateSpec")).forEach(each -> predicates.add(node(get(each, "pred"))));
    return predicates;
  }

  /** The names of the configuration's properties. */
  List<String> properties() {
    return elementsOf(call(tool("getModelConfig"), "getProperties"));
  }

  /** The body of a definition that the main module has. Null if it has none of this name. */
  Node bodyOf(String name) {
    Object definition = call(call(tool("getSpecProcessor"), "getRootModule"), "getOpDef", name);
    Object body = definition == null ? null : call(definition, "getBody");
    return body == null ? null : node(body);
  }

  /** Calls a method of TLC's evaluator. */
  <T> T tool(String method, Object... args) {
    if (tool == null) {
      tool = get(checker(), "tool");
    }
    return call(tool, method, args);
  }

  Class<?> type(String name) {
    return types.computeIfAbsent(name, key -> {
      try {
        return loader.loadClass(name);
      } catch (ClassNotFoundException e) {
        throw new NoClassDefFoundError(name);
      }
    });
  }

  Object arrayOf(String type, List<Object> items) {
    return items.toArray((Object[]) Array.newInstance(type(type), 0));
  }

  Node node(Object expression) {
    return nodes.computeIfAbsent(expression, key -> new Node(this, expression));
  }

  /** The names of the variables, in the order of their lines and columns. */
  Object[] variables() {
    Object[] declared = call(tool("getSpecProcessor"), "getVariablesNodes");
    return List.of(declared).stream()
        .sorted(Comparator.comparing(Tlc::placeOf, Arrays::compare))
        .map(variable -> call(variable, "getName"))
        .toArray();
  }

  Object emptyContext() {
    return get(type("tlc2.util.Context"), "Empty");
  }

  /** A state in which no variable has a value yet. */
  Object emptyState() {
    return call(get(type("tlc2.tool.TLCState"), "Empty"), "createEmpty");
  }

  Value evaluate(Node node, Object context, Object before, Object after) {
    return new Value(tool("eval", node.raw, context, before, after, 0));
  }

  void eachInitialState(Consumer<Object> take) {
    Consumer<Object[]> first = states -> take.accept(states[0]);
    tool("getInitStates", listener("tlc2.tool.IStateFunctor", "addElement", first));
  }

  /**
   * Every way in which a part of an action extends the partly assigned state {@code after}.
   */
  List<Object> extend(Node node, Object context, Object before, Object after) {
    Object action = tool("getNextStateSpec");
    Object rest = get(type("tlc2.tool.impl.ActionItemList"), "Empty");
    Object found = create(type("tlc2.tool.StateVec"), 0);
    Object copy = call(after, "copy");
    tool("getNextStates", action, node.raw, rest, context, before, copy, found, get(action, "cm"));
    return elementsOf(found);
  }

  /** Lists one of TLC's own vectors. */
  private static <T> List<T> elementsOf(Object vector) {
    List<T> elements = new ArrayList<>();
    for (int i = 0, size = call(vector, "size"); i < size; i++) {
      elements.add(call(vector, "elementAt", i));
    }
    return elements;
  }

  private static int[] placeOf(Object declaration) {
    return call(call(declaration, "getLocation"), "getCoordinates");
  }

  /** Implements one method of an interface. The others do nothing. */
  private Object listener(String name, String method, Consumer<Object[]> listen) {
    return Proxy.newProxyInstance(loader, new Class<?>[] {type(name)}, (self, called, args) -> {
      if (called.getName().equals(method)) {
        listen.accept(args);
      }
      return called.getReturnType() == boolean.class ? Boolean.FALSE : null;
    });
  }
}
