package io.dure.sim.history;

import static io.dure.sim.Violation.require;

import io.dure.config.CoordinatorKeys;
import io.dure.log.producer.ProducerState;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Which producers the replicas of one topic must remember and must forget. */
final class ProducerRules {
  private final Run run;
  private final Ledger ledger;
  private final Set<Long> forgotten = new HashSet<>();

  /** The beginnings of the pauses after which a snapshot has the time of each producer. */
  private final NavigableSet<Long> snapshotsMs = new TreeSet<>();

  ProducerRules(Run run, Ledger ledger) {
    this.run = run;
    this.ledger = ledger;
  }

  static boolean mayHaveExpired(Run run, long writtenMs) {
    return run.settings.mayHaveExpired(
        SettingHistory.BROKERS, writtenMs, it -> it.get(CoordinatorKeys.PRODUCER_ID_EXPIRATION_MS));
  }

  /** Checks a replica that has all committed records. */
  void checkKept(Replica replica) {
    List<Long> known = idsIn(replica);
    lastEntries()
        .forEach((id, last) -> {
          if (!known.contains(id) && !last.isMarker()) {
            require(
                last.outcome() != Transaction.Outcome.OPEN && mayHaveExpired(run, last.sentMs()),
                "a producer expires only by the broker's clock",
                () ->
                    "%s has forgotten producer %d of %s in %s"
                        .formatted(replica, id, last, ledger.topic));
            if (forgotten.add(id)) {
              run.events.count(Event.EXPIRED_PRODUCERS);
            }
          }
        });
  }

  /** Names a producer or a transaction that had expired at the end of a pause. */
  Optional<String> overdue(Replica replica, Pause pause) {
    long limitMs =
        run.settings.latest(SettingHistory.BROKERS).get(CoordinatorKeys.PRODUCER_ID_EXPIRATION_MS);
    List<Long> known = idsIn(replica);
    for (Entry last : lastEntries().values()) {
      if (last.outcome() == Transaction.Outcome.OPEN) {
        Transaction open = last.transaction().orElseThrow();
        if (open.isConfirmed || pause.untilMs() - last.committedMs() > open.timeoutMs) {
          return Optional.of("%s has an open transaction with %s".formatted(ledger.topic, last));
        }
      } else if (known.contains(last.batch().producerId())
          && pause.untilMs() - latestUseMs(replica, last, pause) > limitMs) {
        return Optional.of(
            "%s remembers the producer of %s in %s".formatted(replica, last, ledger.topic));
      }
    }
    return Optional.empty();
  }

  /** Records that a partition's only replica has stored the times of the writes before a pause. */
  void onSnapshot(Pause pause) {
    snapshotsMs.add(pause.fromMs());
  }

  /** A restart does not renew a producer, unless a power loss has cost its snapshot. */
  private long latestUseMs(Replica replica, Entry last, Pause pause) {
    return snapshotsMs.tailSet(last.committedMs()).stream()
        .filter(it -> !run.hadFaultsSince(it))
        .findFirst()
        .orElseGet(() -> pause.latestWriteMs(run, replica, last));
  }

  /** Reads the table directly, because DescribeProducers would first remove expired entries. */
  private static List<Long> idsIn(Replica replica) {
    return replica.log().producers().states().stream().map(ProducerState::producerId).toList();
  }

  private Map<Long, Entry> lastEntries() {
    Map<Long, Entry> last = new TreeMap<>();
    ledger.all().stream()
        .filter(it -> it.batch().hasProducerId())
        .forEach(it -> last.put(it.batch().producerId(), it));
    return last;
  }
}
