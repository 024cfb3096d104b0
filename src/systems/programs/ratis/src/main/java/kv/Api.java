package kv;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.SnapshotManagementRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;

/** Answers the requests of clients and operators. */
final class Api {
  private static final Pattern REQUEST = Pattern.compile(
      "status|snapshot|(read|voter|remove|transfer|(write|append|cas \\S+) \\S+) \\S+");
  private static final long TRANSFER_TIMEOUT_MS = 2000;
  private static final long SNAPSHOT_TIMEOUT_MS = 2000;
  private static final long POLL_MS = 20;

  /** In Ratis 3.3.0, a deposed leader can answer even a linearizable query from its old state. */
  private static final boolean LOGS_READS = !"read-index".equals(System.getenv("READS"));

  // Ratis takes a request with a known client and call number for a retry.
  private final ClientId client = ClientId.randomId();
  private final AtomicLong calls = new AtomicLong();

  private final RaftServer.Division division;
  private final RaftServer server;

  /** What this process knew to be committed before it opened this division. */
  private final long earlierCommitIndex;

  Api(RaftServer.Division division, long earlierCommitIndex) {
    this.division = division;
    this.server = division.getRaftServer();
    this.earlierCommitIndex = earlierCommitIndex;
  }

  String answer(String line) {
    if (!REQUEST.matcher(line).matches()) {
      return "error unknown request: " + line;
    }
    String[] words = line.split(" ");
    try {
      return switch (words[0]) {
        case "status" -> "ok " + status();
        case "snapshot" -> snapshot();
        case "read" -> LOGS_READS ? replicate(line) : query(words[1]);
        case "voter" -> add(Server.parseMember(words[1]));
        case "remove" -> replace(RaftPeerId.valueOf(words[1]), List.of());
        case "transfer" -> transfer(RaftPeerId.valueOf(words[1]));
        default -> replicate(line);
      };
    } catch (IOException | InterruptedException | RuntimeException error) {
      return "error " + error;
    }
  }

  void close() throws IOException {
    server.close();
  }

  long commitIndex() {
    return Math.max(earlierCommitIndex, division.getRaftLog().getLastCommittedIndex());
  }

  /**
   * Even a {@code NotLeaderException} leaves the outcome unknown: a deposed leader returns it for
   * its pending entries, and another node may still commit those.
   */
  private String replicate(String line) throws IOException, InterruptedException {
    DivisionInfo info = division.getInfo();
    // A new leader refuses requests until it has committed its first entry.
    while (info.isAlive() && info.isLeader() && !info.isLeaderReady()) {
      Thread.sleep(POLL_MS);
    }
    return info.isLeaderReady() ? submit(RaftClientRequest.writeRequestType(), line) : "elsewhere";
  }

  private String query(String key) throws IOException {
    return submit(RaftClientRequest.readRequestType(), key);
  }

  private String submit(RaftClientRequest.Type type, String message) throws IOException {
    RaftClientRequest request =
        RaftClientRequest.newBuilder()
            .setClientId(client)
            .setServerId(server.getId())
            .setGroupId(Server.GROUP)
            .setCallId(calls.incrementAndGet())
            .setType(type)
            .setMessage(Message.valueOf(message))
            .build();
    RaftClientReply reply = server.submitClientRequest(request);
    return reply.isSuccess() ? reply.getMessage().getContent().toStringUtf8() : outcome(reply);
  }

  private String add(RaftPeer peer) throws IOException {
    return replace(peer.getId(), List.of(peer));
  }

  /** Commits a change of the voters. It fails if another change comes in between. */
  private String replace(RaftPeerId removed, List<RaftPeer> added) throws IOException {
    List<RaftPeer> before = new ArrayList<>(division.getRaftConf().getCurrentPeers());
    List<RaftPeer> after = new ArrayList<>(before);
    after.removeIf(peer -> peer.getId().equals(removed));
    after.addAll(added);
    var change =
        SetConfigurationRequest.Arguments.newBuilder()
            .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
            .setServersInCurrentConf(before)
            .setServersInNewConf(after)
            .build();
    long call = calls.incrementAndGet();
    var request = new SetConfigurationRequest(client, server.getId(), Server.GROUP, call, change);
    return outcome(server.setConfiguration(request));
  }

  private String transfer(RaftPeerId target) throws IOException {
    long call = calls.incrementAndGet();
    var request =
        new TransferLeadershipRequest(
            client, server.getId(), Server.GROUP, call, target, TRANSFER_TIMEOUT_MS);
    return outcome(server.transferLeadership(request));
  }

  private String snapshot() throws IOException {
    long call = calls.incrementAndGet();
    var request =
        SnapshotManagementRequest.newCreate(
            client, server.getId(), Server.GROUP, call, SNAPSHOT_TIMEOUT_MS);
    return outcome(server.snapshotManagement(request));
  }

  private static String outcome(RaftClientReply reply) {
    return reply.isSuccess() ? "ok" : "error " + reply.getException();
  }

  private String status() {
    Machine.Applied applied = ((Machine) division.getStateMachine()).applied();
    DivisionInfo info = division.getInfo();
    // Ratis changes the role, the term and the members under this lock.
    synchronized (division) {
      RaftConfiguration members = division.getRaftConf();
      return String.format(
          Locale.ROOT,
          """
          {"id":%s,"role":"%s","leader":%s,"term":%d,"commitIndex":%d,"lastIndex":%d,
          "appliedIndex":%d,"digest":"%s","membersIndex":%d,"voters":%s,"learners":[]}
          """,
          server.getId(),
          info.isLeader() ? "leader" : info.isCandidate() ? "candidate" : "follower",
          info.getLeaderId(),
          info.getCurrentTerm(),
          commitIndex(),
          division.getRaftLog().getNextIndex() - 1,
          applied.index(),
          applied.digest(),
          members.getLogEntryIndex(),
          Stream.of(members.getPreviousPeers(), members.getCurrentPeers())
              .filter(peers -> !peers.isEmpty())
              .map(peers -> peers.stream().map(RaftPeer::getId).toList())
              .toList());
    }
  }
}
