package io.dure.runtime.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.base.Disk;
import io.dure.base.DiskException;
import io.dure.base.DiskFile;
import io.dure.base.TopicId;
import io.dure.log.PartitionLog;
import io.dure.log.compaction.CompactionLimits;
import io.dure.log.format.LogFixture;
import io.dure.log.settings.LogSettings;
import io.dure.sim.SimDisk;
import io.dure.sim.SimRng;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LogDirectoryTest {
  private static final String DIRECTORY = "t-0";
  private static final TopicId TOPIC = new TopicId(new UUID(1, 2));

  private final SimDisk disk = new SimDisk(new SimRng(1));

  /** The names of the methods that were called on {@link #observed}. */
  private final List<String> calls = new ArrayList<>();

  private final Disk observed =
      (Disk)
          Proxy.newProxyInstance(
              Disk.class.getClassLoader(),
              new Class<?>[] {Disk.class},
              (_, method, arguments) -> {
                calls.add(method.getName());
                return method.invoke(disk, arguments);
              });

  private static PartitionLog open(Disk on) {
    var files = new LogDirectory(on, new NewDirectories(on), DIRECTORY, TOPIC);
    return PartitionLog.open(files, DIRECTORY, LogSettings.DEFAULT);
  }

  private static void append(PartitionLog log) {
    log.appendAsLeader(LogFixture.batch(1, 100, 0), 1, 0);
  }

  /** Keeps only what is guaranteed to survive a power loss. */
  private void losePower() {
    disk.restore(disk.copy());
  }

  @Test
  void unwrittenLogOnlyLooksForItsDirectory() {
    PartitionLog log = open(observed);
    assertThat(log.read(0, 1_000, 0).sizeBytes()).isZero();
    assertThat(log.lookup(0).firstAtOrAfter(0)).isEmpty();
    assertThat(log.lookup(0).largest()).isEmpty();
    assertThat(log.abortedIn(0, 0)).isEmpty();
    assertThat(log.producersAtStart().remaining()).isZero();
    assertThat(log.retentionStartOffset(log.settings().retention(), 0, 0, 1_000)).isZero();
    assertThat(log.beginCompaction(0, 1_000, CompactionLimits.MAX, Long.MAX_VALUE)).isEmpty();
    log.repair().moveRecoveryPoint(true);
    assertThat(log.repair().scrub(0)).isEmpty();
    log.truncateTo(0);
    log.flushRecords();
    LogFixture.flush(log);
    log.releaseIdleResources();
    log.takeExpiredFiles(0).forEach(DiskFile::close);
    log.close();

    assertThat(calls).containsExactly("exists");
  }

  @Test
  void firstAppendAfterFlushOfUnwrittenLogSurvivesPowerLoss() {
    PartitionLog log = open(disk);
    LogFixture.flush(log);
    append(log);
    LogFixture.flush(log);
    losePower();

    assertThat(open(disk).endOffset()).isEqualTo(1);
  }

  @Test
  void topicIdIsDurableWithFirstRecord() {
    PartitionLog log = open(disk);
    append(log);
    LogFixture.flush(log);
    losePower();

    assertThat(PartitionDirectories.readMark(disk, DIRECTORY)).contains(TOPIC);
  }

  @Test
  void topicIdOfEarlierProcessIsDurableWithNextFlush() {
    PartitionLog log = open(disk);
    append(log);
    disk.failFlushOf(DIRECTORY + "/partition.metadata");
    assertThatThrownBy(() -> LogFixture.flush(log)).isInstanceOf(DiskException.class);
    disk.crashProcess();
    LogFixture.flush(open(disk));
    losePower();

    assertThat(PartitionDirectories.readMark(disk, DIRECTORY)).contains(TOPIC);
  }

  @Test
  void unwrittenLogStoresThatItIsIncomplete() {
    open(disk).markIncomplete("lost");
    losePower();

    assertThat(PartitionDirectories.readMark(disk, DIRECTORY)).contains(TOPIC);
    assertThat(open(disk).incompleteReason()).contains("lost");
  }

  @Test
  void unwrittenLogStoresItsStartOffset() {
    open(disk).resetTo(7);
    losePower();

    assertThat(open(disk).startOffset()).isEqualTo(7);
  }

  @Test
  void creationIsRetriedAfterLackOfDescriptors() {
    PartitionLog log = open(disk);
    disk.rejectNewFilesIn(DIRECTORY);
    assertThatThrownBy(() -> append(log)).isInstanceOf(DiskException.class);
    disk.acceptNewFiles();
    append(log);
    LogFixture.flush(log);
    losePower();

    assertThat(PartitionDirectories.readMark(disk, DIRECTORY)).contains(TOPIC);
    assertThat(open(disk).endOffset()).isEqualTo(1);
  }

  @Test
  void directoryAddedAfterOpeningIsNotOverwritten() {
    PartitionLog log = open(disk);
    disk.createDirectory(DIRECTORY);

    assertThatThrownBy(() -> append(log)).hasMessageContaining("while the broker was running");
    assertThat(disk.list(DIRECTORY)).isEmpty();
  }

  private void createAllThenFlushAll(NewDirectories shared, String prefix, int count) {
    List<LogDirectory> created =
        IntStream.range(0, count)
            .mapToObj(i -> new LogDirectory(observed, shared, prefix + i, TOPIC))
            .toList();
    created.forEach(LogDirectory::create);
    created.forEach(each -> each.flushDirectory(""));
  }

  @Test
  void onlyBacklogOfNewLogsCausesWriteBack() {
    var shared = new NewDirectories(observed);
    createAllThenFlushAll(shared, "a-", NewDirectories.MIN_BACKLOG);
    createAllThenFlushAll(shared, "b-", NewDirectories.MIN_BACKLOG);
    assertThat(calls).doesNotContain("writeBack");

    createAllThenFlushAll(shared, "c-", 2 * NewDirectories.MIN_BACKLOG);
    assertThat(calls).containsOnlyOnce("writeBack");
  }
}
