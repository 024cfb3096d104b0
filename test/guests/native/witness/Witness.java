import java.io.*;
import java.nio.file.*;

/** test/contract/witness/program.mjs in Java, with a thread for its timer. */
public class Witness {
  static final long TICK_MS = 20;
  static final long[] heard = new long[4], highest = new long[4];
  static FileOutputStream records;
  static long self, starts = 1, synced, ticks, overtaken;
  static String value = "null", wrong = "";

  static void record(String what) throws IOException {
    records.write((++synced + " " + what + "\n").getBytes());
    records.getFD().sync();
  }

  static synchronized void tick(long dueNanos) throws IOException {
    if (System.nanoTime() < dueNanos) wrong = "\"a timer fired early\"";
    ticks++;
    record("tick");
    for (int to = 1; self != 0 && to <= 3; to++) {
      if (to != self) System.out.println("{\"to\":\"n" + to + "\",\"number\":" + synced + "}");
    }
  }

  static void keepTime() {
    try {
      while (true) {
        long dueNanos = System.nanoTime() + TICK_MS * 1_000_000;
        Thread.sleep(TICK_MS);
        tick(dueNanos);
      }
    } catch (IOException | InterruptedException error) {
      System.exit(1);
    }
  }

  static synchronized void take(String line) {
    String[] words = line.split(" ");
    int node = Integer.parseInt(words[1].substring(1));
    long number = Long.parseLong(words[2]);
    if (words[0].equals("hear")) {
      heard[node]++;
      if (number < highest[node]) overtaken++;
      else highest[node] = number;
      return;
    }
    self = node;
    if (words.length > 3) value = words[3];
    System.out.println(String.format(
        "{\"answers\":%d,\"value\":%s,\"starts\":%d,\"synced\":%d,\"ticks\":%d,\"overtaken\":%d,"
            + "\"heard\":{\"n1\":%d,\"n2\":%d,\"n3\":%d},\"wrong\":[%s]}",
        number, value, starts, synced, ticks, overtaken, heard[1], heard[2], heard[3], wrong));
  }

  public static void main(String[] arguments) throws IOException {
    records = new FileOutputStream("log", true);
    String[] lines = Files.readString(Path.of("log")).split("\n", -1);
    for (int at = 0; at < lines.length - 1; at++) {
      if (!lines[at].startsWith(++synced + " ")) wrong = "\"a record was at another position\"";
      if (lines[at].endsWith("start")) starts++;
    }
    record("start");
    new Thread(Witness::keepTime).start();
    new BufferedReader(new InputStreamReader(System.in)).lines().forEach(Witness::take);
  }
}
