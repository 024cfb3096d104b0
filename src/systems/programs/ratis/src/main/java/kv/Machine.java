package kv;

import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.io.MD5Hash;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.MD5FileUtil;

/** The state machine: the store in memory, and its snapshots on disk. */
final class Machine extends BaseStateMachine {
  record Applied(long index, String digest) {}

  private final SimpleStateMachineStorage snapshots = new SimpleStateMachineStorage();
  private RaftStorage storage;
  private Store store = new Store();

  @Override
  public synchronized void initialize(RaftServer server, RaftGroupId group, RaftStorage storage)
      throws IOException {
    super.initialize(server, group, storage);
    this.storage = storage;
    snapshots.init(storage);
    // The previous process may have ended before it synced the name of its last snapshot.
    sync(storage.getStorageDir().getStateMachineDir().toPath());
    reinitialize();
  }

  /** Ratis calls this before it replaces the snapshots with the leader's, maybe several times. */
  @Override
  public synchronized void pause() {
    if (getLifeCycle().compareAndTransition(LifeCycle.State.RUNNING, LifeCycle.State.PAUSING)) {
      getLifeCycle().transition(LifeCycle.State.PAUSED);
    }
  }

  @Override
  public synchronized void reinitialize() throws IOException {
    // A storage caches its latest snapshot, and early releases of Ratis 3 cannot refresh that.
    var onDisk = new SimpleStateMachineStorage();
    onDisk.init(storage);
    SingleFileSnapshotInfo latest = onDisk.getLatestSnapshot();
    if (latest != null) {
      File file = latest.getFile().getPath().toFile();
      if (!MD5FileUtil.computeMd5ForFile(file).equals(latest.getFile().getFileDigest())) {
        throw new IOException("a snapshot does not match its checksum: " + file);
      }
      store = Store.parse(Files.readString(file.toPath()));
      setLastAppliedTermIndex(latest.getTermIndex());
      snapshots.updateLatestSnapshot(latest);
    }
    getLifeCycle().transition(LifeCycle.State.STARTING);
    getLifeCycle().transition(LifeCycle.State.RUNNING);
  }

  /** Ratis purges the log as soon as this returns, so the snapshot must be durable by then. */
  @Override
  public synchronized long takeSnapshot() throws IOException {
    if (getLifeCycleState() != LifeCycle.State.RUNNING) {
      return RaftLog.INVALID_LOG_INDEX;
    }
    TermIndex last = getLastAppliedTermIndex();
    Path file = snapshots.getSnapshotFile(last.getTerm(), last.getIndex()).toPath();
    Path draft = Files.writeString(file.resolveSibling("draft"), store.serialize());
    sync(draft);
    MD5Hash checksum = MD5FileUtil.computeMd5ForFile(draft.toFile());
    MD5FileUtil.saveMD5File(file.toFile(), checksum);
    sync(file.getParent());
    Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
    sync(file.getParent());
    snapshots.updateLatestSnapshot(new SingleFileSnapshotInfo(new FileInfo(file, checksum), last));
    return last.getIndex();
  }

  @Override
  public StateMachineStorage getStateMachineStorage() {
    return snapshots;
  }

  @Override
  public synchronized CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
    LogEntryProto entry = transaction.getLogEntry();
    String answer = store.execute(entry.getStateMachineLogEntry().getLogData().toStringUtf8());
    updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
    return CompletableFuture.completedFuture(Message.valueOf(answer));
  }

  @Override
  public synchronized CompletableFuture<Message> query(Message key) {
    String value = store.read(key.getContent().toStringUtf8());
    return CompletableFuture.completedFuture(Message.valueOf("ok " + value));
  }

  /** After one failed write, the log refuses all others until the server restarts. */
  @Override
  public void notifyLogFailed(Throwable cause, LogEntryProto entry) {
    Server.exit(cause);
  }

  synchronized Applied applied() {
    return new Applied(getLastAppliedTermIndex().getIndex(), store.digest());
  }

  private static void sync(Path path) throws IOException {
    try (var channel = FileChannel.open(path)) {
      channel.force(true);
    }
  }
}
