package io.dure.cli.files;

import io.dure.admin.AclText;
import io.dure.cli.config.QuotaKind;
import io.dure.cli.config.QuotaTarget;
import io.dure.text.Units;
import java.math.BigDecimal;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.jspecify.annotations.Nullable;

/** The section {@code quotas}, together with the limits in the section {@code users}. */
final class QuotaSection {
  static final List<String> LIMITS = Stream.of(QuotaKind.values()).map(AclText::word).toList();
  private static final List<String> ENTITIES =
      List.of(ClientQuotaEntity.USER, ClientQuotaEntity.CLIENT_ID, ClientQuotaEntity.IP);
  private static final String DEFAULT = "*";

  record Declared(Location at, Map<String, Double> limits) {}

  final Map<ClientQuotaEntity, Declared> declared = new HashMap<>();

  QuotaSection(ResourceFiles files, Problems problems) {
    files.forEachItem(
        "quotas",
        problems,
        item -> {
          item.entries(Stream.concat(ENTITIES.stream(), LIMITS.stream()).toList());
          var entity = new HashMap<String, @Nullable String>();
          ENTITIES.forEach(type ->
              item.get(type)
                  .map(Yaml::text)
                  .ifPresent(it -> entity.put(type, it.equals(DEFAULT) ? null : it)));
          if (entity.isEmpty() || LIMITS.stream().allMatch(it -> item.get(it).isEmpty())) {
            throw item.at()
                .error(
                    "a quota needs a user, client-id or ip, and a limit, as in {client-id: etl, consume: 10MB}");
          }
          add(new ClientQuotaEntity(entity), item);
        });
  }

  /** Declares the limits in a mapping, if it has any. */
  void add(ClientQuotaEntity entity, Yaml item) {
    var limits = new TreeMap<String, Double>();
    for (QuotaKind kind : QuotaKind.values()) {
      item.get(AclText.word(kind)).ifPresent(it -> limits.put(kind.key(), it.parse(kind::parse)));
    }
    Declared first =
        limits.isEmpty() ? null : declared.putIfAbsent(entity, new Declared(item.at(), limits));
    if (first != null) {
      throw item.at()
          .error(
              "the quota of %s is already declared at %s"
                  .formatted(QuotaTarget.describe(entity), first.at()));
    }
  }

  void forEachDeclared(BiConsumer<ClientQuotaEntity, Location> action) {
    declared.forEach((entity, it) -> action.accept(entity, it.at()));
  }

  static ClientQuotaEntity ofUser(String name) {
    return new ClientQuotaEntity(Map.of(ClientQuotaEntity.USER, name));
  }

  static String user(ClientQuotaEntity entity) {
    return Objects.requireNonNullElse(entity.entries().get(ClientQuotaEntity.USER), "");
  }

  /** Returns the name that decides to which prefix a quota belongs. */
  static String owner(ClientQuotaEntity entity) {
    return entity.entries().containsKey(ClientQuotaEntity.USER)
        ? user(entity)
        : Objects.requireNonNullElse(entity.entries().get(ClientQuotaEntity.CLIENT_ID), "");
  }

  static Map<String, String> fields(Map<String, Double> limits) {
    var fields = new LinkedHashMap<String, String>();
    for (QuotaKind kind : QuotaKind.values()) {
      Double limit = limits.get(kind.key());
      if (limit != null) {
        String number = BigDecimal.valueOf(limit).stripTrailingZeros().toPlainString();
        fields.put(AclText.word(kind), Units.format(kind.key(), number));
      }
    }
    return fields;
  }

  static void export(Map<ClientQuotaEntity, Map<String, Double>> quotas, Export export) {
    export.open("quotas", Set.of());
    quotas.entrySet().stream()
        .sorted(Comparator.comparing(it -> QuotaTarget.describe(it.getKey())))
        .forEach(quota -> {
          Map<String, String> entity = quota.getKey().entries();
          var item = new LinkedHashMap<String, Object>();
          ENTITIES.stream()
              .filter(entity::containsKey)
              .forEach(it -> item.put(it, Objects.requireNonNullElse(entity.get(it), DEFAULT)));
          item.putAll(fields(quota.getValue()));
          export.add("quotas", export.ownerOfUser(owner(quota.getKey())), item);
        });
  }
}
