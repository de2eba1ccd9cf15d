package io.dure.runtime.storage;

import io.dure.base.DataFolderHistory;
import io.dure.base.Disk;
import io.dure.base.DiskFile;
import io.dure.base.Incarnation;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.quorum.QuorumState;
import io.dure.replication.ReplicaState;
import io.dure.runtime.loop.FlushQueue;
import io.dure.runtime.settings.NodeSettings;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The durable states of all replicas on this node and of its member of the metadata quorum, in one
 * append-only file. When thousands of partitions change their epoch together, one flush serves them
 * all.
 *
 * <p>The file is a sequence of {@link ReplicaStateEntry}; the last entry with a key counts. The
 * file is rewritten without outdated entries when these prevail, and at every start, so that
 * nothing after a torn end can reappear.
 *
 * <p>The file also shows at the next start whether the data folder is the newest one: it remembers
 * how far logs were durable, and which processes used the folder. If the file is damaged, or older
 * than what other nodes know of this node, all replicas here are incomplete.
 *
 * <p>Callable from all event loops. Only the running task of the {@link FlushQueue} accesses the
 * file, and there is at most one.
 */
public final class ReplicaStates {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaStates.class);
  private static final String FILE = "replica-states";
  private static final String NEXT_FILE = "replica-states.next";

  /** The file is extended by so many zeros at a time, which makes flushes about twice as fast. */
  private static final int FILL_BYTES = 64 << 10;

  private static final int SPARE_ENTRIES = 4096;

  /** Bound of the remembered processes. Processes older than that are forgotten. */
  private static final int MOST_LIVES = 1_000;

  private record Change(List<ReplicaStateEntry> entries, Executor owner, Runnable done) {}

  private final Disk disk;
  private final FlushQueue flushes;
  private final Optional<UUID> process;
  private final boolean stoppedCleanly;
  private volatile boolean logsFlushed = true;
  private final ReentrantLock lock = new ReentrantLock();
  // Guarded by the lock. Bounded, because a replica persists one state at a time.
  private final Map<PartitionId, ReplicaStateEntry> live = new HashMap<>();
  private List<Change> waiting = new ArrayList<>();
  private boolean underWay;
  private boolean closed;
  private Runnable afterLastWrite = () -> {};

  // Accessed only by the running task.
  private DiskFile file;
  private long end;
  private long filledTo;
  private List<Change> written = List.of();

  private ReplicaStates(Disk disk, FlushQueue flushes, Optional<NodeSettings> starting) {
    this.disk = disk;
    this.flushes = flushes;
    this.process = starting.map(NodeSettings::process);
    Optional<CleanShutdownMarker> marker = CleanShutdownMarker.read(disk);
    this.stoppedCleanly =
        disk.exists(FILE)
            ? marker.filter(it -> it.matches(CleanShutdownMarker.contents(disk, FILE))).isPresent()
            : !disk.exists(PartitionFolders.METADATA);
    disk.delete(NEXT_FILE);
    boolean damaged = false;
    if (disk.exists(FILE)) {
      try (DiskFile old = disk.open(FILE)) {
        ReplicaStateEntry.Contents found = ReplicaStateEntry.read(old);
        found.entries().forEach(this::put);
        damaged = found.damaged();
      }
    }
    Optional<ReplicaStateEntry> last = marker.map(it -> ReplicaStateEntry.closed(it.process()));
    damaged |= last.filter(entry -> !live.containsKey(entry.key())).isPresent();
    live.values().removeIf(entry -> entry.isClosed() && !last.equals(Optional.of(entry)));
    if (damaged) {
      LOG.error(
          "{} is damaged: what the replicas of this node had promised is not known any more; they"
              + " count for nothing until they are copied again",
          FILE);
      markAllIncomplete();
    }
    starting.ifPresent(this::begin);
    this.file = rewrite();
    CleanShutdownMarker.remove(disk);
  }

  /** Opens the file in the folder of a stopped node, to inspect or repair it. */
  public static ReplicaStates open(Disk disk, FlushQueue flushes) {
    return UnreadableFileRewrite.opening(
        disk, () -> new ReplicaStates(disk, flushes, Optional.empty()));
  }

  /** Opens the file for a new process of the node. */
  public static ReplicaStates open(Disk disk, FlushQueue flushes, NodeSettings settings) {
    return UnreadableFileRewrite.opening(
        disk, () -> new ReplicaStates(disk, flushes, Optional.of(settings)));
  }

  /**
   * Adds this process. A founder of the cluster has made no promise yet. Any other voter without an
   * entry has lost its promises.
   */
  private void begin(NodeSettings settings) {
    if (!live.containsKey(PartitionId.METADATA)) {
      if (settings.founding()) {
        put(entry(QuorumState.INITIAL));
      } else if (settings.voters().contains(settings.self())) {
        LOG.warn(
            "this data folder is empty, but node {} is a voter of a cluster: it counts for nothing"
                + " until it has copied everything",
            settings.self().value());
        markAllIncomplete();
      }
    }
    List<ReplicaStateEntry> lives =
        live.values().stream()
            .filter(ReplicaStateEntry::isLife)
            .sorted(Comparator.comparingInt(ReplicaStateEntry::epoch))
            .toList();
    lives.stream()
        .limit(Math.max(0, lives.size() - MOST_LIVES))
        .forEach(old -> live.remove(old.key()));
    put(
        ReplicaStateEntry.life(
            settings.process(), lives.isEmpty() ? 1 : lives.getLast().epoch() + 1));
  }

  // ---- replicas ----

  public ReplicaState of(PartitionId partition) {
    lock.lock();
    try {
      ReplicaStateEntry entry = live.get(partition);
      return entry == null
          ? ReplicaState.INITIAL
          : new ReplicaState(entry.epoch(), entry.joinedEpoch());
    } finally {
      lock.unlock();
    }
  }

  boolean knows(PartitionId partition) {
    lock.lock();
    try {
      return live.containsKey(partition);
    } finally {
      lock.unlock();
    }
  }

  /**
   * The least end (exclusive) that the partition's log must have if its folder is the newest one.
   * No later leader has the log truncated below it, as everything there is committed.
   */
  public long leastEnd(PartitionId partition) {
    lock.lock();
    try {
      ReplicaStateEntry held = live.get(ReplicaStateEntry.heldKey(partition));
      return held == null || !live.containsKey(partition) ? 0 : held.offset();
    } finally {
      lock.unlock();
    }
  }

  public QuorumState quorum() {
    lock.lock();
    try {
      ReplicaStateEntry entry = live.get(PartitionId.METADATA);
      return entry == null
          ? QuorumState.INITIAL
          : new QuorumState(
              entry.epoch(),
              entry.joinedEpoch(),
              entry.votedFor() < 0 ? Optional.empty() : Optional.of(new NodeId(entry.votedFor())));
    } finally {
      lock.unlock();
    }
  }

  /** Makes the state durable, then runs {@code done} through {@code owner}. */
  public void persist(PartitionId partition, ReplicaState state, Executor owner, Runnable done) {
    add(List.of(entry(partition, state)), owner, done);
  }

  /**
   * As {@link #persist(PartitionId, ReplicaState, Executor, Runnable)}, for a replica in whose log
   * everything below {@code held} is durable and committed.
   */
  public void persist(
      PartitionId partition, ReplicaState state, long held, Executor owner, Runnable done) {
    add(List.of(ReplicaStateEntry.held(partition, held), entry(partition, state)), owner, done);
  }

  public void persist(QuorumState state, Executor owner, Runnable done) {
    add(List.of(entry(state)), owner, done);
  }

  /**
   * As {@link #persist(QuorumState, Executor, Runnable)}, if everything below {@code held} is
   * durable in the metadata log and committed.
   */
  public void persist(QuorumState state, long held, Executor owner, Runnable done) {
    add(List.of(ReplicaStateEntry.held(PartitionId.METADATA, held), entry(state)), owner, done);
  }

  /**
   * Remembers that everything below {@code end} is durable in the partition's log, and committed.
   */
  public void held(PartitionId partition, long end, Executor owner, Runnable done) {
    add(List.of(ReplicaStateEntry.held(partition, end)), owner, done);
  }

  private static ReplicaStateEntry entry(PartitionId partition, ReplicaState state) {
    return new ReplicaStateEntry(
        partition, state.epoch(), state.joinedEpoch(), ReplicaStateEntry.NOBODY);
  }

  private static ReplicaStateEntry entry(QuorumState state) {
    int votedFor = state.votedFor().map(NodeId::value).orElse(ReplicaStateEntry.NOBODY);
    return new ReplicaStateEntry(
        PartitionId.METADATA, state.epoch(), state.joinedEpoch(), votedFor);
  }

  /**
   * Forgets a partition that was deleted or reassigned, and runs {@code done} when that is durable.
   */
  public void forget(PartitionId partition, Executor owner, Runnable done) {
    add(
        List.of(
            ReplicaStateEntry.forgotten(partition),
            ReplicaStateEntry.forgotten(ReplicaStateEntry.heldKey(partition))),
        owner,
        done);
  }

  // ---- the processes that used the folder ----

  /**
   * Whether the previous process that used this data directory flushed and closed all logs. Also
   * true for a directory that no process has used.
   */
  public boolean stoppedCleanly() {
    return stoppedCleanly;
  }

  /** Records that a log cannot be flushed, so that the shutdown of this process is not clean. */
  public void onLogFailed() {
    logsFlushed = false;
  }

  /**
   * Records that this process closes before it has opened all logs. These remain as the previous
   * process left them, so this shutdown is clean only if the previous one was.
   */
  public void onLogsLeftUnopened() {
    if (!stoppedCleanly) {
      logsFlushed = false;
    }
  }

  /** Whether the process has used this folder. */
  public boolean remembers(UUID process) {
    lock.lock();
    try {
      return live.containsKey(ReplicaStateEntry.life(process, 0).key());
    } finally {
      lock.unlock();
    }
  }

  /** As {@link #lives()}, for a folder that no node uses now. */
  public static DataFolderHistory lives(Disk disk) {
    if (!disk.exists(FILE)) {
      return DataFolderHistory.NONE;
    }
    return UnreadableFileRewrite.opening(
        disk,
        () -> {
          try (DiskFile file = disk.open(FILE)) {
            return lives(ReplicaStateEntry.read(file).entries());
          }
        });
  }

  public DataFolderHistory lives() {
    lock.lock();
    try {
      return lives(live.values());
    } finally {
      lock.unlock();
    }
  }

  private static DataFolderHistory lives(Collection<ReplicaStateEntry> entries) {
    return new DataFolderHistory(
        entries.stream()
            .filter(ReplicaStateEntry::isLife)
            .sorted(Comparator.comparingInt(ReplicaStateEntry::epoch))
            .map(entry -> entry.key().topic().value())
            .toList(),
        entries.stream()
            .filter(entry -> entry.key().equals(ReplicaStateEntry.REGISTERED))
            .mapToLong(ReplicaStateEntry::offset)
            .max()
            .orElse(-1));
  }

  /** Remembers the registration of this process. */
  public void registered(Incarnation incarnation, Executor owner) {
    add(List.of(ReplicaStateEntry.registered(incarnation.value())), owner, () -> {});
  }

  /**
   * The node once ran as {@code process} with another folder, or with a later state of this one. So
   * all replicas here become incomplete. For replicas without an entry see {@link #settle}.
   */
  public void markIncomplete(UUID process, Executor owner, Runnable done) {
    List<ReplicaStateEntry> changed;
    lock.lock();
    try {
      markAllIncomplete();
      put(ReplicaStateEntry.life(process, 0));
      changed = List.copyOf(live.values());
    } finally {
      lock.unlock();
    }
    add(changed, owner, done);
  }

  private void markAllIncomplete() {
    live.replaceAll((key, entry) ->
        key.index() < 0 || key.equals(PartitionId.METADATA)
            ? entry
            : entry(key, new ReplicaState(entry.epoch(), ReplicaState.INCOMPLETE)));
    put(entry(QuorumState.UNKNOWN));
    put(new ReplicaStateEntry(ReplicaStateEntry.DOUBT, 0, 0, ReplicaStateEntry.NOTE));
  }

  public boolean isInDoubt() {
    return knows(ReplicaStateEntry.DOUBT);
  }

  /**
   * Marks the replicas without an entry as incomplete.
   *
   * @param epochs all partitions that are assigned to this node, with their current epochs
   */
  public void settle(Map<PartitionId, Integer> epochs, Executor owner, Runnable done) {
    List<ReplicaStateEntry> entries = new ArrayList<>();
    epochs.forEach((partition, epoch) -> {
      if (!knows(partition)) {
        entries.add(entry(partition, new ReplicaState(epoch, ReplicaState.INCOMPLETE)));
      }
    });
    entries.add(ReplicaStateEntry.forgotten(ReplicaStateEntry.DOUBT));
    add(entries, owner, done);
  }

  // ---- the file ----

  private void add(List<ReplicaStateEntry> entries, Executor owner, Runnable done) {
    lock.lock();
    try {
      if (closed) {
        return;
      }
      entries.forEach(this::put);
      waiting.add(new Change(entries, owner, done));
      if (underWay) {
        return;
      }
      underWay = true;
    } finally {
      lock.unlock();
    }
    flushes.submitFirst(this::write, Runnable::run, this::written);
  }

  private void put(ReplicaStateEntry entry) {
    // Removed in any case, or the map would keep the former entry's key beside that of this one.
    live.remove(entry.key());
    if (!entry.isForgotten()) {
      live.put(entry.key(), entry);
    }
  }

  /** Writes the waiting changes. Runs where it may block. */
  private void write() {
    boolean outdated;
    lock.lock();
    try {
      written = waiting;
      waiting = new ArrayList<>();
      long entries = end / ReplicaStateEntry.BYTES + countOf(written);
      outdated = entries > 4L * live.size() + SPARE_ENTRIES;
    } finally {
      lock.unlock();
    }
    if (outdated) {
      DiskFile old = file;
      file = rewrite();
      old.close();
      return;
    }
    ByteBuffer bytes = ByteBuffer.allocate((countOf(written) + 1) * ReplicaStateEntry.BYTES);
    written.forEach(change -> change.entries().forEach(entry -> entry.encode(bytes)));
    ReplicaStateEntry.writeEnd(Math.toIntExact(end)).encode(bytes);
    bytes.flip();
    int size = bytes.remaining();
    fillTo(end + size);
    file.write(end, bytes);
    end += size;
    file.flush();
  }

  private static int countOf(Collection<Change> changes) {
    return changes.stream().mapToInt(change -> change.entries().size()).sum();
  }

  private void written() {
    List<Change> durable = written;
    written = List.of();
    boolean more;
    boolean last;
    lock.lock();
    try {
      more = !waiting.isEmpty();
      underWay = more;
      last = closed && !more;
    } finally {
      lock.unlock();
    }
    if (more) {
      flushes.submitFirst(this::write, Runnable::run, this::written);
    }
    for (Change change : durable) {
      change.owner().execute(change.done());
    }
    if (last) {
      afterLastWrite.run();
    }
  }

  /** Writes all current entries to a new file, which replaces the old one atomically. */
  private DiskFile rewrite() {
    List<ReplicaStateEntry> entries;
    lock.lock();
    try {
      entries = List.copyOf(live.values());
    } finally {
      lock.unlock();
    }
    ByteBuffer bytes = ByteBuffer.allocate((entries.size() + 1) * ReplicaStateEntry.BYTES);
    ReplicaStateEntry.seal(entries.size()).encode(bytes);
    entries.forEach(entry -> entry.encode(bytes));
    bytes.flip();
    end = bytes.remaining();
    disk.delete(NEXT_FILE);
    try (DiskFile next = disk.open(NEXT_FILE)) {
      next.write(0, bytes);
      next.flush();
    }
    disk.rename(NEXT_FILE, FILE);
    disk.flushFolder("");
    DiskFile opened = disk.open(FILE);
    filledTo = end;
    return opened;
  }

  private void fillTo(long needed) {
    if (needed > filledTo) {
      long upTo = needed + FILL_BYTES;
      file.write(filledTo, ByteBuffer.allocate((int) (upTo - filledTo)));
      filledTo = upTo;
    }
  }

  /**
   * Writes the waiting changes and then the clean-shutdown marker, and runs {@code done} through
   * {@code owner} when both are durable. To be called after all logs are closed.
   */
  public void close(Executor owner, Runnable done) {
    process.ifPresent(id -> add(List.of(ReplicaStateEntry.closed(id)), Runnable::run, () -> {}));
    closeAndThen(() -> flushes.submitFirst(this::finish, owner, done));
  }

  /** Writes the waiting changes and closes the file, without recording a clean shutdown. */
  public void close() {
    closeAndThen(() -> file.close());
  }

  private void finish() {
    fillTo(end + 1); // a rewrite by another process leaves no zeros, and so changes the length
    file.flush();
    file.close();
    if (logsFlushed) {
      process.ifPresent(
          id -> CleanShutdownMarker.of(id, CleanShutdownMarker.contents(disk, FILE)).write(disk));
    }
  }

  private void closeAndThen(Runnable then) {
    boolean now;
    lock.lock();
    try {
      closed = true;
      afterLastWrite = then;
      now = !underWay;
    } finally {
      lock.unlock();
    }
    if (now) {
      then.run();
    }
  }
}
