package io.dure.bench;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Runs the read-only commands and the console's pages on a {@link LinkedTopic}. Each must succeed.
 */
final class ReadOnlyViews {
  static final String COMMANDS =
"""
topic describe linked
topic list --long
topic producers linked
topic consumers linked
client list
topic deleted
topic truncate linked --to {time} --dry-run
status
doctor
broker list
broker balance --dry-run
broker log-level 1
config describe topic linked
config list topic
consume linked --max 10
consume linked --last 10 --to-end
consume linked --since {time} --max 10
consume linked -p 0 --offset {offset} --max 10
group list
group describe app
group export app
group reset app --topic linked --to {time} --dry-run
queue list
queue describe jobs
queue pending jobs
queue dead jobs
transaction list
mirror list
quota list
user list
upgrade status
audit
""";

  static final String PAGES =
"""
api/topics api/topic?topic=linked api/topic/summary?topic=linked api/rights?topic=linked
api/topic/rates?topic=linked api/topic/producers?topic=linked api/topic/settings?topic=linked
api/topic/loss?topic=linked&key=retention.ms&value=86400000
api/topic/truncate?topic=linked&to=time:{ms} api/deleted
api/records?topic=linked api/records?topic=linked&from=time:{ms}
api/records?topic=linked&from=earliest&find=absent api/messages?topic=linked&partition=0
api/record?topic=linked&partition=0&offset={offset}
api/groups api/group?group=app api/group?group=jobs api/group/pending?group=jobs
api/group/reset?group=app&topic=linked&to=time:{ms}
api/pulse api/map api/consoles api/moves api/numbers api/findings api/audit api/denials
api/clients api/clients/list api/mirrors api/brokers api/broker/settings?broker=1
api/security api/security/users api/security/quotas metrics health/ready
""";

  private static final Pattern MISSING_PARTITIONS =
      Pattern.compile("\"(leaderless|silent|unreadable)\":\\[[^\\]]");
  private static final int PRINTED_SECONDS = 3;

  private interface View {
    void show(String text) throws IOException, InterruptedException;
  }

  private final Cluster cluster;
  private final LinkedTopic topic;
  private int allErrors;

  /** Creates a group that lags in every partition, and a queue. */
  ReadOnlyViews(Cluster cluster, LinkedTopic topic) throws IOException, InterruptedException {
    this.cluster = cluster;
    this.topic = topic;
    run("group reset app --topic linked --create --to " + topic.records() * 2 / 3);
    run("queue create jobs --topic linked");
  }

  Figures commands() throws InterruptedException {
    return showAll(COMMANDS.lines().toList(), this::run);
  }

  private void run(String command) throws IOException, InterruptedException {
    String[] words = command.split(" ", -1);
    DureCommand.run(cluster, words[0], Arrays.copyOfRange(words, 1, words.length));
  }

  Figures console() throws InterruptedException {
    try (HttpClient http = HttpClient.newHttpClient()) {
      return showAll(List.of(PAGES.strip().split("\\s+")), page -> get(http, page));
    }
  }

  private void get(HttpClient http, String page) throws IOException, InterruptedException {
    var request =
        HttpRequest.newBuilder(URI.create("http://" + cluster.secondAddress(1) + "/" + page));
    HttpResponse<String> response =
        http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    if (response.statusCode() != HttpURLConnection.HTTP_OK) {
      throw new IOException(
          page + " failed with status " + response.statusCode() + ": " + response.body());
    }
    if (MISSING_PARTITIONS.matcher(response.body()).find()) {
      throw new IOException(page + " lacks partitions");
    }
  }

  /** Replaces the placeholders of a command or a page. */
  static String fill(String template, long offset, long timeMs) {
    return template
        .replace("{offset}", Long.toString(offset))
        .replace("{ms}", Long.toString(timeMs))
        .replace("{time}", Instant.ofEpochMilli(timeMs).toString());
  }

  private Figures showAll(List<String> templates, View view) throws InterruptedException {
    long offset = topic.records() / 3;
    long timeMs = topic.timestampMs(offset);
    double slowest = 0;
    int errors = 0;
    for (String template : templates) {
      long startNs = System.nanoTime();
      try {
        view.show(fill(template, offset, timeMs));
      } catch (IOException e) {
        errors++;
        System.out.println("  " + e);
      }
      double seconds = (System.nanoTime() - startNs) / 1e9;
      if (seconds > PRINTED_SECONDS) {
        System.out.printf("  %.1f s: %s%n", seconds, template);
      }
      slowest = Math.max(slowest, seconds);
    }
    allErrors += errors;
    return new Figures()
        .put("count", templates.size())
        .put("errors", errors)
        .put("slowest s", slowest);
  }

  /** Fails if any command or page has failed. */
  void requireSuccess() {
    if (allErrors > 0) {
      throw new IllegalStateException(allErrors + " commands or pages have failed");
    }
  }
}
