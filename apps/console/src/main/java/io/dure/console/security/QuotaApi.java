package io.dure.console.security;

import static io.dure.operations.ClusterClient.RESPONSE_TIMEOUT_MS;
import static io.dure.operations.ClusterClient.check;

import io.dure.http.Query;
import io.dure.http.Query.InvalidQueryException;
import io.dure.http.Response;
import io.dure.metadata.QuotaEntity;
import io.dure.metadata.QuotasImage.Quotas;
import io.dure.operations.ClusterClient;
import io.dure.operations.NodeView;
import java.math.BigDecimal;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.EntityData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.EntryData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.OpData;
import org.apache.kafka.common.message.AlterClientQuotasResponseData;

/**
 * Lists, sets and removes client quotas. An entity is given by the parameters {@code user}, {@code
 * client-id} and {@code ip}, where an empty value denotes the default entity. The broker validates
 * the combination of entity and quotas.
 */
public record QuotaApi(NodeView nodeView) {
  private static final List<String> KEYS =
      List.of(
          "producer_byte_rate",
          "consumer_byte_rate",
          "controller_mutation_rate",
          "request_percentage",
          "connection_creation_rate");
  private static final int MAX_NAME_CHARS = 1_024;

  public Response list(Query query) {
    return Listing.of(
        query, "quotas", nodeView.image().quotas().all(), QuotaApi::text, QuotaApi::row);
  }

  private static String text(Quotas quotas) {
    return quotas.entity().parts().stream()
        .map(part -> part.kind().kafkaName() + " " + part.name().orElse("default"))
        .collect(Collectors.joining(" "));
  }

  private static Record row(Quotas quotas) {
    record Row(Map<String, String> entity, Map<String, BigDecimal> limits) {}
    var row = new Row(new LinkedHashMap<>(), new TreeMap<>());
    for (QuotaEntity.Part part : quotas.entity().parts()) {
      row.entity().put(part.kind().kafkaName(), part.name().orElse(""));
    }
    // The values are not rounded, because the page shows them for editing.
    quotas.values().forEach((key, value) -> row.limits().put(key, BigDecimal.valueOf(value)));
    return row;
  }

  /** Sets the given limits, and removes those that {@code remove} lists with commas. */
  public Response set(Query query, ClusterClient client) {
    QuotaEntity entity = entity(query);
    if (entity.parts().stream().anyMatch(it -> it.name().orElse("").length() > MAX_NAME_CHARS)) {
      throw new InvalidQueryException(
          "a name can have at most %d characters".formatted(MAX_NAME_CHARS));
    }
    Map<String, Optional<Double>> values = new TreeMap<>();
    for (String key : query.value("remove").map(it -> it.split(",", -1)).orElse(new String[0])) {
      if (!KEYS.contains(key) || query.value(key).isPresent()) {
        throw new InvalidQueryException(
            "remove must list limits that the request does not set, from " + KEYS);
      }
      values.put(key, Optional.empty());
    }
    for (String key : KEYS) {
      query.value(key).ifPresent(text -> values.put(key, Optional.of(number(key, text))));
    }
    if (values.isEmpty()) {
      throw new InvalidQueryException("specify at least one limit");
    }
    return alter(client, entity, values);
  }

  /** Removes all quotas of an entity. */
  public Response remove(Query query, ClusterClient client) {
    QuotaEntity entity = entity(query);
    Map<String, Optional<Double>> values = new TreeMap<>();
    nodeView.image().quotas().of(entity).keySet().forEach(key -> values.put(key, Optional.empty()));
    return values.isEmpty()
        ? Response.rejected(404, "no such quota; it may have been removed already")
        : alter(client, entity, values);
  }

  /** Removes the quotas of a user, also those for single client IDs. */
  void removeOfUser(String name, ClusterClient client) {
    var user = new QuotaEntity.Part(QuotaEntity.Kind.USER, Optional.of(name));
    for (Quotas quotas : nodeView.image().quotas().all()) {
      if (quotas.entity().parts().contains(user)) {
        Map<String, Optional<Double>> values = new TreeMap<>();
        quotas.values().keySet().forEach(key -> values.put(key, Optional.empty()));
        var _ = alter(client, quotas.entity(), values);
      }
    }
  }

  private Response alter(
      ClusterClient client, QuotaEntity entity, Map<String, Optional<Double>> values) {
    var entry = new EntryData();
    for (QuotaEntity.Part part : entity.parts()) {
      var name = new EntityData().setEntityType(part.kind().kafkaName());
      entry.entity().add(name.setEntityName(part.name().orElse(null)));
    }
    values.forEach((key, value) -> {
      var change = new OpData().setKey(key).setValue(value.orElse(0.0)).setRemove(value.isEmpty());
      entry.ops().add(change);
    });
    var request = new AlterClientQuotasRequestData().setEntries(List.of(entry));
    AlterClientQuotasResponseData response =
        client.send(nodeView.self(), request, 1, RESPONSE_TIMEOUT_MS);
    response.entries().forEach(it -> check(it.errorCode(), it.errorMessage(), ""));
    return Response.of(Map.of("changed", values.keySet()));
  }

  private static QuotaEntity entity(Query query) {
    Map<QuotaEntity.Kind, Optional<String>> names = new EnumMap<>(QuotaEntity.Kind.class);
    for (QuotaEntity.Kind kind : QuotaEntity.Kind.values()) {
      if (query.given(kind.kafkaName()).isPresent()) {
        names.put(kind, query.value(kind.kafkaName()));
      }
    }
    if (names.isEmpty()) {
      throw new InvalidQueryException("specify a user, a client ID or an IP address");
    }
    return QuotaEntity.of(names);
  }

  private static double number(String key, String text) {
    if (!text.matches("[0-9]{1,19}(\\.[0-9]{1,30})?")) {
      throw new InvalidQueryException(
          "the quota %s must be a positive decimal number, but is %s".formatted(key, text));
    }
    return Double.parseDouble(text);
  }
}
