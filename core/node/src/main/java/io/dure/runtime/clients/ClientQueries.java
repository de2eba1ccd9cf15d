package io.dure.runtime.clients;

import io.dure.base.TopicId;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.TopicImage;
import io.dure.model.ClientTotals;
import io.dure.rpc.ClientAdminRequest.ListClients;
import io.dure.rpc.ClientAdminRequest.Scope;
import io.dure.rpc.ClientAdminRequest.Selection;
import io.dure.rpc.ClientStatus;
import io.dure.rpc.ClientStatus.Use;
import io.dure.rpc.TopicProducer;
import io.dure.wire.ClientActivity;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Reads a {@link ClientTable}. A query visits all rows, so it must not run on an event loop. */
public record ClientQueries(ClientTable table, LongSupplier wallMs) {
  /** The limit of the encoded topics and groups in one response. */
  private static final int MAX_USE_BYTES = 2 << 20;

  /** The limit of the users, and of the kinds of software, that have their own metrics. */
  private static final int MAX_LABELS = 200;

  /**
   * Returns this broker's part of the response.
   *
   * @param isVisible tests a principal
   */
  public ListClients.Response list(
      ListClients query, Predicate<String> isVisible, ClusterImage image) {
    var now = new Now(table.nowMs(), wallMs.getAsLong());
    Optional<TopicId> topic = query.readersOf().flatMap(image::topic).map(TopicImage::id);
    Predicate<UserRows> isSelected =
        it ->
            isVisible.test(it.id.principal())
                && is(query.selection().principal(), it.id.principal());
    // A reader's groups may have their coordinator on a broker from which it does not read.
    Predicate<ClientRow> isReader =
        it -> query.readersOf().isEmpty() || topic.filter(it.reads::containsKey).isPresent();
    record Found(ClientRow row, boolean isReader, ClientStatus status) {}
    List<Found> found =
        table.read(all -> all.filter(isSelected).flatMap(UserRows::rows).toList()).stream()
            .filter(it -> matches(query.selection(), it.key) && isIn(query.scope(), it, now, image))
            .filter(it -> isReader.test(it) || !it.groups.isEmpty())
            .map(it -> new Found(it, isReader.test(it), it.report(now)))
            .sorted(
                Comparator.comparing(Found::isReader)
                    .reversed()
                    .thenComparing(Found::status, query.order().comparator()))
            .toList();
    List<ClientStatus> listed = new ArrayList<>();
    long useBytes = 0;
    for (Found each : found) {
      if (listed.size() == ListClients.MAX_CLIENTS || useBytes > MAX_USE_BYTES) {
        break;
      }
      List<Use> uses =
          query.withUses() || query.readersOf().isPresent()
              ? uses(each.row(), topic, image, now)
              : invalidWrites(each.row(), image, now);
      useBytes +=
          uses.stream()
              .mapToLong(it ->
                  100L
                      + it.name().length()
                      + (it.invalid().isPresent() ? UseCounters.REASON_BYTES : 0))
              .sum();
      listed.add(each.status().with(each.status().failures(), uses));
    }
    // A user without rows may have been evicted, so the unnamed rest always counts.
    long forgottenMs =
        table.read(all ->
            all.filter(isSelected.or(it -> it.id.principal().isEmpty()))
                .mapToLong(it -> it.forgottenMs)
                .max()
                .orElseThrow());
    return new ListClients.Response(
        listed, listed.size() < found.size(), List.of(), false, now.toWallMs(forgottenMs));
  }

  private static boolean is(Optional<String> wanted, String value) {
    return wanted.isEmpty() || wanted.get().equals(value);
  }

  private static boolean matches(Selection selection, ClientStatus.Key key) {
    return is(selection.principal(), key.principal())
        && is(selection.clientId().map(ClientActivity::shorten), key.clientId())
        && is(selection.host(), key.host());
  }

  private boolean isIn(Scope scope, ClientRow row, Now now, ClusterImage image) {
    if (row.key.isOther() && row.isUnused()) {
      return false;
    }
    return switch (scope) {
      case ACTIVE -> row.connections > 0 || now.ms() - row.lastMs < ListClients.ACTIVE_MS;
      case FAILING ->
          row.errors.values().stream().anyMatch(it -> it.isFailing(now.ms()))
              || row.writes.values().stream().anyMatch(it -> it.hasRecentInvalid(now.ms()));
      case PREVIOUS_PASSWORD ->
          image
              .credentials()
              .previous(row.key.user())
              .filter(previous ->
                  previous.hasId(row.passwordId)
                      || table.read(
                          _ -> row.links.stream().anyMatch(it -> previous.hasId(it.passwordId))))
              .isPresent();
      case ALL -> true;
    };
  }

  private static List<Use> invalidWrites(ClientRow row, ClusterImage image, Now now) {
    List<Use> uses = new ArrayList<>();
    row.writes.forEach((id, use) -> {
      if (use.hasRecentInvalid(now.ms())) {
        image.topic(id).ifPresent(it -> uses.add(use.report(Use.Kind.WRITE, it.name(), now)));
      }
    });
    uses.sort(Use.BY_NAME);
    return uses;
  }

  /** Omits the topics that have been deleted. */
  private static List<Use> uses(
      ClientRow row, Optional<TopicId> only, ClusterImage image, Now now) {
    List<Use> uses = new ArrayList<>();
    Map.of(Use.Kind.WRITE, row.writes, Use.Kind.READ, row.reads)
        .forEach((kind, topics) ->
            topics.forEach((id, use) ->
                image
                    .topic(id)
                    .filter(_ -> only.isEmpty() || only.get().equals(id))
                    .ifPresent(topic -> uses.add(use.report(kind, topic.name(), now)))));
    row.groups.forEach((group, use) -> uses.add(use.report(Use.Kind.GROUP, group, now)));
    uses.sort(Use.BY_NAME);
    return uses;
  }

  /** Returns the producers of a topic, busiest first. */
  public List<TopicProducer> producersOf(TopicId topic) {
    var now = new Now(table.nowMs(), wallMs.getAsLong());
    List<TopicProducer> producers = new ArrayList<>();
    for (ClientRow row : table.read(all -> all.flatMap(UserRows::rows).toList())) {
      UseCounters use = row.writes.get(topic);
      if (use != null) {
        producers.add(TopicProducer.of(row.key, use.report(Use.Kind.WRITE, "", now)));
      }
    }
    return TopicProducer.merge(producers);
  }

  /**
   * Closes the selected connections, also those whose rows were evicted, and returns their number.
   *
   * @param spared the address and port of a connection that stays open
   */
  public int disconnect(Selection selection, String spared) {
    List<ClientLink> links =
        table.read(all -> links(all).toList()).stream()
            .filter(it -> matches(selection, ClientTable.keyOf(it.source)))
            .filter(it -> !spared.equals(it.source.host() + ":" + it.source.port()))
            .toList();
    links.forEach(it -> it.disconnect.run());
    return links.size();
  }

  private static Stream<ClientLink> links(Stream<UserRows> users) {
    return users.flatMap(UserRows::rows).flatMap(it -> it.links.stream());
  }

  /**
   * Returns the totals by user name. The users that came first have their own, so that the set is
   * stable; the empty name has the sum of the others.
   */
  public Map<String, ClientTotals> totalsByUser() {
    Map<String, ClientTotals> totals = new HashMap<>();
    return table.read(all -> {
      all.forEach(user -> {
        String name = user.other.key.user();
        String label = totals.size() < MAX_LABELS || totals.containsKey(name) ? name : "";
        user.rows().forEach(row -> totals.merge(label, row.totals(), ClientTotals::plus));
      });
      return totals;
    });
  }

  /** Returns the open connections by software. The empty name has the sum of the rarest. */
  public Map<String, Long> connectionsBySoftware() {
    Map<String, Long> all = new HashMap<>();
    for (ClientLink link : table.read(users -> links(users).toList())) {
      all.merge(ClientTable.keyOf(link.source).software(), 1L, Long::sum);
    }
    Map<String, Long> listed = new HashMap<>();
    all.entrySet().stream()
        .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
        .forEachOrdered(it ->
            listed.merge(listed.size() < MAX_LABELS ? it.getKey() : "", it.getValue(), Long::sum));
    return listed;
  }
}
