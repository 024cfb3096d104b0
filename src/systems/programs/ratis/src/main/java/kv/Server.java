package kv;

import java.io.File;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.util.LifeCycle;

/**
 * A replicated key-value store over Apache Ratis.
 *
 * <p>The README next to this project describes the environment variables and the clients' protocol.
 */
public final class Server {
  static final RaftGroupId GROUP = RaftGroupId.valueOf(new UUID(0, 1));

  private static final int CLIENT_PORT = 8080;
  private static final long POLL_MS = 500;

  private static volatile Api api;
  private static volatile boolean isStopping;

  private Server() {}

  /** Runs a node. Each argument is a property of Ratis, as {@code NAME=VALUE}. */
  public static void main(String[] args) {
    try {
      RaftServer.Division division = start(args);
      api = new Api(division, -1);
      new Thread(() -> Lines.serve(CLIENT_PORT, line -> api.answer(line))).start();
      Runtime.getRuntime().addShutdownHook(new Thread(Server::stop));
      while (true) {
        Thread.sleep(POLL_MS);
        // Ratis closes a server that finds itself outside the group, even while it is joining.
        // But it can add only a server that runs.
        if (division.getInfo().getLifeCycleState() == LifeCycle.State.CLOSED && !isStopping) {
          System.err.println("Ratis has closed the server. Opening it again.");
          division.getRaftServer().close();
          division = start(args);
          api = new Api(division, api.commitIndex());
        }
      }
    } catch (Throwable error) {
      exit(error);
    }
  }

  private static void stop() {
    isStopping = true;
    try {
      api.close();
    } catch (IOException error) {
      exit(error);
    }
  }

  private static RaftServer.Division start(String[] settings) throws IOException {
    RaftPeer self = parseMember(variable("MEMBER"));
    var properties = new RaftProperties();
    GrpcConfigKeys.Server.setPort(properties, Integer.parseInt(self.getAddress().split(":")[1]));
    RaftServerConfigKeys.setStorageDir(properties, List.of(new File(variable("DATA"), "ratis")));
    // By default, a leader answers queries without asking whether it still leads.
    RaftServerConfigKeys.Read.setOption(properties, RaftServerConfigKeys.Read.Option.LINEARIZABLE);
    // By default, an operator gets no snapshot within 1024 entries of the last one.
    RaftServerConfigKeys.Snapshot.setCreationGap(properties, 1);
    for (String setting : settings) {
      String[] parts = setting.split("=", 2);
      properties.set(parts[0], parts[1]);
    }
    List<RaftPeer> founders =
        Arrays.stream(System.getenv().getOrDefault("FOUNDERS", "").split(","))
            .filter(member -> !member.isEmpty())
            .map(Server::parseMember)
            .toList();
    RaftServer server =
        RaftServer.newBuilder()
            .setServerId(self.getId())
            .setGroup(RaftGroup.valueOf(GROUP, founders))
            .setProperties(properties)
            .setStateMachine(new Machine())
            .setOption(RaftStorage.StartupOption.RECOVER)
            .build();
    server.start();
    return server.getDivision(GROUP);
  }

  private static String variable(String name) {
    return Objects.requireNonNull(System.getenv(name), name + " is not set");
  }

  /** Parses {@code ID@HOST:PORT}. */
  static RaftPeer parseMember(String text) {
    String[] parts = text.split("[@:]");
    if (parts.length != 3) {
      throw new IllegalArgumentException("a member is ID@HOST:PORT, not " + text);
    }
    return RaftPeer.newBuilder().setId(parts[0]).setAddress(parts[1] + ":" + parts[2]).build();
  }

  /** Ends the process, which the threads of Ratis would otherwise keep alive. */
  static void exit(Throwable cause) {
    cause.printStackTrace();
    Runtime.getRuntime().halt(1);
  }
}
