package io.dure.sim.history;

import static io.dure.sim.Violation.require;

import io.dure.base.TopicId;
import io.dure.config.StorageKeys;
import io.dure.config.TopicKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.protocol.Errors;

/** Deletes topics, and predicts how long they can be restored. */
final class DeletedTopics {
  private record Deletion(String name, TopicId id, long sentMs, long confirmedMs) {}

  /** The time for which a disk can stay full after the faults have ended. */
  private static final long FULL_DISK_MS = 2_000;

  private final Run run;
  private final List<Deletion> deletions = new ArrayList<>();

  DeletedTopics(Run run) {
    this.run = run;
    run.onImage(this::checkKept);
  }

  void delete(String name, TopicId id) {
    run.cluster.permitErasure(id);
    Errors predicted = predict(run.settings.latest(name));
    var request = new DeleteTopicsRequestData().setTimeoutMs(1_000).setTopicNames(List.of(name));
    long sentMs = run.wallMs();
    run.complete(
        name + " is deleted",
        () ->
            run.brokers
                .<DeleteTopicsResponseData>call(run.brokers.any(), 5, request)
                .accept(response -> {
                  short code = response.responses().iterator().next().errorCode();
                  boolean isRepeated =
                      code == Errors.UNKNOWN_TOPIC_OR_PARTITION.code()
                          && run.image().forClients().topic(id).isEmpty();
                  Run.expect(predicted, isRepeated ? Errors.NONE.code() : code, request);
                }));
    if (predicted == Errors.NONE) {
      deletions.add(new Deletion(name, id, sentMs, run.wallMs()));
      checkKept();
    } else {
      run.events.count(Event.REJECTED_TOPIC_DELETIONS);
    }
  }

  private static Errors predict(SettingHistory.View view) {
    if (!view.get(StorageKeys.DELETE_TOPICS)) {
      return Errors.TOPIC_DELETION_DISABLED;
    }
    return view.get(TopicKeys.DELETION_PROTECTION) ? Errors.POLICY_VIOLATION : Errors.NONE;
  }

  private void checkKept() {
    for (Deletion deletion : List.copyOf(deletions)) {
      if (run.image().topic(deletion.id()).isEmpty()) {
        deletions.remove(deletion);
        if (run.settings.mayHaveExpired(
            deletion.name(), deletion.sentMs(), it -> it.get(TopicKeys.RESTORE_WINDOW_MS))) {
          run.events.count(Event.EXPIRED_RESTORE_WINDOWS);
        } else {
          // The faults include full disks, which end the window early.
          require(
              run.hadFaultsSince(deletion.sentMs() - FULL_DISK_MS),
              "a deleted topic is kept for its restore window",
              deletion::toString);
        }
      }
    }
  }

  /** Names a topic whose restore window had ended at the end of a pause. */
  Optional<String> overdue(Pause pause) {
    return deletions.stream()
        .filter(it ->
            pause.untilMs() - it.confirmedMs()
                > run.settings.latest(it.name()).get(TopicKeys.RESTORE_WINDOW_MS))
        .findFirst()
        .map(it -> "the deleted topic " + it.name() + " exists");
  }
}
