package assay;

import static assay.Reflect.call;
import static assay.Reflect.get;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;

/**
 * Counts the states of TLC's model checker as it finds them. TLC's own reports come too late for a
 * limit: those of release 1.7.4 come once a minute.
 */
final class Search {
  private static final long REPORT_NANOS = 500_000_000;
  private static final int STATE_LEVEL = 1;

  private final Tlc tlc;
  private final long maxStates;
  private final Consumer<Object> report;
  private final AtomicLong distinct = new AtomicLong();
  private final LongAdder steps = new LongAdder();
  private volatile long reportedAt;

  Search(Tlc tlc, long maxStates, Consumer<Object> report) {
    this.tlc = tlc;
    this.maxStates = maxStates;
    this.report = report;
  }

  /** Takes a state within the constraints. Each of TLC's workers calls this. */
  void observe(Object before, boolean isNew) {
    if (before != null) {
      steps.increment();
    }
    if (!isNew) {
      return;
    }
    long states = distinct.incrementAndGet();
    if (states == 1) {
      reportedAt = System.nanoTime();
    }
    if (states - 1 == maxStates || System.nanoTime() - reportedAt > REPORT_NANOS) {
      reportedAt = System.nanoTime();
      report.accept(
          Json.object(
              "depth", before == null ? 1 : Reflect.<Integer>call(before, "getLevel") + 1,
              "generated", call(tlc.checker(), "getStatesGenerated"),
              "distinct", states,
              "open", call(tlc.checker(), "getStateQueueSize")));
    }
  }

  /** After TLC has ended: what it has looked at. Null if it has not loaded the model. */
  Map<String, Object> scope() {
    Object checker = tlc.checker();
    if (checker == null) {
      return null;
    }
    long firstStates = get(checker, "numberOfInitialStates");
    long generated = call(checker, "getStatesGenerated");
    return Json.object(
        "hasBehaviours", !tlc.initialPredicates().isEmpty(),
        "firstStates", firstStates,
        "steps", steps.sum(),
        "cutSteps", generated - firstStates - steps.sum(),
        "assumptions", tlc.<Object[]>tool("getAssumptions").length,
        "checksDeadlock", get(checker, "checkDeadlock"),
        "hasLiveness", !tlc.<Boolean>tool("livenessIsTrue"),
        "ofFirstStates", propertiesOfFirstStates(),
        "random", new Draws(tlc).anywhere());
  }

  /** The properties without a temporal operator. */
  private List<String> propertiesOfFirstStates() {
    List<String> names = new ArrayList<>(tlc.properties());
    names.removeIf(name -> tlc.bodyOf(name) == null);
    names.removeIf(name -> tlc.bodyOf(name).unwrapped().level() > STATE_LEVEL);
    return names;
  }
}
