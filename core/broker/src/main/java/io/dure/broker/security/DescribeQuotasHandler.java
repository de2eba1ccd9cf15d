package io.dure.broker.security;

import io.dure.broker.request.Cluster;
import io.dure.broker.request.Handler;
import io.dure.broker.request.Reply;
import io.dure.broker.request.RequestContext;
import io.dure.metadata.QuotaEntity;
import io.dure.metadata.QuotasImage;
import io.dure.wire.WireError;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData.ComponentData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData.EntityData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData.EntryData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData.ValueData;

/** DescribeClientQuotas (API key 48): returns the quotas of all entities that match a filter. */
public final class DescribeQuotasHandler
    implements Handler<DescribeClientQuotasRequestData, DescribeClientQuotasResponseData> {
  private static final byte EXACT = 0;
  private static final byte DEFAULT = 1;
  private static final byte ANY = 2;

  private final Cluster cluster;

  public DescribeQuotasHandler(Cluster cluster) {
    this.cluster = cluster;
  }

  @Override
  public void handle(
      DescribeClientQuotasRequestData request,
      RequestContext context,
      Reply<DescribeClientQuotasResponseData> reply) {
    reply.send(rejection(request).orElseGet(() -> described(request, cluster.image().quotas())));
  }

  private static Optional<DescribeClientQuotasResponseData> rejection(
      DescribeClientQuotasRequestData request) {
    Set<String> seen = new HashSet<>();
    for (ComponentData component : request.components()) {
      String type = component.entityType();
      if (type.isEmpty()) {
        return invalid("Invalid empty entity type.");
      }
      if (!seen.add(type)) {
        return invalid("Entity type " + type + " cannot appear more than once in the filter.");
      }
      if (QuotaEntity.Kind.find(type).isEmpty()) {
        return Optional.of(
            rejected(WireError.UNSUPPORTED_VERSION, "Unsupported entity type " + type));
      }
      if (component.matchType() < EXACT || component.matchType() > ANY) {
        return invalid("Unknown match type " + component.matchType());
      }
      if (component.matchType() == EXACT && component.match() == null) {
        return invalid("Request specified MATCH_TYPE_EXACT, but set no match string.");
      }
      if (component.matchType() != EXACT && component.match() != null) {
        return invalid("Request specified a match string, but not MATCH_TYPE_EXACT.");
      }
    }
    return seen.contains(QuotaEntity.Kind.IP.kafkaName()) && seen.size() > 1
        ? invalid(
            "Invalid entity filter component combination, IP filter component should not be used"
                + " with user or clientId filter component.")
        : Optional.empty();
  }

  private static Optional<DescribeClientQuotasResponseData> invalid(String reason) {
    return Optional.of(rejected(WireError.INVALID_REQUEST, reason));
  }

  private static DescribeClientQuotasResponseData rejected(WireError error, String reason) {
    return new DescribeClientQuotasResponseData()
        .setErrorCode(error.code())
        .setErrorMessage(reason)
        .setEntries(null);
  }

  private static DescribeClientQuotasResponseData described(
      DescribeClientQuotasRequestData request, QuotasImage quotas) {
    List<EntryData> entries =
        quotas.all().stream()
            .filter(each -> matches(request, each.entity()))
            .map(DescribeQuotasHandler::entry)
            .toList();
    return new DescribeClientQuotasResponseData().setEntries(entries);
  }

  private static boolean matches(DescribeClientQuotasRequestData request, QuotaEntity entity) {
    Map<String, Optional<String>> names = new HashMap<>();
    entity.parts().forEach(part -> names.put(part.kind().kafkaName(), part.name()));
    return (!request.strict() || names.size() == request.components().size())
        && request.components().stream()
            .allMatch(each ->
                names.containsKey(each.entityType())
                    && matches(each, names.getOrDefault(each.entityType(), Optional.empty())));
  }

  private static boolean matches(ComponentData component, Optional<String> name) {
    return switch (component.matchType()) {
      case EXACT -> name.equals(Optional.ofNullable(component.match()));
      case DEFAULT -> name.isEmpty();
      default -> true;
    };
  }

  private static EntryData entry(QuotasImage.Quotas quotas) {
    var entry = new EntryData();
    for (QuotaEntity.Part part : quotas.entity().parts()) {
      entry
          .entity()
          .add(
              new EntityData()
                  .setEntityType(part.kind().kafkaName())
                  .setEntityName(part.name().orElse(null)));
    }
    new TreeMap<>(quotas.values())
        .forEach((key, value) -> entry.values().add(new ValueData().setKey(key).setValue(value)));
    return entry;
  }
}
