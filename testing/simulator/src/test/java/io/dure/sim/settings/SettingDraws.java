package io.dure.sim.settings;

import io.dure.config.Scope;
import io.dure.config.Setting;
import io.dure.sim.SimRng;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Draws the settings of one run, and counts them. Each value is valid by itself. {@link
 * ConfigRequests} applies them to a running cluster.
 */
public final class SettingDraws {
  private final List<Domain> domains;
  private final SimRng rng;
  private final int perMille;
  private final Map<String, Long> counts = new TreeMap<>();

  private SettingDraws(List<Domain> domains, SimRng rng) {
    this.domains = domains;
    this.rng = rng;
    perMille = rng.pick(List.of(40, 120, 300));
    domains.forEach(it -> counts.put(counterOf(it), 0L));
  }

  /**
   * Draws only values that clients must not notice, and that are valid in any combination.
   *
   * @param fixed the settings that the workload needs to choose itself
   */
  public static SettingDraws invisible(SimRng rng, Setting<?>... fixed) {
    List<Setting<?>> omitted = List.of(fixed);
    return new SettingDraws(
        DrawnSettings.INVISIBLE.stream().filter(it -> !omitted.contains(it.setting())).toList(),
        rng);
  }

  /** Also draws values that reject or delete records, or conflict with each other. */
  public static SettingDraws all(SimRng rng) {
    return new SettingDraws(DrawnSettings.ALL, rng);
  }

  /**
   * Returns a new map with a random subset of a scope's settings. That of {@link Scope#NODE} is a
   * configuration file, which also has broker settings.
   */
  public Map<String, String> subset(Scope scope) {
    Map<String, String> values = new TreeMap<>();
    for (Domain domain : domainsOf(scope)) {
      if (rng.chance(perMille)) {
        values.put(domain.setting().key(), draw(domain));
      }
    }
    return values;
  }

  /** Returns a new map with changes of up to three settings. An empty value removes an override. */
  public Map<String, Optional<String>> changes(Scope scope) {
    Map<String, Optional<String>> changes = new TreeMap<>();
    for (int left = 1 + rng.below(3); left > 0; left--) {
      Domain domain = rng.pick(domainsOf(scope));
      changes.put(
          domain.setting().key(), rng.chance(200) ? Optional.empty() : Optional.of(draw(domain)));
    }
    return changes;
  }

  /** Returns a value for one of the drawn settings. */
  public String value(Setting<?> setting) {
    return draw(
        domains.stream().filter(it -> it.setting().equals(setting)).findFirst().orElseThrow());
  }

  /** Returns the number of draws of each setting, also if it is 0, for the run's statistics. */
  public Map<String, Long> counts() {
    return Collections.unmodifiableMap(counts);
  }

  private List<Domain> domainsOf(Scope scope) {
    return domains.stream()
        .filter(it ->
            it.setting().scope() == scope || (scope == Scope.NODE && isReadAtStartup(it.setting())))
        .toList();
  }

  private static boolean isReadAtStartup(Setting<?> setting) {
    return setting.scope() == Scope.BROKER && !setting.is(Setting.Trait.RUNTIME_ONLY);
  }

  private String draw(Domain domain) {
    counts.merge(counterOf(domain), 1L, Long::sum);
    return domain.draw(rng);
  }

  /** Returns whether a counter of a run's statistics is one of {@link #counts}. */
  public static boolean isCounter(String name) {
    return name.startsWith("draws of ");
  }

  private static String counterOf(Domain domain) {
    return "draws of "
        + domain.setting().scope().name().toLowerCase(Locale.ROOT)
        + " "
        + domain.setting().key();
  }
}
