import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.net.ServerSocket;
import java.net.Socket;
import java.security.SecureRandom;

/** As workers.c, with garbage and the identity of objects. */
public class Workers {
  public static void main(String[] args) throws Exception {
    var listener = new ServerSocket(7000);
    var connection = new PrintStream(new Socket("n1", 7000).getOutputStream(), true);
    for (var name : new String[] {"a", "b", "c"}) new Thread(() -> work(name, connection)).start();
    var lines = new BufferedReader(new InputStreamReader(listener.accept().getInputStream()));
    for (int count = 0; count < 30; count++) System.out.println(lines.readLine());
  }

  static void work(String name, PrintStream connection) {
    for (int round = 0; round < 10; round++) {
      int chance = new SecureRandom().nextInt(50);
      java.util.concurrent.locks.LockSupport.parkNanos(chance * 1_000_000L);
      connection.println(name + " " + chance + " " + System.nanoTime() + " " + new byte[1 << 20]);
    }
  }
}
