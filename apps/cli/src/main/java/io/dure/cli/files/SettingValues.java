package io.dure.cli.files;

import io.dure.cli.client.FailureText;
import io.dure.cli.terminal.SettingText;
import io.dure.config.Scope;
import io.dure.config.Setting;
import io.dure.config.Settings;
import io.dure.config.ValueType;
import io.dure.text.Units;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.AlterConfigsOptions;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;

/** Converts the settings of topics and groups between files, plans and requests. */
final class SettingValues {
  /** A change of the settings of one topic or group. */
  record Alteration(ConfigResource resource, List<AlterConfigOp> operations) {
    static Alteration of(ConfigResource.Type type, String name, List<Change.Field> fields) {
      return new Alteration(
          new ConfigResource(type, name),
          fields.stream()
              .map(it ->
                  new AlterConfigOp(
                      new ConfigEntry(it.key(), it.to().orElse(null)),
                      it.to().isPresent() ? OpType.SET : OpType.DELETE))
              .toList());
    }
  }

  private SettingValues() {}

  /** Returns the value of a setting as the brokers report it. */
  static String parse(Setting<?> setting, Yaml value) {
    Yaml text = value;
    if (value.value() instanceof Yaml.Items(List<Yaml> items)
        && setting.type().code() == ValueType.Code.LIST) {
      text =
          new Yaml(
              value.at(),
              new Yaml.Text(items.stream().map(Yaml::text).collect(Collectors.joining(","))));
    }
    String plain = text.parse(it -> SettingText.parse(setting.key(), it));
    Optional<String> rejection = setting.rejection(plain);
    if (rejection.isPresent()) {
      throw value.at().error(FailureText.message(new IllegalArgumentException(rejection.get())));
    }
    return setting.normalize(plain);
  }

  /** Finds the setting that a key names, which is not one of the section's own keys. */
  static Setting<?> find(Scope scope, String key, Yaml value, Collection<String> ownKeys) {
    return Settings.find(scope, key)
        .orElseThrow(() ->
            value.unknown(
                key,
                Stream.concat(ownKeys.stream(), Settings.of(scope).stream().map(Setting::key))
                    .toList()));
  }

  /** Returns stored settings in the spelling of {@link #parse}. */
  static Map<String, String> normalize(Scope scope, Map<String, String> stored) {
    var normal = new TreeMap<>(stored);
    normal.replaceAll(
        (key, value) -> Settings.find(scope, key).map(it -> it.normalize(value)).orElse(value));
    return normal;
  }

  static Map<String, String> withUnits(Map<String, String> settings) {
    var shown = new LinkedHashMap<>(settings);
    shown.replaceAll(Units::format);
    return shown;
  }

  static Step.Sender<Alteration> sender(Admin admin, boolean validateOnly) {
    return batch -> {
      var request = new HashMap<ConfigResource, Collection<AlterConfigOp>>();
      batch.forEach(it -> request.put(it.resource(), it.operations()));
      var options = new AlterConfigsOptions().validateOnly(validateOnly);
      var results = admin.incrementalAlterConfigs(request, options).values();
      return it -> results.get(it.resource());
    };
  }
}
