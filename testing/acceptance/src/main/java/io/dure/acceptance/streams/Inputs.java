package io.dure.acceptance.streams;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/**
 * The application's input, generated from a seed, and the expected output, computed without
 * Streams: a word count, and a join of every order with every payment of the same key.
 */
final class Inputs {
  /** One record to be sent. */
  record Input(String topic, String key, String value, long timestampMs) {}

  private static final int WORDS = 300;
  private static final int WORDS_PER_LINE = 3;
  private static final int KEYS = 3_000;
  private static final long STEP_MS = 10;

  private final List<Input> all;
  private final Map<String, Integer> counts = new TreeMap<>();
  private final Map<String, Integer> pairs = new TreeMap<>();

  private Inputs(List<Input> all) {
    this.all = all;
    countWords();
    pairUp(Topology.WINDOW.toMillis());
  }

  /**
   * Generates the input.
   *
   * @param lines the number of lines and of orders; each order has a payment at most two windows
   *     before or after it
   * @param firstMs the timestamp of the first record
   */
  static Inputs of(long seed, int lines, long firstMs) {
    var random = new Random(seed);
    var all = new ArrayList<Input>();
    long windowMs = Topology.WINDOW.toMillis();
    for (int i = 0; i < lines; i++) {
      long atMs = firstMs + 2 * windowMs + i * STEP_MS;
      var words = new ArrayList<String>();
      for (int w = 0; w < WORDS_PER_LINE; w++) {
        words.add("w" + random.nextInt(1 + random.nextInt(WORDS)));
      }
      all.add(new Input(Topology.LINES, "line" + i, String.join(" ", words), atMs));
      String key = "k" + random.nextInt(KEYS);
      all.add(new Input(Topology.ORDERS, key, "o" + i, atMs));
      long paidMs = atMs + random.nextLong(-2 * windowMs, 2 * windowMs + 1);
      all.add(new Input(Topology.PAYMENTS, key, "p" + i, paidMs));
    }
    all.sort(Comparator.comparingLong(Input::timestampMs));
    return new Inputs(List.copyOf(all));
  }

  /** Returns the first records, with the output that they cause. */
  Inputs first(int count) {
    return new Inputs(all.subList(0, count));
  }

  private void countWords() {
    for (Input input : all) {
      if (input.topic.equals(Topology.LINES)) {
        for (String word : input.value.split(" ")) {
          counts.merge(word, 1, Integer::sum);
        }
      }
    }
  }

  private void pairUp(long windowMs) {
    Map<String, List<Input>> payments = new HashMap<>();
    for (Input input : all) {
      if (input.topic.equals(Topology.PAYMENTS)) {
        payments.computeIfAbsent(input.key, _ -> new ArrayList<>()).add(input);
      }
    }
    for (Input order : all) {
      if (order.topic.equals(Topology.ORDERS)) {
        for (Input payment : payments.getOrDefault(order.key, List.of())) {
          if (Math.abs(order.timestampMs - payment.timestampMs) <= windowMs) {
            pairs.merge(order.value + "+" + payment.value, 1, Integer::sum);
          }
        }
      }
    }
  }

  List<Input> all() {
    return all;
  }

  /** Returns the expected count of each word. */
  Map<String, Integer> counts() {
    return counts;
  }

  /** Returns the expected pairs of an order and a payment within the window. */
  Map<String, Integer> pairs() {
    return pairs;
  }

  int words() {
    return counts.values().stream().mapToInt(Integer::intValue).sum();
  }
}
