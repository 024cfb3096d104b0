/** With an argument, it starts itself again, and passes on only its boot class path. */
public class Probed {
    public static void main(String[] args) throws Exception {
        if (args.length == 0) {
            System.out.println("ran");
            return;
        }
        new ProcessBuilder("java", "-Xbootclasspath/a:".concat(args[0]), "Probed").inheritIO().start().waitFor();
    }
}
