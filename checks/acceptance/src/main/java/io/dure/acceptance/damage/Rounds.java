package io.dure.acceptance.damage;

import io.dure.acceptance.Await;
import io.dure.acceptance.Brokers;
import io.dure.acceptance.Findings;
import io.dure.acceptance.Repetition;
import io.dure.acceptance.Stage;
import io.dure.acceptance.damage.Relays.Link;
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

/** Damages one broker after the other, and waits each time until all is complete again. */
final class Rounds {
  private static final int BROKERS = 3;

  /** The relays' ports, from the stage's first one on. */
  private static final int TOLD = 20;

  private static final String LINKS = "links";
  private static final Duration READ_WITHIN = Duration.ofSeconds(30);

  /** After so many rounds everything is read from the beginning again. */
  private static final int READ_AGAIN_EVERY = 25;

  // One of so many rounds …
  private static final int CUTS_LINKS = 5;
  private static final int RESTARTS_ANOTHER = 5;
  private static final int STOPS_ALL = 6;

  private static final int SHORTEST_CUT_MS = 300;
  private static final int LONGEST_CUT_MS = 3_000;
  private static final int LONGEST_BEHIND_MS = 1_500;
  private static final int LONGEST_BETWEEN_STARTS_MS = 3_000;
  private static final int LONGEST_START_MS = 1_000;
  private static final Duration SCRUBBED_WITHIN = Duration.ofSeconds(30);

  /**
   * Only the controller remembers how far the others had copied the newest records of its log: with
   * another controller nobody misses them, and they are copied again like any others.
   */
  private static final String METADATA = "__cluster_metadata-0";

  /** A line in a broker's log that says that something is amiss. */
  private static final Pattern REPORT = Pattern.compile("^\\S+ (WARN|ERROR) .*", Pattern.MULTILINE);

  private final Stage stage;
  private final Findings findings;
  private final int rounds;
  private final long seed;
  private final List<Damage> damages;
  private final boolean cutsLinks;
  private final Relays relays;
  private final Brokers brokers;
  private final Disks disks;
  private final Health health;
  private final List<String> complaints = new CopyOnWriteArrayList<>();
  private final List<String> unreported = new ArrayList<>();
  private final Silence silence = new Silence();
  private final Tally tally = new Tally();
  private final List<Series> plain = series("single", 3);
  private final List<Series> paired = series("paired", 2);
  private final List<Series> all = Stream.concat(plain.stream(), paired.stream()).toList();
  private Reader reader;

  /** In the round that is under way. */
  private String happened = "the start";

  Rounds(Stage stage) throws Exception {
    this.stage = stage;
    this.findings = stage.findings();
    Repetition asked = stage.repetition();
    this.rounds = asked.rounds();
    this.seed = asked.seed();
    List<String> known =
        Stream.concat(Stream.of(LINKS), Arrays.stream(Damage.values()).map(Damage::option))
            .toList();
    if (!known.containsAll(asked.only())) {
      throw new IllegalArgumentException("kinds of damage are " + String.join(", ", known));
    }
    List<String> only = asked.only().isEmpty() ? known : asked.only();
    this.cutsLinks = only.contains(LINKS);
    this.damages = Arrays.stream(Damage.values()).filter(it -> only.contains(it.option())).toList();
    this.relays = stage.own(new Relays(BROKERS, stage.port(TOLD), stage.port(0)));
    this.brokers =
        stage.brokersToldAs(
            stage.port(TOLD),
            "transaction.state.log.num.partitions=2",
            "metadata.snapshot.max.records=500");
    this.disks = new Disks(brokers, stage.folder());
    this.health = stage.own(new Health(brokers));
  }

  private static List<Series> series(String topic, int partitions) {
    return IntStream.range(0, partitions).mapToObj(it -> new Series(topic, it)).toList();
  }

  void all() throws Exception {
    findings.progress("%d rounds of seed %d", rounds, seed);
    health
        .admin()
        .createTopics(
            List.of(
                new NewTopic("single", plain.size(), (short) BROKERS),
                new NewTopic("paired", paired.size(), (short) BROKERS)))
        .all()
        .get();
    reader = stage.own(new Reader(brokers.bootstrap(), all, complaints));
    int round = 0;
    try (var writers = new Writers(brokers.bootstrap(), plain, paired, silence, complaints)) {
      awaitRead();
      health.await();
      for (round = 1; round <= rounds; round++) {
        // A source of its own: what happens in it does not depend on the rounds before.
        one(round, new SplittableRandom(seed * 1_000_003 + round));
        awaitRead();
        if (round % READ_AGAIN_EVERY == 0) {
          readAgain();
        }
      }
      silence.suspend();
    } catch (IllegalStateException | TimeoutException e) {
      findings.claim(
          false,
          "all is well after round %d of seed %d".formatted(round, seed),
          e.getMessage() + "\nafter " + happened);
      return;
    } finally {
      findings.progress("no acknowledgement for %s%n%s", silence.longest(), tally.table());
    }
    readAgain();
    claim();
  }

  private void one(int round, RandomGenerator random) throws Exception {
    silence.begin(round);
    if (damages.isEmpty() || cutsLinks && random.nextInt(CUTS_LINKS) == 0) {
      cutLinks(round, random);
    } else {
      damage(round, damages.get(random.nextInt(damages.size())), random);
    }
  }

  private void cutLinks(int round, RandomGenerator random) throws Exception {
    int from = 1 + random.nextInt(BROKERS);
    int to = other(from, random);
    Set<Link> links =
        random.nextInt(3) == 0
            ? Set.of(new Link(from, to))
            : Set.of(new Link(from, to), new Link(to, from));
    int forMs = SHORTEST_CUT_MS + random.nextInt(LONGEST_CUT_MS - SHORTEST_CUT_MS);
    boolean silently = random.nextBoolean();
    if (silently) {
      relays.silence(links);
    } else {
      relays.refuse(links);
    }
    happened = "%s %s for %d ms".formatted(links, silently ? "silent" : "refused", forMs);
    Thread.sleep(forMs);
    relays.mend();
    long tookMs = health.await();
    tally.add(LINKS, false, false, tookMs);
    findings.progress("round %d: %s; whole after %d ms", round, happened, tookMs);
  }

  private void damage(int round, Damage damage, RandomGenerator random) throws Exception {
    int node = 1 + random.nextInt(BROKERS);
    boolean stopsAll = random.nextInt(STOPS_ALL) == 0;
    List<Integer> away = new ArrayList<>(List.of(node));
    if (stopsAll) {
      silence.suspend();
      int behind = other(node, random);
      end(behind, random);
      Thread.sleep(random.nextInt(LONGEST_BEHIND_MS)); // the other two go on without it
      away.add(behind);
      away.add(1 + 2 + 3 - node - behind); // the third
      end(away.getLast(), random);
    }
    end(node, random);
    Disks.Harm harm = disks.damage(node, damage, random);
    long logged = Files.size(brokers.log(node));

    Collections.shuffle(away, Random.from(random));
    happened = "broker %d, %s, which cost %s".formatted(node, harm.what(), harm.lost());
    if (stopsAll) {
      happened += "; all were stopped, and started in the order " + away;
    }
    for (int each : away) {
      brokers.start(each);
      Thread.sleep(stopsAll ? random.nextInt(LONGEST_BETWEEN_STARTS_MS) : 0);
    }
    boolean restartsAnother = !stopsAll && random.nextInt(RESTARTS_ANOTHER) == 0;
    if (restartsAnother) {
      silence.suspend();
      int another = other(node, random);
      Thread.sleep(random.nextInt(LONGEST_START_MS));
      end(another, random);
      brokers.start(another);
      happened += "; broker %d was restarted meanwhile".formatted(another);
    }
    long tookMs = health.await();
    boolean reported =
        isReported(node, logged, harm.lost().isEmpty() ? Duration.ZERO : SCRUBBED_WITHIN);
    tally.add(damage.option(), !harm.lost().isEmpty(), reported, tookMs);
    findings.progress("round %d: %s; whole after %d ms", round, happened, tookMs);
    if (!harm.lost().isEmpty()
        && !reported
        && !(restartsAnother && harm.lost().keySet().equals(Set.of(METADATA)))) {
      unreported.add("round %d: %s".formatted(round, happened));
    }
  }

  /** Damage in old records costs no start anything; the broker finds it when it scrubs its logs. */
  private boolean isReported(int node, long from, Duration atMost) throws InterruptedException {
    try {
      Await.until("a report", atMost, () -> REPORT.matcher(logSince(node, from)).find());
      return true;
    } catch (TimeoutException e) {
      return false;
    }
  }

  /** As a person or a crash would. */
  private void end(int node, RandomGenerator random) throws InterruptedException {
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

  /** Waits until all that is acknowledged by now has been read. */
  private void awaitRead() throws Exception {
    var due = new LinkedHashMap<Series, BitSet>();
    all.forEach(series -> due.put(series, series.missing()));
    Await.until(
        "all acknowledged records are read",
        READ_WITHIN,
        () -> {
          due.forEach(Series::removeRead);
          due.values().removeIf(BitSet::isEmpty);
          return due.isEmpty() || !complaints.isEmpty();
        },
        () -> "missing are " + due);
    if (!complaints.isEmpty()) {
      throw new IllegalStateException(String.join("\n", complaints));
    }
  }

  private void readAgain() throws Exception {
    reader.close();
    all.forEach(Series::forgetReading);
    reader = stage.own(new Reader(brokers.bootstrap(), all, complaints));
    awaitRead();
  }

  private void claim() {
    int acknowledged = all.stream().mapToInt(Series::acknowledgedCount).sum();
    findings.claim(
        all.stream().allMatch(series -> series.missing().isEmpty()) && complaints.isEmpty(),
        "each of %,d acknowledged records is read once, as it was written".formatted(acknowledged),
        String.join("\n", complaints));
    List<Integer> halves =
        IntStream.range(0, paired.getFirst().count())
            .filter(it -> paired.stream().map(series -> series.wasRead(it)).distinct().count() > 1)
            .boxed()
            .toList();
    findings.claim(halves.isEmpty(), "transactions are read as a whole", halves.toString());
    findings.claim(
        unreported.isEmpty(),
        "a broker whose disk lost records says so in its log",
        String.join("\n", unreported));
    findings.summary(
        "%d rounds of seed %d, %,d records; longest without an acknowledgement: %s",
        rounds, seed, acknowledged, silence.longest());
  }
}
