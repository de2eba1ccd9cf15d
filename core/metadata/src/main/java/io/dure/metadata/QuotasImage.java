package io.dure.metadata;

import io.dure.base.SortedTree;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The client quotas. Immutable. */
public final class QuotasImage {
  static final QuotasImage EMPTY =
      new QuotasImage(SortedTree.empty(Comparator.<QuotaEntity>naturalOrder()));

  /** The quotas of one entity, by Kafka's keys. */
  public record Quotas(QuotaEntity entity, Map<String, Double> values) {
    public Quotas {
      values = Map.copyOf(values);
    }
  }

  private final SortedTree<QuotaEntity, Quotas> entries;

  private QuotasImage(SortedTree<QuotaEntity, Quotas> entries) {
    this.entries = entries;
  }

  public boolean isEmpty() {
    return entries.size() == 0;
  }

  /** Returns the quotas of exactly this entity. */
  public Map<String, Double> of(QuotaEntity entity) {
    return entries.get(entity).map(Quotas::values).orElse(Map.of());
  }

  /** Returns the quotas of all entities that have any. */
  public Collection<Quotas> all() {
    return entries.values();
  }

  QuotasImage with(QuotaEntity entity, String key, Optional<Double> value) {
    Map<String, Double> values = new HashMap<>(of(entity));
    value.ifPresentOrElse(rate -> values.put(key, rate), () -> values.remove(key));
    return new QuotasImage(
        values.isEmpty()
            ? entries.without(entity)
            : entries.with(entity, new Quotas(entity, values)));
  }

  void addRecords(List<MetadataRecord> records) {
    for (Quotas quotas : entries.values()) {
      new TreeMap<>(quotas.values())
          .forEach((key, value) ->
              records.add(
                  new MetadataRecord.QuotaChanged(quotas.entity(), key, Optional.of(value))));
    }
  }
}
