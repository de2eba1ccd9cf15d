package io.dure.config.file;

import io.dure.config.ConfigException;
import io.dure.text.ErrorText;
import java.io.IOException;
import java.io.Reader;
import java.io.StringReader;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigTransformer;
import org.apache.kafka.common.config.provider.ConfigProvider;
import org.apache.kafka.common.config.provider.DirectoryConfigProvider;
import org.apache.kafka.common.config.provider.EnvVarConfigProvider;
import org.apache.kafka.common.config.provider.FileConfigProvider;

/**
 * Substitutes references to the providers that {@code config.providers} declares. Kafka keeps the
 * text of a reference that it cannot resolve. Here that is an error, because the text would
 * otherwise become a password.
 */
final class ConfigProviders {
  private static final String KEY = "config.providers";
  private static final String PACKAGE = "org.apache.kafka.common.config.provider.";

  /** Conventional provider names. With any other undeclared name, the text is not a reference. */
  private static final Set<String> USUAL_NAMES = Set.of("env", "file", "dir", "directory");

  private final Map<String, ConfigProvider> providers = new HashMap<>();

  private ConfigProviders() {}

  static Map<String, String> substitute(Map<String, String> written, Map<String, String> variables)
      throws ConfigException {
    var declared = new ConfigProviders();
    for (String name : SettingValues.items(written.getOrDefault(KEY, ""))) {
      // None of the three providers holds a resource, so they are not closed.
      declared.providers.put(name, create(name, written, variables));
    }
    var values = new HashMap<String, String>();
    for (Map.Entry<String, String> setting : new TreeMap<>(written).entrySet()) {
      String key = setting.getKey();
      if (!key.equals(KEY) && !key.startsWith(KEY + ".")) {
        values.put(key, declared.substituteIn(key, setting.getValue()));
      }
    }
    return values;
  }

  private static ConfigProvider create(
      String name, Map<String, String> written, Map<String, String> variables)
      throws ConfigException {
    String classKey = KEY + "." + name + ".class";
    ConfigProvider provider =
        switch (written.getOrDefault(classKey, "").trim()) {
          case PACKAGE + "EnvVarConfigProvider" -> new EnvVarConfigProvider(variables);
          case PACKAGE + "FileConfigProvider" -> new SettingsFileProvider();
          case PACKAGE + "DirectoryConfigProvider" -> new DirectoryConfigProvider();
          default ->
              throw new ConfigException(
                  ("%s must be EnvVarConfigProvider, FileConfigProvider or"
                          + " DirectoryConfigProvider, with the prefix %s (other classes are not"
                          + " supported)")
                      .formatted(classKey, PACKAGE));
        };
    String prefix = KEY + "." + name + ".param.";
    var parameters = new HashMap<String, String>();
    written.forEach((key, value) -> {
      if (key.startsWith(prefix)) {
        parameters.put(key.substring(prefix.length()), value.trim());
      }
    });
    try {
      provider.configure(parameters);
    } catch (KafkaException | IllegalArgumentException e) {
      throw new ConfigException("%s* is invalid: %s".formatted(prefix, e.getMessage()));
    }
    return provider;
  }

  private String substituteIn(String key, String value) throws ConfigException {
    if (!value.contains("${")) {
      return value;
    }
    var result = new StringBuilder();
    Matcher reference = ConfigTransformer.DEFAULT_PATTERN.matcher(value);
    while (reference.find()) {
      String replacement = lookUp(key, reference.group(1), reference.group());
      reference.appendReplacement(result, Matcher.quoteReplacement(replacement));
    }
    return reference.appendTail(result).toString();
  }

  private String lookUp(String key, String provider, String reference) throws ConfigException {
    if (!providers.containsKey(provider)) {
      if (USUAL_NAMES.contains(provider)) {
        throw new ConfigException(
            "%s refers to the config provider %s, which is not declared; add it to %s and set %s.%s.class"
                .formatted(key, provider, KEY, KEY, provider));
      }
      return reference;
    }
    String value;
    try {
      value =
          new ConfigTransformer(providers)
              .transform(Map.of(key, reference))
              .data()
              .getOrDefault(key, reference);
    } catch (KafkaException | IllegalArgumentException e) {
      throw new ConfigException(
          "%s refers to %s, which cannot be read: %s".formatted(key, reference, e.getMessage()));
    }
    if (value.equals(reference)) {
      throw new ConfigException(
          "%s refers to %s, which has no value; define it, and check that %s.%s.param.* allows it"
              .formatted(key, reference, KEY, provider));
    }
    return value;
  }

  /** Decodes its files as {@link SettingsFile} does. */
  private static final class SettingsFileProvider extends FileConfigProvider {
    @Override
    protected Reader reader(Path file) {
      try {
        return new StringReader(SettingsFile.text(file));
      } catch (IOException e) {
        throw new KafkaException(ErrorText.of(e), e); // the superclass would hide the reason
      }
    }
  }
}
