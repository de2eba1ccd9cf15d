package io.dure.cli.backup;

import static io.dure.text.ProgramName.DURE;

import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.cli.terminal.Plural;
import io.dure.cli.terminal.ProgressLines;
import io.dure.cli.terminal.TerminalOutput.Cell;
import io.dure.model.BackupStatus.Restore;
import io.dure.model.PointRef;
import io.dure.model.RestoreGap;
import io.dure.model.RestoreOptions;
import io.dure.rpc.BackupAdminRequest.AcceptDamage;
import io.dure.rpc.BackupAdminRequest.AcceptRestoreGaps;
import io.dure.rpc.BackupAdminRequest.FindRestoreGaps;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TopicListing;
import org.apache.kafka.common.Uuid;

/** Finds, shows and accepts the gaps of a restore. */
final class RestoreGaps {
  /** An admin request is limited to 64 KiB. */
  private static final int GAPS_PER_REQUEST = 200;

  private static final String OFFSETS_TOPIC = "__consumer_offsets";

  /** A gap in the JSON output. */
  record Fields(String topic, int partition, long from, long end, String cause) {}

  private final BackupClient client;
  private final Map<RestoreGap, String> causes =
      new TreeMap<>(
          Comparator.comparing(RestoreGap::topic)
              .thenComparingInt(RestoreGap::partition)
              .thenComparingLong(RestoreGap::from)
              .thenComparingLong(RestoreGap::end));
  private final Set<String> notices = new LinkedHashSet<>();

  RestoreGaps(BackupClient client) {
    this.client = client;
  }

  /**
   * Has a broker check the keys of the objects; see {@link FindRestoreGaps#isQuick}.
   *
   * @param interrupted the message if the user ends the command meanwhile
   */
  void search(PointRef point, RestoreOptions options, boolean isQuick, String interrupted)
      throws Exception {
    try (var progress = new ProgressLines(client.messages(), interrupted)) {
      var position = FindRestoreGaps.Position.START;
      while (causes.size() <= RestoreGap.MAX_ACCEPTED) {
        var request = new FindRestoreGaps(point, options, position, isQuick);
        var step = client.await(progress, () -> Optional.of(client.send(request)));
        step.gaps().forEach(it -> causes.put(it.gap(), it.cause()));
        notices.addAll(step.notices());
        if (step.isComplete()) {
          return;
        }
        position = step.position();
        progress.print(
            List.of(
                "checking the objects; %d of %d partitions are checked"
                    .formatted(position.checkedPartitions(), step.partitions())));
      }
    }
  }

  /** Adds the gaps at which a restore waits, and omits those that it has accepted. */
  void addUnaccepted(Restore restore) {
    restore.unacceptedGaps().forEach(it -> causes.put(it.gap(), it.cause()));
    restore.gaps().forEach(causes::remove);
  }

  void show() {
    if (!causes.isEmpty()) {
      List<List<Cell>> rows =
          fields().stream()
              .map(it ->
                  Stream.of(it.topic(), it.partition(), it.from(), it.end() - 1, it.cause())
                      .map(Cell::of)
                      .toList())
              .toList();
      client.show("gaps", "these offsets cannot be read");
      client.messages().table(List.of("TOPIC", "PARTITION", "FIRST", "LAST", "CAUSE"), rows);
    }
    notices.forEach(it -> client.show("notice", it));
  }

  List<String> notices() {
    return List.copyOf(notices);
  }

  List<Fields> fields() {
    List<Fields> all = new ArrayList<>();
    causes.forEach(
        (it, cause) -> all.add(new Fields(it.topic(), it.partition(), it.from(), it.end(), cause)));
    return all;
  }

  /** Returns why the gaps prevent the restore. */
  Optional<String> obstacle(boolean areAccepted) {
    if (causes.size() > RestoreGap.MAX_ACCEPTED) {
      return Optional.of(
          "the point has more than %d gaps; check the location, or restore fewer topics at a time"
              .formatted(RestoreGap.MAX_ACCEPTED));
    }
    return causes.isEmpty() || areAccepted
        ? Optional.empty()
        : Optional.of(
            "the point has %s; put the objects back, or add --accept-gaps to restore all other records"
                .formatted(Plural.count(causes.size(), "gap")));
  }

  /** Lets a running restore omit the gaps. */
  void accept(UUID restore) throws Exception {
    String interrupted = "the restore waits at its gaps; see " + DURE + " backup status";
    try (var progress = new ProgressLines(client.messages(), interrupted)) {
      for (List<RestoreGap> some :
          causes.keySet().stream().gather(Gatherers.windowFixed(GAPS_PER_REQUEST)).toList()) {
        var request = new AcceptRestoreGaps(restore, some);
        for (String notice :
            client.await(progress, () -> Optional.of(client.send(request))).notices()) {
          if (notices.add(notice)) {
            client.show("notice", notice);
          }
        }
      }
    }
  }

  /**
   * Gives up the accepted offsets among the tiered records that a restore has not copied. The
   * controller reads them again, and keeps those that are intact.
   */
  void acceptBorrowed(Restore finished, Admin admin) throws Exception {
    String interrupted = "consumers may wait at the gaps; see " + DURE + " backup status";
    Map<String, TopicId> topics = new HashMap<>();
    for (TopicListing it : admin.listTopics().listings().get()) {
      Uuid id = it.topicId();
      var value = new UUID(id.getMostSignificantBits(), id.getLeastSignificantBits());
      topics.put(it.name(), new TopicId(value));
    }
    try (var progress = new ProgressLines(client.messages(), interrupted)) {
      for (RestoreGap gap : finished.gaps()) {
        TopicId topic = topics.get(finished.options().newName().orElse(gap.topic()));
        if (topic != null && !gap.topic().equals(OFFSETS_TOPIC)) {
          var id = new PartitionId(topic, gap.partition());
          var request = new AcceptDamage(id, gap.from(), gap.end());
          client.await(progress, () -> Optional.of(client.send(request)));
        }
      }
    }
  }

  boolean isAcceptedIn(Restore restore) {
    return Set.copyOf(restore.gaps()).containsAll(causes.keySet());
  }
}
