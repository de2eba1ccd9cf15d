package io.dure.broker.security;

import io.dure.controller.api.Command;
import io.dure.metadata.QuotaEntity;
import java.net.InetAddress;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.OpData;

/**
 * An entry of an AlterClientQuotas request, parsed with Kafka's rules and error messages.
 *
 * @param names the entity names by Kafka entity type; an empty name denotes the default entity
 * @param fault the reason the entry is rejected; empty if it is valid
 * @param change the change, if the entry is valid
 */
record QuotaAlteration(
    Map<String, Optional<String>> names,
    Optional<String> fault,
    Optional<Command.QuotaChange> change) {
  private enum NumberKind {
    REAL(Double.MAX_VALUE, "DOUBLE"),
    INT(Integer.MAX_VALUE, "INT"),
    LONG(Long.MAX_VALUE, "LONG");

    private final double max;
    private final String kafkaName;

    NumberKind(double max, String kafkaName) {
      this.max = max;
      this.kafkaName = kafkaName;
    }
  }

  private static final Map<String, NumberKind> CLIENT_QUOTA_KINDS =
      Map.of(
          "producer_byte_rate", NumberKind.LONG,
          "consumer_byte_rate", NumberKind.LONG,
          "request_percentage", NumberKind.REAL,
          "controller_mutation_rate", NumberKind.REAL);
  private static final Map<String, NumberKind> IP_QUOTA_KINDS =
      Map.of("connection_creation_rate", NumberKind.INT);

  static QuotaAlteration of(AlterClientQuotasRequestData.EntryData entry) {
    Map<String, Optional<String>> names = new TreeMap<>();
    entry
        .entity()
        .forEach(part -> names.put(part.entityType(), Optional.ofNullable(part.entityName())));
    Map<String, Optional<Double>> values = new HashMap<>();
    for (OpData op : entry.ops()) {
      Optional<Double> value = op.remove() ? Optional.empty() : Optional.of(op.value());
      if (values.put(op.key(), value) != null) {
        return rejected(names, duplicate(names));
      }
    }
    Optional<String> fault = fault(names).or(() -> fault(names, values));
    return fault.isPresent()
        ? rejected(names, fault.get())
        : new QuotaAlteration(
            names, Optional.empty(), Optional.of(new Command.QuotaChange(entity(names), values)));
  }

  private static QuotaAlteration rejected(Map<String, Optional<String>> names, String fault) {
    return new QuotaAlteration(names, Optional.of(fault), Optional.empty());
  }

  /** Returns the rejected alteration for an entity that appears more than once in the request. */
  QuotaAlteration repeated() {
    return rejected(names, duplicate(names));
  }

  /** Returns the error message for an entity or quota that a request changes twice. */
  private static String duplicate(Map<String, Optional<String>> names) {
    Map<String, String> shown = new TreeMap<>();
    names.forEach((type, name) -> shown.put(type, name.orElse("null")));
    return "Ignoring duplicate entity ClientQuotaEntity(entries=" + shown + ")";
  }

  private static Optional<String> fault(Map<String, Optional<String>> names) {
    for (Map.Entry<String, Optional<String>> each : names.entrySet()) {
      if (QuotaEntity.Kind.find(each.getKey()).isEmpty()) {
        return Optional.of("Unhandled client quota entity type: " + each.getKey());
      }
      if (each.getValue().filter(String::isEmpty).isPresent()) {
        return Optional.of("Empty " + each.getKey() + " not supported");
      }
    }
    if (names.isEmpty()) {
      return Optional.of("Invalid empty client quota entity");
    }
    Optional<String> address = names.getOrDefault(ip(), Optional.empty());
    if (names.containsKey(ip()) && names.size() > 1) {
      return Optional.of(
          "Invalid quota entity combination, IP entity should not be combined with User or"
              + " ClientId");
    }
    return address
        .filter(text -> !isAddress(text))
        .map(text -> text + " is not a valid IP address; host names are not resolved.");
  }

  private static boolean isAddress(String text) {
    try {
      InetAddress.ofLiteral(text);
      return true;
    } catch (IllegalArgumentException _) {
      return false;
    }
  }

  private static String ip() {
    return QuotaEntity.Kind.IP.kafkaName();
  }

  private static Optional<String> fault(
      Map<String, Optional<String>> names, Map<String, Optional<Double>> values) {
    Map<String, NumberKind> kinds = names.containsKey(ip()) ? IP_QUOTA_KINDS : CLIENT_QUOTA_KINDS;
    return new TreeMap<>(values)
        .entrySet().stream()
            .filter(each -> each.getValue().isPresent())
            .flatMap(each -> fault(kinds, each.getKey(), each.getValue().orElseThrow()).stream())
            .findFirst();
  }

  private static Optional<String> fault(Map<String, NumberKind> kinds, String key, double value) {
    NumberKind kind = kinds.get(key);
    if (kind == null) {
      return Optional.of("Invalid configuration key " + key);
    }
    if (!(value > 0)) {
      return Optional.of("Quota " + key + " must be greater than 0");
    }
    if (value > kind.max) {
      return Optional.of(
          "Proposed value for %s is too large for a %s.".formatted(key, kind.kafkaName));
    }
    return kind != NumberKind.REAL && value % 1 > 1e-6
        ? Optional.of(key + " cannot be a fractional value.")
        : Optional.empty();
  }

  private static QuotaEntity entity(Map<String, Optional<String>> names) {
    Map<QuotaEntity.Kind, Optional<String>> byKind = new EnumMap<>(QuotaEntity.Kind.class);
    names.forEach((type, name) -> byKind.put(QuotaEntity.Kind.find(type).orElseThrow(), name));
    return QuotaEntity.of(byKind);
  }
}
