package tour;

import java.io.ObjectStreamClass;
import java.io.Serializable;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Supplier;

/** A deterministic program with the shapes of bytecode that probes could break. */
public class Tour implements Comparable<Tour> {
  @interface Generated {
    String[] by();
  }

  enum Role {
    LEADER,
    FOLLOWER
  }

  record Entry(long index, String value) {
    boolean isFirst() {
      return index == 1;
    }
  }

  interface Counter {
    int next();

    default int skip() {
      return next() + next();
    }

    default void reset() {}
  }

  static class Saved implements Counter, Serializable {
    private int count;

    public synchronized int next() {
      return ++count;
    }
  }

  static class Unused {
    private Unused() {}

    static void never() {}
  }

  private static volatile boolean isDone;
  private final ReadWriteLock lock = new ReentrantReadWriteLock();
  private final Map<String, Long> terms = new ConcurrentHashMap<>();
  private final AtomicLong term = new AtomicLong();

  Tour(boolean isLarge) {
    this(isLarge ? 2L : 1L);
  }

  Tour(long first) {
    term.set(first);
  }

  static synchronized double halve(double value, long times) {
    while (times-- > 0) {
      value /= 2;
    }
    return Thread.holdsLock(Tour.class) ? value : -1;
  }

  synchronized String choose(int number) {
    switch (number) {
      case 0, 1, 2:
        return new String(number == 0 ? "none" : "few");
      case 3:
        throw new IllegalStateException();
      default:
        number += 1000;
    }
    try {
      return switch (number) {
        case 1004 -> "four";
        case 9000 -> "many";
        default -> String.valueOf(1 / (number - 1005));
      };
    } catch (ArithmeticException zero) {
      return "five";
    } finally {
      term.incrementAndGet();
    }
  }

  String choose(Role role, byte[][] unused) {
    switch (role) {
      case LEADER:
        return "leads";
      default:
        return "follows";
    }
  }

  long takeLocks(Counter counter) {
    var readers = lock.readLock();
    readers.lock();
    readers.unlock();
    synchronized (terms) {
      terms.put("n1", 1L);
    }
    counter.next();
    term.compareAndSet(1, 2);
    return term.get();
  }

  @Generated(by = {"a", "tool"})
  void generated() {}

  public int compareTo(Tour other) {
    return 0;
  }

  public static void main(String[] args) {
    var tour = new Tour(true);
    for (int number = 0; number < 7; number++) {
      try {
        System.out.println(tour.choose(number));
      } catch (IllegalStateException thrown) {
        System.out.println(thrown.getStackTrace()[0] + " " + Thread.holdsLock(tour));
      }
    }
    double sum = 0;
    // Often enough for the JIT.
    for (int round = 0; round < 20_000; round++) {
      sum += halve(round, 2) + tour.choose(4).length();
    }
    Supplier<Entry> used = () -> new Entry(1, tour.choose(Role.valueOf("LEADER"), null));
    Supplier<Entry> unused = () -> null;
    tour.generated();
    System.out.println(sum + " " + used.get().value() + " " + used.get().isFirst());
    System.out.println(tour.takeLocks(new Saved()) + " " + new Saved().skip());
    System.out.println(ObjectStreamClass.lookup(Saved.class).getSerialVersionUID());
    new Thread() {
      public void run() {
        isDone = true;
      }
    }.start();
    while (!isDone) {
      Thread.onSpinWait();
    }
  }
}
