package io.dure.metadata;

import io.dure.base.LeaderRacks;
import io.dure.base.NodeId;
import io.dure.base.SortedTree;
import io.dure.config.BalanceKeys;
import io.dure.config.Setting;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** The dynamic settings, except those of topics, which are in {@link TopicImage}. Immutable. */
public final class ConfigsImage {
  static final ConfigsImage EMPTY =
      new ConfigsImage(SortedTree.empty(Comparator.<ConfigResource>naturalOrder()));

  private record Entry(ConfigResource resource, Map<String, String> values) {}

  private final SortedTree<ConfigResource, Entry> entries;

  /** Parsed once, because the planners query it for every partition. */
  private final Set<String> leaving;

  private final Set<String> drained;
  private final LeaderRacks leaderRacks;

  private ConfigsImage(SortedTree<ConfigResource, Entry> entries) {
    this.entries = entries;
    this.leaving = listed(BalanceKeys.DECOMMISSIONED);
    this.drained = listed(BalanceKeys.DRAINED);
    this.leaderRacks = new LeaderRacks(BalanceKeys.LEADER_RACKS.get(ofAllBrokers()));
  }

  private Set<String> listed(Setting<List<String>> setting) {
    return Set.copyOf(setting.get(ofAllBrokers()));
  }

  /** Returns whether the broker is being decommissioned. */
  boolean isLeaving(NodeId node) {
    return !leaving.isEmpty() && leaving.contains(Integer.toString(node.value()));
  }

  /** Returns whether the broker is drained, so that it should not lead any partition. */
  boolean isDrained(NodeId node) {
    return !drained.isEmpty() && drained.contains(Integer.toString(node.value()));
  }

  public LeaderRacks leaderRacks() {
    return leaderRacks;
  }

  /** Returns the settings of exactly this resource, by key. */
  public Map<String, String> of(ConfigResource resource) {
    return entries.get(resource).map(Entry::values).orElse(Map.of());
  }

  /** Returns the per-broker overrides of this broker. */
  public Map<String, String> ofBroker(NodeId node) {
    return entries.size() == 0 ? Map.of() : of(ConfigResource.broker(node));
  }

  /** Returns the cluster-wide overrides. */
  public Map<String, String> ofAllBrokers() {
    return entries.size() == 0 ? Map.of() : of(ConfigResource.ALL_BROKERS);
  }

  /**
   * Returns the effective value for this broker: its per-broker override, else the cluster-wide
   * override, else {@code staticValue}.
   */
  public <T> T effective(NodeId node, Setting<T> setting, T staticValue) {
    return setting.in(ofBroker(node)).or(() -> setting.in(ofAllBrokers())).orElse(staticValue);
  }

  /** Returns the sorted names of all resources of this kind that have a setting. */
  public List<String> names(ConfigResource.Kind kind) {
    List<String> names = new ArrayList<>();
    for (Entry entry : entries.values()) {
      if (entry.resource().kind() == kind) {
        names.add(entry.resource().name());
      }
    }
    return names;
  }

  ConfigsImage with(ConfigResource resource, String key, Optional<String> value) {
    Map<String, String> values = new HashMap<>(of(resource));
    value.ifPresentOrElse(text -> values.put(key, text), () -> values.remove(key));
    return new ConfigsImage(
        values.isEmpty()
            ? entries.without(resource)
            : entries.with(resource, new Entry(resource, Map.copyOf(values))));
  }

  /** Returns whether any broker setting differs. */
  boolean brokersDiffer(ConfigsImage before) {
    List<Entry> changed = new ArrayList<>();
    entries.diff(before.entries, new Touched(changed));
    return changed.stream().anyMatch(e -> e.resource().kind() == ConfigResource.Kind.BROKER);
  }

  private record Touched(List<Entry> entries) implements SortedTree.DiffVisitor<Entry> {
    @Override
    public void added(Entry now) {
      entries.add(now);
    }

    @Override
    public void changed(Entry before, Entry now) {
      entries.add(now);
    }

    @Override
    public void removed(Entry before) {
      entries.add(before);
    }
  }

  void addRecords(List<MetadataRecord> records) {
    for (Entry entry : entries.values()) {
      new TreeMap<>(entry.values())
          .forEach((key, value) ->
              records.add(
                  new MetadataRecord.ConfigChanged(entry.resource(), key, Optional.of(value))));
    }
  }
}
