package io.dure.acceptance.combined;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/**
 * Decides the outcome of each delivery to the only worker, and notes the deliveries that the queue
 * should not have made. Thread-safe.
 */
final class JobLedger {
  /** The jobs that the worker has accepted or rejected. */
  private final Set<Job> finished = new HashSet<>();

  /** The time at which a broker confirmed the acknowledgement of a finished job. */
  private final Map<Job, Long> confirmedMs = new HashMap<>();

  /** The confirmed jobs that the current cluster has announced that it may deliver again. */
  private final Set<Job> repeatable = new HashSet<>();

  /** The highest number of each key that the current cluster has delivered. */
  private final Map<String, Integer> lastOfKey = new HashMap<>();

  private final List<String> violations = new ArrayList<>();
  private boolean isPostponed;
  private boolean isRepaired;
  private int announcedRepeats;
  private int unconfirmedRepeats;

  /** Checks the records of one poll, and returns their outcomes in the same order. */
  synchronized List<AcknowledgeType> process(List<ConsumerRecord<String, String>> records) {
    records.forEach(this::checkDelivery);
    return records.stream().map(this::decide).toList();
  }

  private void checkDelivery(ConsumerRecord<String, String> record) {
    Job job = Job.of(record);
    if (confirmedMs.remove(job) != null) {
      require(repeatable.remove(job), record, "after its confirmation");
      announcedRepeats++;
    } else if (finished.contains(job)) {
      unconfirmedRepeats++;
    }
    require(job.predecessor().map(finished::contains).orElse(true), record, "before its turn");
    if (isRepaired) {
      int count = record.deliveryCount().orElseThrow();
      require(job.kind() != Job.Kind.POSTPONED || count == 2, record, "without its first attempt");
      return;
    }
    int last = lastOfKey.merge(job.key(), job.number(), Math::max);
    require(last == job.number(), record, "after job " + last + " of its key");
    long dueMs = record.timestamp() + job.delay().orElse(Duration.ZERO).toMillis();
    require(System.currentTimeMillis() >= dueMs, record, "before its delivery time");
    require(job.kind() != Job.Kind.POSTPONED || !isPostponed, record, "before its retry time");
  }

  private void require(boolean condition, ConsumerRecord<String, String> record, String when) {
    if (!condition) {
      violations.add(
          "job %s (%s, partition %d, offset %d, delivery %d) was delivered at %s %s"
              .formatted(
                  record.value(),
                  Job.of(record).kind(),
                  record.partition(),
                  record.offset(),
                  record.deliveryCount().orElseThrow(),
                  Instant.now(),
                  when));
    }
  }

  private AcknowledgeType decide(ConsumerRecord<String, String> record) {
    Job job = Job.of(record);
    if (job.kind() == Job.Kind.POSTPONED && !isRepaired) {
      isPostponed = true;
      return AcknowledgeType.RELEASE;
    } else if (job.kind() == Job.Kind.FLAKY && record.deliveryCount().orElseThrow() == 1) {
      return AcknowledgeType.RELEASE;
    }
    finished.add(job);
    return job.kind() == Job.Kind.POISON && !isRepaired
        ? AcknowledgeType.REJECT
        : AcknowledgeType.ACCEPT;
  }

  /** Notes that a broker has confirmed the acceptance or rejection of a job. */
  synchronized void confirm(Job job) {
    confirmedMs.put(job, System.currentTimeMillis());
  }

  /** Notes a move to a cluster whose delivery state is not older than {@code stateMs}. */
  synchronized void move(long stateMs) {
    repeatable.clear();
    confirmedMs.keySet().stream()
        .filter(job -> confirmedMs.get(job) >= stateMs)
        .forEach(repeatable::add);
    lastOfKey.clear();
    announcedRepeats = 0;
  }

  /** Expects the dead and the held jobs, and accepts them from now on. */
  synchronized void repair() {
    isRepaired = true;
    repeatable.clear();
    finished.removeIf(job -> job.kind() == Job.Kind.POISON);
    confirmedMs.keySet().retainAll(finished);
  }

  /** Returns the jobs below {@code end} that can be delivered but are not finished. */
  synchronized List<Job> unfinished(int end) {
    return Job.below(end).filter(it -> !finished.contains(it) && !isHeld(it)).toList();
  }

  /** Returns the number of jobs below {@code end} that cannot be delivered. */
  synchronized long heldCount(int end) {
    return Job.below(end).filter(this::isHeld).count();
  }

  private boolean isHeld(Job job) {
    return job.isHeld() && !isRepaired;
  }

  synchronized int confirmedCount() {
    return confirmedMs.size();
  }

  /** Returns the number of confirmed jobs that were delivered again since the last move. */
  synchronized int announcedRepeats() {
    return announcedRepeats;
  }

  /** Returns the number of jobs that were delivered again because an acknowledgement failed. */
  synchronized int unconfirmedRepeats() {
    return unconfirmedRepeats;
  }

  synchronized void addViolation(String text) {
    violations.add(text);
  }

  /** Returns the violations since the last call. */
  synchronized List<String> takeViolations() {
    List<String> taken = List.copyOf(violations);
    violations.clear();
    return taken;
  }
}
