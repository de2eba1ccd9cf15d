package io.dure.acceptance.damage;

import io.dure.acceptance.Await;
import io.dure.acceptance.Brokers;
import io.dure.acceptance.Checks;
import io.dure.acceptance.RandomOptions;
import io.dure.acceptance.ScenarioContext;
import io.dure.test.BrokerLinks;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeoutException;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;

/** Damages one broker at a time, and waits for the cluster to recover after each round. */
final class Rounds {
  private static final int BROKERS = 3;

  /** The offset of the proxies' ports in the scenario's port range. */
  private static final int PROXY_PORT_OFFSET = 20;

  private static final String LINKS = "links";
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(30);

  /** The number of rounds after which all records are reread from the beginning. */
  private static final int READ_AGAIN_EVERY = 25;

  // Each of these happens on average once in the given number of rounds.
  private static final int CUTS_LINKS = 5;
  private static final int RESTARTS_ANOTHER = 5;
  private static final int STOPS_ALL = 6;

  private static final int SHORTEST_CUT_MS = 300;
  private static final int LONGEST_CUT_MS = 3_000;
  private static final int LONGEST_BEHIND_MS = 1_500;
  private static final int LONGEST_BETWEEN_STARTS_MS = 3_000;
  private static final int LONGEST_START_MS = 1_000;
  private static final Duration SCRUB_TIMEOUT = Duration.ofSeconds(30);

  /**
   * Only the controller knows how far the other brokers had replicated the latest metadata records.
   * After a controller change their loss goes unnoticed, and they are simply replicated again.
   */
  private static final String METADATA = "__cluster_metadata-0";

  /** Matches a warning or an error in a broker's log. */
  private static final Pattern REPORT = Pattern.compile("^\\S+ (WARN|ERROR) .*", Pattern.MULTILINE);

  private final ScenarioContext context;
  private final Checks checks;
  private final int rounds;
  private final long seed;
  private final List<Damage> damages;
  private final boolean cutsLinks;
  private final BrokerLinks proxies;
  private final Brokers brokers;
  private final Disks disks;
  private final Health health;
  private final List<String> errors = new CopyOnWriteArrayList<>();
  private final List<String> unreported = new ArrayList<>();
  private final AckGaps ackGaps = new AckGaps();
  private final RoundStats tally = new RoundStats();
  private final List<Series> plain = series("single", 3);
  private final List<Series> paired = series("paired", 2);
  private final List<Series> all = Stream.concat(plain.stream(), paired.stream()).toList();
  private Reader reader;

  /** The description of the current round. */
  private String roundDescription = "the start";

  Rounds(ScenarioContext context) throws Exception {
    this.context = context;
    this.checks = context.checks();
    RandomOptions options = context.randomOptions();
    this.rounds = options.rounds();
    this.seed = options.seed();
    List<String> known =
        Stream.concat(Stream.of(LINKS), Arrays.stream(Damage.values()).map(Damage::option))
            .toList();
    if (!known.containsAll(options.only())) {
      throw new IllegalArgumentException("valid damage types are " + String.join(", ", known));
    }
    List<String> only = options.only().isEmpty() ? known : options.only();
    this.cutsLinks = only.contains(LINKS);
    this.damages = Arrays.stream(Damage.values()).filter(it -> only.contains(it.option())).toList();
    this.proxies =
        context.register(new BrokerLinks(ports(context, 0), ports(context, PROXY_PORT_OFFSET)));
    this.brokers =
        context.brokersAdvertisedAt(
            context.port(PROXY_PORT_OFFSET),
            "transaction.state.log.num.partitions=2",
            "metadata.snapshot.max.records=500");
    this.disks = new Disks(brokers, context.directory());
    this.health = context.register(new Health(brokers));
  }

  private static List<Series> series(String topic, int partitions) {
    return IntStream.range(0, partitions).mapToObj(it -> new Series(topic, it)).toList();
  }

  void all() throws Exception {
    checks.progress("%d rounds with seed %d", rounds, seed);
    health
        .admin()
        .createTopics(
            List.of(
                new NewTopic("single", plain.size(), (short) BROKERS),
                new NewTopic("paired", paired.size(), (short) BROKERS)))
        .all()
        .get();
    reader = context.register(new Reader(brokers.bootstrap(), all, errors));
    int round = 0;
    try (var writers = new Writers(brokers.bootstrap(), plain, paired, ackGaps, errors)) {
      awaitRead();
      health.await();
      for (round = 1; round <= rounds; round++) {
        // Use a separate generator, so that a round does not depend on the earlier ones.
        runRound(round, new SplittableRandom(seed * 1_000_003 + round));
        awaitRead();
        if (round % READ_AGAIN_EVERY == 0) {
          readAgain();
        }
      }
      ackGaps.suspend();
    } catch (IllegalStateException | TimeoutException e) {
      checks.check(
          false,
          "the cluster is healthy after round %d with seed %d".formatted(round, seed),
          e.getMessage() + "\nafter " + roundDescription);
      return;
    } finally {
      checks.progress(
          "longest time without an acknowledgement: %s%n%s", ackGaps.longest(), tally.table());
    }
    readAgain();
    checkResults();
  }

  private void runRound(int round, RandomGenerator random) throws Exception {
    ackGaps.begin(round);
    if (damages.isEmpty() || cutsLinks && random.nextInt(CUTS_LINKS) == 0) {
      cutLinks(round, random);
    } else {
      damage(round, damages.get(random.nextInt(damages.size())), random);
    }
  }

  /** Returns the ports of brokers 1 to n that follow an offset in the scenario's port range. */
  private static List<Integer> ports(ScenarioContext context, int offset) {
    return IntStream.rangeClosed(1, BROKERS).mapToObj(node -> context.port(offset) + node).toList();
  }

  /** The traffic from one broker to another. */
  private record Link(int from, int to) {}

  private void cutLinks(int round, RandomGenerator random) throws Exception {
    int from = 1 + random.nextInt(BROKERS);
    int to = other(from, random);
    Set<Link> links =
        random.nextInt(3) == 0
            ? Set.of(new Link(from, to))
            : Set.of(new Link(from, to), new Link(to, from));
    int forMs = SHORTEST_CUT_MS + random.nextInt(LONGEST_CUT_MS - SHORTEST_CUT_MS);
    boolean silently = random.nextBoolean();
    for (Link link : links) {
      if (silently) {
        proxies.hold(link.from(), link.to());
      } else {
        proxies.block(link.from(), link.to());
      }
    }
    roundDescription = "%s %s for %d ms".formatted(links, silently ? "stalled" : "refused", forMs);
    Thread.sleep(forMs);
    proxies.mend();
    long tookMs = health.await();
    tally.add(LINKS, false, false, tookMs);
    checks.progress("round %d: %s; recovered after %d ms", round, roundDescription, tookMs);
  }

  private void damage(int round, Damage damage, RandomGenerator random) throws Exception {
    int node = 1 + random.nextInt(BROKERS);
    boolean stopsAll = random.nextInt(STOPS_ALL) == 0;
    List<Integer> offline = new ArrayList<>(List.of(node));
    if (stopsAll) {
      ackGaps.suspend();
      int behind = other(node, random);
      stopOrKill(behind, random);
      Thread.sleep(random.nextInt(LONGEST_BEHIND_MS)); // the other two continue without it
      offline.add(behind);
      offline.add(1 + 2 + 3 - node - behind); // the third broker
      stopOrKill(offline.getLast(), random);
    }
    stopOrKill(node, random);
    Disks.DamageResult result = disks.damage(node, damage, random);
    long logged = Files.size(brokers.log(node));

    Collections.shuffle(offline, Random.from(random));
    roundDescription =
        "broker %d, %s, lost records: %s".formatted(node, result.what(), result.lost());
    if (stopsAll) {
      roundDescription += "; all brokers were stopped, then started in the order " + offline;
    }
    for (int each : offline) {
      brokers.start(each);
      Thread.sleep(stopsAll ? random.nextInt(LONGEST_BETWEEN_STARTS_MS) : 0);
    }
    boolean restartsAnother = !stopsAll && random.nextInt(RESTARTS_ANOTHER) == 0;
    if (restartsAnother) {
      ackGaps.suspend();
      int another = other(node, random);
      Thread.sleep(random.nextInt(LONGEST_START_MS));
      stopOrKill(another, random);
      brokers.start(another);
      roundDescription += "; broker %d was restarted during recovery".formatted(another);
    }
    long tookMs = health.await();
    boolean reported =
        isReported(node, logged, result.lost().isEmpty() ? Duration.ZERO : SCRUB_TIMEOUT);
    tally.add(damage.option(), !result.lost().isEmpty(), reported, tookMs);
    checks.progress("round %d: %s; recovered after %d ms", round, roundDescription, tookMs);
    if (!result.lost().isEmpty()
        && !reported
        && !(restartsAnother && result.lost().keySet().equals(Set.of(METADATA)))) {
      unreported.add("round %d: %s".formatted(round, roundDescription));
    }
  }

  /**
   * Waits for the broker to log the damage. Damage in old records is found by the scrubber, not at
   * startup.
   */
  private boolean isReported(int node, long from, Duration timeout) throws InterruptedException {
    try {
      Await.until(
          "the damage is logged", timeout, () -> REPORT.matcher(logSince(node, from)).find());
      return true;
    } catch (TimeoutException e) {
      return false;
    }
  }

  /** Stops the broker cleanly or kills it, at random. */
  private void stopOrKill(int node, RandomGenerator random) throws InterruptedException {
    if (random.nextBoolean()) {
      brokers.kill(node);
    } else {
      brokers.stop(node);
    }
  }

  private static int other(int node, RandomGenerator random) {
    return (node + random.nextInt(BROKERS - 1)) % BROKERS + 1;
  }

  private String logSince(int node, long from) throws IOException {
    byte[] log = Files.readAllBytes(brokers.log(node));
    return new String(log, (int) from, log.length - (int) from, StandardCharsets.UTF_8);
  }

  /** Waits until all records acknowledged so far have been consumed. */
  private void awaitRead() throws Exception {
    var due = new LinkedHashMap<Series, BitSet>();
    all.forEach(series -> due.put(series, series.missing()));
    Await.until(
        "all acknowledged records are read",
        READ_TIMEOUT,
        () -> {
          due.forEach(Series::removeRead);
          due.values().removeIf(BitSet::isEmpty);
          return due.isEmpty() || !errors.isEmpty();
        },
        () -> "missing: " + due);
    if (!errors.isEmpty()) {
      throw new IllegalStateException(String.join("\n", errors));
    }
  }

  private void readAgain() throws Exception {
    reader.close();
    all.forEach(Series::resetReadState);
    reader = context.register(new Reader(brokers.bootstrap(), all, errors));
    awaitRead();
  }

  private void checkResults() {
    int acknowledged = all.stream().mapToInt(Series::acknowledgedCount).sum();
    checks.check(
        all.stream().allMatch(series -> series.missing().isEmpty()) && errors.isEmpty(),
        "each of %,d acknowledged records is read once, as it was written".formatted(acknowledged),
        String.join("\n", errors));
    List<Integer> halves =
        IntStream.range(0, paired.getFirst().count())
            .filter(it -> paired.stream().map(series -> series.wasRead(it)).distinct().count() > 1)
            .boxed()
            .toList();
    checks.check(halves.isEmpty(), "transactions are atomic", halves.toString());
    checks.check(
        unreported.isEmpty(),
        "a broker logs the loss of records from its disk",
        String.join("\n", unreported));
    checks.summary(
        "%d rounds with seed %d, %,d records; longest time without an acknowledgement: %s",
        rounds, seed, acknowledged, ackGaps.longest());
  }
}
