/** A program to look into, like inspected.c. */
public class Inspected extends Thread {
  static int term;

  @Override
  public void run() {
    synchronized (Inspected.class) { term++; } // line of await_lock
  }

  public static void main(String[] arguments) throws Exception {
    synchronized (Inspected.class) {
      for (int at = 0; at < 3; at++) new Inspected().start();
      Thread.sleep(25);
      System.err.println("awake"); // line of log
      System.in.read(); // line of read
    }
  }
}
