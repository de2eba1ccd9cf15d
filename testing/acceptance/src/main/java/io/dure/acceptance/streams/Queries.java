package io.dure.acceptance.streams;

import io.dure.acceptance.Await;
import io.dure.acceptance.Child;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.KeyQueryMetadata;
import org.apache.kafka.streams.StoreQueryParameters;
import org.apache.kafka.streams.errors.InvalidStateStoreException;
import org.apache.kafka.streams.state.HostInfo;
import org.apache.kafka.streams.state.QueryableStoreTypes;

/**
 * Interactive queries of the word counts. A query is a line with an ID and words, which is sent to
 * an instance's standard input. The host of an instance's {@code application.server} is its name,
 * and is never connected to.
 */
final class Queries {
  static final String ANSWER = "answer ";

  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final String NONE = "-";

  /**
   * What one instance knows of a word.
   *
   * @param active the instance that {@code queryMetadataForKey} names as active
   * @param standbys the instances that it names as standbys, separated by commas
   * @param count the count in the instance's own active store
   * @param staleCount the count in its own active or standby store
   */
  private record Answer(String active, String standbys, String count, String staleCount) {
    static Answer parse(String text) {
      String[] parts = text.split("/", -1);
      return new Answer(parts[0], parts[1], parts[2], parts[3]);
    }

    String format() {
      return String.join("/", active, standbys, count, staleCount);
    }
  }

  private final Application application;
  private int lastId;

  Queries(Application application) {
    this.application = application;
  }

  /** Returns the setting that makes an instance known to the others. */
  static String endpoint(String name) {
    return "application.server=" + name + ":1";
  }

  /** Answers a query. Runs in the instance. */
  static String answer(KafkaStreams streams, String query) {
    List<String> parts = List.of(query.split(" ", -1));
    return parts.stream()
        .skip(1)
        .map(word -> lookUp(streams, word).format())
        .collect(Collectors.joining(" ", ANSWER + parts.getFirst() + " ", ""));
  }

  private static Answer lookUp(KafkaStreams streams, String word) {
    KeyQueryMetadata metadata =
        streams.queryMetadataForKey(Topology.STORE, word, new StringSerializer());
    if (metadata == null || metadata.equals(KeyQueryMetadata.NOT_AVAILABLE)) {
      return new Answer(NONE, NONE, NONE, NONE);
    }
    return new Answer(
        metadata.activeHost().host(),
        metadata.standbyHosts().stream().map(HostInfo::host).collect(Collectors.joining(",")),
        localCount(streams, word, false),
        localCount(streams, word, true));
  }

  private static String localCount(KafkaStreams streams, String word, boolean stale) {
    var store =
        StoreQueryParameters.fromNameAndType(
            Topology.STORE, QueryableStoreTypes.<String, Long>keyValueStore());
    try {
      Long count = streams.store(stale ? store.enableStaleStores() : store).get(word);
      return count == null ? NONE : count.toString();
    } catch (InvalidStateStoreException e) {
      return NONE;
    }
  }

  /**
   * Waits until, for every word, exactly one instance has the expected count in an active store,
   * exactly one other has it in a standby store, and all instances name these two.
   *
   * @return the first wrong word, if there still is one after the timeout
   */
  Optional<String> awaitCorrect(List<Child> instances, Map<String, Integer> counts)
      throws Exception {
    try {
      Await.until("correct answers", TIMEOUT, () -> mismatch(instances, counts).isEmpty());
      return Optional.empty();
    } catch (TimeoutException e) {
      return mismatch(instances, counts);
    }
  }

  private Optional<String> mismatch(List<Child> instances, Map<String, Integer> counts)
      throws Exception {
    List<String> words = List.copyOf(counts.keySet());
    var answers = new HashMap<String, List<Answer>>();
    for (Child instance : instances) {
      answers.put(instance.toString(), ask(instance, words));
    }
    for (int i = 0; i < words.size(); i++) {
      var ofWord = new HashMap<String, Answer>();
      for (var entry : answers.entrySet()) {
        ofWord.put(entry.getKey(), entry.getValue().get(i));
      }
      String count = counts.get(words.get(i)).toString();
      if (!isCorrect(ofWord, count)) {
        return Optional.of(words.get(i) + " has the count " + count + ", but " + ofWord);
      }
    }
    return Optional.empty();
  }

  private static boolean isCorrect(Map<String, Answer> byInstance, String count) {
    Answer any = byInstance.values().iterator().next();
    String active = any.active();
    String standby = any.standbys();
    if (active.equals(standby) || !byInstance.keySet().containsAll(List.of(active, standby))) {
      return false;
    }
    return byInstance.entrySet().stream()
        .allMatch(entry -> {
          boolean isActive = entry.getKey().equals(active);
          boolean hasCopy = isActive || entry.getKey().equals(standby);
          return entry
              .getValue()
              .equals(new Answer(active, standby, isActive ? count : NONE, hasCopy ? count : NONE));
        });
  }

  private List<Answer> ask(Child instance, List<String> words) throws Exception {
    String id = ++lastId + " ";
    instance.sendLine(id + String.join(" ", words));
    Await.until(
        instance + " answers",
        TIMEOUT,
        () -> application.printed(instance, ANSWER + id).isPresent());
    String line = application.printed(instance, ANSWER + id).orElseThrow();
    return List.of(line.split(" ", -1)).stream().map(Answer::parse).toList();
  }
}
