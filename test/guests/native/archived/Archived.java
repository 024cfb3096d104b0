import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.function.Supplier;

/** Prints its options, and something that depends on where an archive has put the names of methods. */
public class Archived {
    public static void main(String[] args) {
        Supplier<Integer> order = () -> Arrays.toString(String.class.getDeclaredMethods()).hashCode();
        System.out.println("order " + order.get());
        ManagementFactory.getRuntimeMXBean().getInputArguments().forEach(System.out::println);
    }
}
