package assay;

import static assay.Json.field;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.net.URL;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;

/**
 * Lets Assay use TLC's evaluator. It answers each line of JSON on standard input with a line that
 * has a result or an error. What TLC prints comes in lines of its own. See ../requests.ts.
 */
public final class Bridge {
  private static final long STACK_BYTES = 256L << 20;
  private static final PrintStream ANSWERS = System.out;

  private final URL[] jars;
  private final Map<String, Follower> followers = new HashMap<>();
  private TraceModule watched;

  private Bridge(URL[] jars) {
    this.jars = jars;
  }

  /** Serves until standard input ends. The arguments are TLC's jars. */
  public static void main(String[] args) throws IOException {
    URL[] jars = new URL[args.length];
    for (int i = 0; i < args.length; i++) {
      jars[i] = new File(args[i]).toURI().toURL();
    }
    var folder = new File(System.getProperty("assay.folder"));
    Runtime.getRuntime().addShutdownHook(new Thread(() -> delete(folder)));
    System.setOut(printer());
    System.setErr(System.out);
    var bridge = new Bridge(jars);
    // Work in another thread, so that the end of Assay also ends a long search.
    Executor worker =
        Executors.newSingleThreadExecutor(work -> new Thread(null, work, "bridge", STACK_BYTES));
    new BufferedReader(new InputStreamReader(System.in, UTF_8))
        .lines()
        .forEach(line -> worker.execute(() -> bridge.answer(line)));
    System.exit(0);
  }

  private void answer(String line) {
    try {
      send(Json.object("result", perform(Json.parse(line))));
    } catch (Reflect.TlcException e) {
      send(Json.object("error", "specification", "message", e.getMessage()));
    } catch (OutOfMemoryError | StackOverflowError e) {
      followers.clear();
      watched = null;
      send(Json.object("error", e instanceof OutOfMemoryError ? "memory" : "stack"));
    } catch (LinkageError e) {
      send(Json.object("error", "release", "message", e.toString()));
    } catch (RuntimeException | Error e) {
      send(Json.object("error", "bridge", "message", e + " at " + e.getStackTrace()[0]));
    }
  }

  private Object perform(Object request) {
    String module = field(request, "module");
    Follower follower = followers.get(module);
    switch (Json.<String>field(request, "do")) {
      case "load":
        var tlc = new Tlc(jars, field(request, "folders"));
        tlc.load(module);
        followers.put(module, new Follower(tlc));
        return followers.get(module).describe();
      case "unload":
        return followers.remove(module) != null;
      case "begin":
        follower.begin(request);
        return true;
      case "take":
        return follower.take(request);
      case "explainRefusal":
        return follower.explainRefusal(request);
      case "explainViolation":
        return follower.explainViolation(Json.integer(request, "id"));
      case "describeState":
        return follower.describeState(Json.integer(request, "id"));
      case "draws":
        return Json.object("random", follower.actions.draws.made());
      case "run":
        return run(request);
      case "outcome":
        return watched.outcome();
      default:
        throw new IllegalArgumentException("unknown request " + request);
    }
  }

  private Object run(Object request) {
    var tlc = new Tlc(jars, field(request, "folders"));
    Number limit = field(request, "maxStates");
    long maxStates = limit == null ? Long.MAX_VALUE : limit.longValue();
    var search = new Search(tlc, maxStates, progress -> send(Json.object("progress", progress)));
    boolean watches = field(request, "toldSteps") != null;
    watched = watches ? new TraceModule(tlc, Json.integer(request, "toldSteps")) : null;
    tlc.run(field(request, "args"), (before, after, isNew) -> {
      search.observe(before, isNew);
      if (watches) {
        watched.observe(before, after);
      }
    });
    return Json.object("scope", search.scope());
  }

  private static PrintStream printer() {
    var lines =
        new ByteArrayOutputStream() {
          @Override
          public synchronized void flush() {
            if (count > 0 && buf[count - 1] == '\n') {
              send(Json.object("printed", toString(UTF_8)));
              reset();
            }
          }
        };
    return new PrintStream(lines, true, UTF_8);
  }

  private static synchronized void send(Object json) {
    ANSWERS.print(Json.write(json) + "\n");
    ANSWERS.flush();
  }

  private static void delete(File file) {
    File[] children = file.listFiles();
    for (File child : children == null ? new File[0] : children) {
      delete(child);
    }
    file.delete();
  }
}
